/**
 * Parses an unquoted YAML scalar as an integer, like Go's yaml.v2 library: `strconv.ParseInt` with base 0, ignoring
 * underscores. '0x10', '0b11', '0o17' and '017' are 16, 3, 15 and 15. Returns undefined if the text is not an integer.
 */
export function parseGoInteger(text: string): bigint | undefined {
  const plain = text.replaceAll('_', '');
  const [, sign = '', digits = ''] = /^([-+]?)(\w+)$/.exec(plain) ?? [];
  const isInteger = /^(?:0|[1-9]\d*)$/.test(digits) || /^0(?:[xX][\da-fA-F]+|[bB][01]+|[oO]?[0-7]+)$/.test(digits);
  if (!isInteger) return undefined;
  const value = BigInt(/^0[0-7]+$/.test(digits) ? `0o${digits.slice(1)}` : digits);
  const signed = sign === '-' ? -value : value;
  return signed >= -(2n ** 63n) && signed < 2n ** 64n ? signed : undefined;
}

const FLOAT_PATTERN = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?$/;

/** Parses a plain scalar as a number like yaml.v2. Returns undefined if it is not a number. */
export function parseGoNumber(text: string): number | undefined {
  const integer = parseGoInteger(text);
  if (integer !== undefined) return Number(integer);
  const plain = text.replaceAll('_', '');
  if (/^[-+.\d]/.test(text) && FLOAT_PATTERN.test(plain)) return Number(plain);
  if (/^[-+]?\.(?:inf|Inf|INF)$/.test(text)) return text.startsWith('-') ? -Infinity : Infinity;
  return /^\.(?:nan|NaN|NAN)$/.test(text) ? NaN : undefined;
}

export function parseGoBoolean(text: string): boolean | undefined {
  if (/^(?:y|Y|yes|Yes|YES|true|True|TRUE|on|On|ON)$/.test(text)) return true;
  if (/^(?:n|N|no|No|NO|false|False|FALSE|off|Off|OFF)$/.test(text)) return false;
  return undefined;
}

/** Checks the syntax of `time.ParseDuration`: '1.5h', '10h30m', '-2us', '0'. */
export function isGoDuration(text: string): boolean {
  return /^[-+]?(?:0|(?:(?:\d+\.?\d*|\.\d+)(?:ns|us|µs|μs|ms|s|m|h))+)$/.test(text);
}
