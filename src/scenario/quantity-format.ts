import { ChaosError } from '../errors/chaos-error.ts';
import type { Dimension, Quantity } from './quantity.ts';

/** What a value of a dimension looks like, for messages: 'a duration such as 20ms'. */
export const dimensionExamples: Readonly<Record<Dimension, string>> = {
  duration: 'a duration such as 20ms',
  ratio: 'a percentage such as 30%',
  'bit-rate': 'a bit rate such as 10mbit',
  rate: 'a rate such as 100/s',
  size: 'a size such as 1500B',
  count: 'a plain number such as 5',
};

interface UnitDefinition {
  readonly dimension: Dimension;
  readonly factor: number;
}

const unit = (dimension: Dimension, factor: number): UnitDefinition => ({ dimension, factor });

/** Every unit, with its factor to the canonical one (quantity.ts). */
const units: Readonly<Record<string, UnitDefinition>> = {
  ns: unit('duration', 1),
  us: unit('duration', 1e3),
  ms: unit('duration', 1e6),
  s: unit('duration', 1e9),
  m: unit('duration', 60e9),
  h: unit('duration', 3600e9),
  d: unit('duration', 86400e9),
  bit: unit('bit-rate', 1),
  kbit: unit('bit-rate', 1e3),
  mbit: unit('bit-rate', 1e6),
  gbit: unit('bit-rate', 1e9),
  tbit: unit('bit-rate', 1e12),
  '/s': unit('rate', 1),
  'k/s': unit('rate', 1e3),
  'M/s': unit('rate', 1e6),
  B: unit('size', 1),
  kB: unit('size', 1e3),
  MB: unit('size', 1e6),
  GB: unit('size', 1e9),
  KiB: unit('size', 2 ** 10),
  MiB: unit('size', 2 ** 20),
  GiB: unit('size', 2 ** 30),
  '': unit('count', 1),
};

/** Spellings that people bring along from other tools, with ours. */
const unitAliases: Readonly<Record<string, string>> = {
  µs: 'us',
  // the Greek letter, which is another character
  μs: 'us',
  usec: 'us',
  msec: 'ms',
  sec: 's',
  secs: 's',
  second: 's',
  seconds: 's',
  min: 'm',
  mins: 'm',
  minute: 'm',
  minutes: 'm',
  hour: 'h',
  hours: 'h',
  day: 'd',
  days: 'd',
  S: 's',
  MS: 'ms',
  bps: 'bit',
  kbps: 'kbit',
  mbps: 'mbit',
  gbps: 'gbit',
  Kbit: 'kbit',
  Mbit: 'mbit',
  Gbit: 'gbit',
  Kbps: 'kbit',
  Mbps: 'mbit',
  Gbps: 'gbit',
  'bit/s': 'bit',
  'kbit/s': 'kbit',
  'Mbit/s': 'mbit',
  'Gbit/s': 'gbit',
  pps: '/s',
  'pkt/s': '/s',
  'packets/s': '/s',
  Hz: '/s',
  hz: '/s',
  'K/s': 'k/s',
  'm/s': 'M/s',
  b: 'B',
  byte: 'B',
  bytes: 'B',
  KB: 'kB',
  kb: 'kB',
  mb: 'MB',
  gb: 'GB',
  kib: 'KiB',
  K: 'KiB',
  k: 'kB',
  percent: '%',
};

/** A unit as other tools, spreadsheets and people write it (`Mbit/s`, `µs`, `sec`), as ours; undefined: it is none. */
export function findCanonicalUnit(text: string): string | undefined {
  const lookUp = (name: string): string | undefined => {
    if (name === '%' || (name !== '' && Object.hasOwn(units, name))) return name;
    return Object.hasOwn(unitAliases, name) ? unitAliases[name] : undefined;
  };
  // MBps may be megabytes: only where case says nothing is it of no account
  const canIgnoreCase = text.length > 1 && !/b(?:ps|\/s)/iu.test(text);
  return lookUp(text) ?? (canIgnoreCase ? lookUp(text.toLowerCase()) : undefined);
}

/**
 * One quantity where a sticky match starts, as greedy as a reader's eye: `1m30s`, `30%`, `20k/s`, `1500B`, `5`.
 * `1..20` is a 1; `10/2` is a 10; what isn't a quantity is left to `parseQuantity` to refuse.
 */
export const quantityPattern: RegExp = /\d(?:[\w%µ]|\.(?=\d)|\/(?=[A-Za-z]))*/y;

const numberWithSuffix = /^(\d+(?:\.\d+)?)(.*)$/su;
const durationParts = /(\d+(?:\.\d+)?)(ns|us|ms|s|m|h|d)/gy;

/**
 * A quantity as it is written in YAML and in expressions. Strict: no spaces, no sign, no exponent, no other spellings.
 * @throws ChaosError 'invalid' that says what was expected
 */
export function parseQuantity(text: string): Quantity {
  const parts = numberWithSuffix.exec(text);
  if (/^\.\d/u.test(text)) throw invalidQuantityError(text, `write 0${text}`);
  if (parts === null)
    throw invalidQuantityError(text, 'expected a number with a unit, such as 20ms or 30%');
  const [, digits = '', suffix = ''] = parts;
  if (suffix === '%') return toQuantity(text, 'ratio', Number(`${digits}e-2`));
  const found = Object.hasOwn(units, suffix) ? units[suffix] : undefined;
  if (found !== undefined)
    return toQuantity(text, found.dimension, parseScaled(digits, found.factor));
  const compound = parseCompoundDuration(text);
  if (compound !== undefined) return toQuantity(text, 'duration', compound);
  const canonical = Object.hasOwn(unitAliases, suffix) ? unitAliases[suffix] : undefined;
  const comma = /^,(\d+)\s*(.*)$/su.exec(suffix);
  if (comma !== null) {
    const [, decimals = '', rest = ''] = comma;
    throw invalidQuantityError(
      text,
      getDecimalCommaHint(digits, decimals, findCanonicalUnit(rest) ?? rest),
    );
  }
  const spacedUnit = /^\s/u.test(suffix) ? findCanonicalUnit(suffix.trim()) : undefined;
  if (spacedUnit !== undefined) {
    throw invalidQuantityError(
      text,
      `no space is allowed between a number and its unit; write ${digits}${spacedUnit}`,
    );
  }
  const oneWord = text.replaceAll(/\s/gu, '');
  if (oneWord !== text && parseCompoundDuration(oneWord) !== undefined) {
    throw invalidQuantityError(text, `no space is allowed inside a quantity; write ${oneWord}`);
  }
  if (suffix.startsWith(':')) throw invalidQuantityError(text, CLOCK_FORMAT_HINT);
  const reason = `'${suffix}' is not a unit`;
  if (canonical !== undefined)
    throw invalidQuantityError(text, `${reason}; write ${digits}${canonical}`);
  throw invalidQuantityError(
    text,
    `${reason}; valid units: ns us ms s m h d, %, bit kbit mbit gbit, /s k/s, B kB KiB`,
  );
}

/** Of `0:01:30`, which may be minutes or hours. */
export const CLOCK_FORMAT_HINT = 'write a duration with units, as in 1m30s';

/** How `2,5s` is written; `1,000ms` may be a thousand, or one. */
export function getDecimalCommaHint(whole: string, rest: string, unitName = ''): string {
  const decimal = `${whole}.${rest}${unitName}`;
  const mayBeThousands = rest.length === 3 && /^[1-9]\d{0,2}$/u.test(whole);
  return mayBeThousands
    ? `use a decimal point and no thousands separator; write ${whole}${rest}${unitName} or ${decimal}`
    : `use a decimal point; write ${decimal}`;
}

/** `1m30s`: every unit once, in falling order. */
function parseCompoundDuration(text: string): number | undefined {
  let sum = 0;
  let end = 0;
  let lastFactor = Infinity;
  for (const match of text.matchAll(durationParts)) {
    const factor = units[match[2] ?? '']?.factor ?? 0;
    if (factor >= lastFactor) {
      throw invalidQuantityError(
        text,
        'order the units from largest to smallest and use each only once, as in 1m30s',
      );
    }
    lastFactor = factor;
    sum += parseScaled(match[1] ?? '0', factor);
    end = match.index + match[0].length;
  }
  return end > 0 && end === text.length ? sum : undefined;
}

/** Durations, sizes and bit rates are whole numbers of their canonical unit; everything stays below 2^53. */
function toQuantity(text: string, dimension: Dimension, value: number): Quantity {
  if (value > Number.MAX_SAFE_INTEGER) throw invalidQuantityError(text, 'the value is too large');
  const mustBeInteger =
    dimension === 'duration' || dimension === 'size' || dimension === 'bit-rate';
  if (!mustBeInteger) return { dimension, value, text };
  const rounded = Math.round(value);
  // 0.1ms * 1e6 is off by a rounding error of binary fractions; 0.5ns is off by half
  if (Math.abs(rounded - value) > 1e-6 * Math.max(1, value) || (rounded === 0 && value > 0)) {
    const smallest = { duration: '1ns', size: '1B', 'bit-rate': '1bit' }[dimension];
    throw invalidQuantityError(text, `the value must be a whole multiple of ${smallest}`);
  }
  return { dimension, value: rounded, text };
}

function invalidQuantityError(text: string, reason: string): ChaosError {
  return new ChaosError('invalid', `'${text}': ${reason}`);
}

/**
 * A quantity as a plain number of `unitName` (`s`, `ms`, `%`, `kbit`, ...).
 * @throws ChaosError 'invalid'
 */
export function convertToUnit(
  quantity: Pick<Quantity, 'dimension' | 'value'>,
  unitName: string,
): number {
  const found =
    unitName === '%'
      ? unit('ratio', 0.01)
      : Object.hasOwn(units, unitName)
        ? units[unitName]
        : undefined;
  if (found === undefined || unitName === '') {
    throw invalidQuantityError(unitName, 'unknown unit');
  }
  if (found.dimension !== quantity.dimension) {
    throw invalidQuantityError(
      unitName,
      `this unit does not apply to ${dimensionExamples[quantity.dimension]}`,
    );
  }
  return Number(formatScaled(quantity.value, found.factor));
}

/** The shortest text that `parseQuantity` reads back as this value. Negative values (differences) get a sign. */
export function formatQuantity(quantity: Pick<Quantity, 'dimension' | 'value'>): string {
  const { dimension, value } = quantity;
  if (!Number.isFinite(value)) return String(value);
  if (value < 0) return `-${formatQuantity({ dimension, value: -value })}`;
  switch (dimension) {
    case 'duration':
      return formatDuration(Math.round(value));
    case 'ratio':
      return `${formatScaled(value, 0.01)}%`;
    case 'bit-rate':
      return formatWithLargestUnit(value, ['tbit', 'gbit', 'mbit', 'kbit', 'bit'], 1);
    case 'rate':
      return formatWithLargestUnit(value, ['M/s', 'k/s', '/s'], 1);
    case 'size':
      return formatSize(value);
    case 'count':
      return formatPlain(value);
    default:
      return dimension satisfies never;
  }
}

function formatDuration(ns: number): string {
  if (ns === 0) return '0s';
  if (ns < 1e3) return `${String(ns)}ns`;
  if (ns < 1e6) return `${formatScaled(ns, 1e3)}us`;
  if (ns < 1e9) return `${formatScaled(ns, 1e6)}ms`;
  let text = '';
  let rest = ns;
  for (const name of ['d', 'h', 'm']) {
    const factor = units[name]?.factor ?? 1;
    const n = Math.floor(rest / factor);
    if (n > 0) text += `${String(n)}${name}`;
    rest -= n * factor;
  }
  if (rest === 0) return text;
  // a nanosecond after an hour is not 0.000000001s: seven leading zeros read badly
  return rest < 1e6 ? text + formatDuration(rest) : `${text}${formatScaled(rest, 1e9)}s`;
}

function formatSize(bytes: number): string {
  for (const name of ['GB', 'GiB', 'MB', 'MiB', 'kB', 'KiB']) {
    const n = bytes / (units[name]?.factor ?? 1);
    if (n >= 1 && Number.isInteger(n)) return `${String(n)}${name}`;
  }
  return `${formatPlain(bytes)}B`;
}

function formatWithLargestUnit(value: number, names: readonly string[], smallest: number): string {
  for (const name of names) {
    const factor = units[name]?.factor ?? smallest;
    if (value >= factor || factor === smallest) return `${formatScaled(value, factor)}${name}`;
  }
  return formatPlain(value);
}

/** value / factor in decimals: the digits stay as they are, the point moves, and what reads it moves it back. */
function formatScaled(value: number, factor: number): string {
  const exponent = decimalExponent(factor);
  if (exponent === undefined) return formatPlain(value / factor);
  const [whole = '', fraction = ''] = formatPlain(value).split('.');
  const digits = `${'0'.repeat(20)}${whole}${fraction}${'0'.repeat(20)}`;
  const point = 20 + whole.length - exponent;
  const text = `${digits.slice(0, point)}.${digits.slice(point)}`;
  return text.replace(/^0+(?=\d)|\.?0+$/g, '');
}

/** What is written times a factor: shifted as text where that is possible, so that no digit is lost on the way. */
function parseScaled(digits: string, factor: number): number {
  const exponent = decimalExponent(factor);
  return exponent === undefined ? Number(digits) * factor : Number(`${digits}e${String(exponent)}`);
}

function decimalExponent(factor: number): number | undefined {
  const exponent = Math.round(Math.log10(factor));
  return Number(`1e${String(exponent)}`) === factor ? exponent : undefined;
}

/** Decimal notation without an exponent. */
function formatPlain(value: number): string {
  const text = String(value);
  if (!text.includes('e')) return text;
  return value.toFixed(20).replace(/\.?0+$/, '');
}
