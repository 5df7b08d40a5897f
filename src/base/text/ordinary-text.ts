const INTERFACE_NAME = /[a-z-]{0,20}(?:ethernet|loopback|channel|tunnel|vlan)[\d/.]+/giu;
/** An e-mail address is a name, but `P@ssword` is not. */
const PASSWORD_SYMBOL = /[!$^~#*&%?]|@(?![\w-]+\.\w)/u;
const CAMEL_CASE_BOUNDARY = /(?<=\p{Ll}{2})(?=\p{Lu})/u;
const ORDINARY_PARTS = [
  // A word. The few longer words have typical endings.
  /^(?=.{1,14}$|.*(?:tions?|ing|ed|ly|ity)$)\p{Lu}*[\p{Ll}\p{Lo}]*$/u,
  // A numbered name, such as `router10` or `vlan100`.
  /^(?:[a-z]{1,12}\d{1,2}|[a-z]{1,4}\d{1,5})$/iu,
  // A number with a unit, or an abbreviation such as `l2tp`.
  /^(?:\d+[a-z]{0,4}|.{0,4})$/iu,
];
const UNPRONOUNCEABLE = /[b-df-hj-np-tv-xz]{6}/iu;

/**
 * Returns whether a text without spaces reads like a word, a name, a version or an address, such as `MASTER`,
 * `web_servers` or `7.4-alpine`. Logs have such texts for other reasons, so masking them everywhere would do harm.
 */
export function isOrdinaryText(text: string): boolean {
  const rest = text.replaceAll(INTERFACE_NAME, '');
  if (!/\p{L}/u.test(rest)) return true;
  // Password policies ask for a capital letter and a digit.
  const meetsPolicy = rest.length >= 8 && /(?<!\d)\p{Lu}\p{Ll}{2}/u.test(rest) && /\d/u.test(rest);
  if (meetsPolicy || PASSWORD_SYMBOL.test(rest) || UNPRONOUNCEABLE.test(rest)) return false;
  return rest
    .split(/[^\p{L}\p{N}]+/u)
    .flatMap((word) => word.split(CAMEL_CASE_BOUNDARY))
    .every((part) => ORDINARY_PARTS.some((pattern) => pattern.test(part)));
}
