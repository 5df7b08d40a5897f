/** Decides from a name and a value whether the value is a secret. */

export const MASK = '***';

/** These patterns test a name in the form `db-password`. */
const PASSWORD_NAME = /pass(?:word|wd|phrase)s?\d*(?:-|$)/u;
const CREDENTIAL_NAME =
  /(?:(?:secret|token|cred(?:ential)?|psk|(?:bgp|ospf|isis|tcp)-md5|webhook(?:-url)?|r[ow]community|snmp-(?:community|r[ow])|key-string|(?:master|primary)auth|(?:api|auth|access)key|(?:root|bind)pw)s?|pass|(?:^|-)(?:pwd?|pin)|-(?:key|auth|cookie|salt))(?:-?\d+|-(?:hash|base|b64|value|old|new))?$/u;
/** A name such as `key` or `token-bucket` is as often a setting as a secret, so its value decides. */
const AMBIGUOUS_NAME = /(?:^|-)(?:key|auth|cookie|salt|community|secret|token|bearer|pass)s?(?:-|$)/u;
/** A password often follows these words, as in `add_user NAME PASSWORD`. */
const CREDENTIAL_TOPIC =
  /passw|secret|(?:^|-)(?:(?:add|set)?user(?:s|name|add|mod|list)?|login|keys?|auth(?:enticat[a-z]+|orize)?)(?:-|$)|^admin$/u;
const SETTING_NAME =
  /-(?:file|path|dir|sock|stdin|method|mode|type|encryption|policy|id|name|user|host|port|ttl|timeout|size|length|count)$|^(?:no|ask|public|primary|foreign|sort|hash|routing|partition|cache)-(?:pass(?:word)?|key)$|(?:^|-)(?:lock|leader|election|counter|shard)-key$/u;
const NETWORK_NAME =
  /(?:^|-)(?:if|iface|intf|interface|dev|bridge|bond|vrf|vlan|asn?|peer|neighbor|node|hostname|cluster|site|version|charset)s?-?\d*$/u;
/** In these names, `pass` is the English word, a directive of nginx or an error of Redis. */
const OTHER_PASS =
  /(?:^|-)(?:by|com|ask|wrong|first|second|last|single|one|two|multi|low|high|must|proxy|fastcgi|uwsgi|grpc)-?pass$/u;

/** Values that configure authentication, and words that follow "password" in a sentence. */
const NON_SECRET_VALUE =
  /^(?:|\*{3}.*|[01]|yes|no|on|off|true|false|none|null|(?:en|dis)abled|required|optional|md5|sha-?\d+|plain|simple|basic|trust|is|was|has|not|for|to|and|or|requires|[\d.]+ ?(?:[mun]?s|[mhd%]))$/iu;
/** A word, a short name such as `eth0`, a number with a unit, or a group of an IPv6 address. */
const PLAIN_WORD =
  /^(?:\p{L}{0,19}|[a-z]+\d|[a-zA-Z]{1,5}\d{1,3}|\d+(?:[kmgun]?(?:s|i?b|bit|bps)?|[hd])|[\da-f]{1,4})$/u;

/** Returns whether a value has only words, numbers and addresses, such as `standby`, `30s` or `http://db1:5432`. */
export function isSetting(value: string): boolean {
  const isPlain = (word: string): boolean => PLAIN_WORD.test(/^\d/u.test(word) ? word.toLowerCase() : word);
  return !/\w[!$^~#*]\w/u.test(value) && value.split(/[^\p{L}\p{N}]+/u).every(isPlain);
}

/** Returns true for `DB_PASSWORD` and `apiKey`, but not for `SPINE_AS`, `key` or `PASSWORD_FILE`. */
export function isCredentialName(name: string): boolean {
  const words = toWords(name);
  return !isSettingName(words) && (PASSWORD_NAME.test(words) || CREDENTIAL_NAME.test(words));
}

/** Returns whether a word or the name of a file is about passwords, keys or accounts. */
export function suggestsCredentials(word: string): boolean {
  // This test is much faster, and rejects almost all words of a large file.
  if (!/pass|pw|secret|token|key|auth|cred|psk|webhook|community|cookie|pin|salt|md5|user|login|admin/iu.test(word))
    return false;
  const parts = word.slice(word.lastIndexOf('/') + 1).split('.');
  return parts.some((part) => {
    const words = toWords(part);
    return (
      isCredentialName(part) || (CREDENTIAL_TOPIC.test(words) && (words.endsWith('user') || !isSettingName(words)))
    );
  });
}

/** Returns true for a value such as `true`, `md5` or `30s`. */
export function isNonSecretValue(value: string): boolean {
  return NON_SECRET_VALUE.test(value);
}

/** Returns whether the value of a variable, a key or an option with this name is a secret. */
export function isSecretValue(name: string, value: string): boolean {
  const words = toWords(name);
  if (NON_SECRET_VALUE.test(value) || isSettingName(words)) return false;
  if (!isSetting(value)) return isCredentialName(name) || AMBIGUOUS_NAME.test(words);
  const isLocation = /^(?:\.{0,2}\/|\w+:\/\/)|\.(?:key|pem|txt)$/u.test(value) && !words.includes('webhook');
  // Corosync's `token` is a timeout.
  const isAmount = /^\d{1,5}$/u.test(value) && /tokens?$|^pass$/u.test(words);
  return !isLocation && !isAmount && isCredentialName(name);
}

/** Returns false for a number, an address, a path, a URL, a word such as `true`, and a very short word. */
export function isFreeText(value: string): boolean {
  if (NON_SECRET_VALUE.test(value) || /^(?:\.{0,2}|~)\//u.test(value)) return false;
  return !isSetting(value) || (/\p{L}{5}|^[a-z]{3,}\d{2,}$/iu.test(value) && !value.includes('://'));
}

/** Returns true for a parameter whose secret a report has left out, such as `***` or `redis://app:***@db`. */
export function isMasked(value: string): boolean {
  return /(?:^|[:=])\*{3}(?:$|[@& ])/u.test(value);
}

/** Formats `NAME=VALUE` for a message. */
export function formatSafeAssignment(name: string, value: string): string {
  return `${name}=${isSecretValue(name, value) ? MASK : value}`;
}

/** Returns true if the name says that its value is a name or a setting, such as `UPLINK_IF` or `BGP_AS`. */
export function isDescriptiveName(name: string): boolean {
  const words = toWords(name);
  return isSettingName(`-${words}`) || NETWORK_NAME.test(words);
}

function isSettingName(words: string): boolean {
  return SETTING_NAME.test(words) || OTHER_PASS.test(words);
}

/** In `app.key`, only the last part is the name. */
function toWords(name: string): string {
  return name
    .slice(name.lastIndexOf('.') + 1)
    .replaceAll(/(?<=[a-z])(?=[A-Z])|[^A-Za-z\d]+/gu, '-')
    .replace(/^-/u, '')
    .toLowerCase();
}
