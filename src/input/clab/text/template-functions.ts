import { compareText } from '../../../base/collections/lists.ts';

/** A value in a template. Undefined represents Go's nil, the value of a variable that no file defines. */
export type TemplateValue =
  string | number | boolean | undefined | readonly TemplateValue[] | { readonly [key: string]: TemplateValue };

/** @throws RangeError if the arguments are invalid */
type TemplateFunction = (...values: readonly TemplateValue[]) => TemplateValue;

/** The supported functions from text/template and from containerlab (utils/template.go). */
export const templateFunctions: Readonly<Record<string, TemplateFunction>> = {
  and: (...values) => values.find((value) => !isTruthy(value)) ?? values.at(-1),
  or: (...values) => values.find(isTruthy) ?? values.at(-1),
  not: (value) => !isTruthy(value),
  eq: (value, ...others) => others.some((other) => isEqual(value, other)),
  ne: (a, b) => !isEqual(a, b),
  lt: (a, b) => compare(a, b) < 0,
  le: (a, b) => compare(a, b) <= 0,
  gt: (a, b) => compare(a, b) > 0,
  ge: (a, b) => compare(a, b) >= 0,
  len: (value) => getLength(value),
  index: (value, ...keys) => keys.reduce(getElement, value),
  print: (...values) => values.map(formatTemplateValue).join(''),
  println: (...values) => `${values.map(formatTemplateValue).join(' ')}\n`,
  printf: (format, ...values) => sprintf(formatTemplateValue(format), values),
  add: (a, b) => toNumber(a) + toNumber(b),
  subtract: (a, b) => toNumber(a) - toNumber(b),
  mul: (a, b) => toNumber(a) * toNumber(b),
  div: (a, b) => toNumber(a) / toDivisor(b),
  idiv: (a, b) => Math.trunc(toNumber(a) / toDivisor(b)),
  rem: (a, b) => toNumber(a) % toDivisor(b),
  seq: (...values) => sequence(values.map(toNumber)),
  slice: (...values) => values,
};

export function isTruthy(value: TemplateValue): boolean {
  if (value === undefined || value === false || value === 0 || value === '') return false;
  return typeof value !== 'object' || getLength(value) > 0;
}

export class MissingValueError extends RangeError {
  constructor(detail = '') {
    super(`undefined value${detail}`);
  }
}

/** Formats a value like Go's `%v`. */
export function formatTemplateValue(value: TemplateValue): string {
  if (value === undefined) throw new MissingValueError();
  if (Array.isArray(value)) return `[${value.map(formatTemplateValue).join(' ')}]`;
  if (typeof value === 'object') {
    const entries = Object.entries(value).sort(([a], [b]) => compareText(a, b));
    return `map[${entries.map(([key, item]) => `${key}:${formatTemplateValue(item)}`).join(' ')}]`;
  }
  return String(value);
}

function toNumber(value: TemplateValue): number {
  if (value === undefined) throw new MissingValueError();
  const parsed = typeof value === 'string' && value.trim() !== '' ? Number(value) : value;
  if (typeof parsed === 'boolean') return parsed ? 1 : 0;
  if (typeof parsed !== 'number' || Number.isNaN(parsed)) throw new RangeError('expected a number');
  return parsed;
}

function toDivisor(value: TemplateValue): number {
  const parsed = toNumber(value);
  if (parsed === 0) throw new RangeError('division by zero');
  return parsed;
}

const MAX_SEQUENCE_LENGTH = 10_000;

/**
 * Implements gomplate's `seq end`, `seq start end` and `seq start end step`. The sign of the step follows from start
 * and end.
 */
function sequence(values: readonly number[]): readonly number[] {
  if (values.length < 1 || values.length > 3) throw new RangeError('seq takes 1 to 3 numbers');
  const [start = 1, end = 0, step = 1] = values.length === 1 ? [1, ...values] : values;
  if (step === 0) return [];
  const signed = end < start ? -Math.abs(step) : Math.abs(step);
  const count = Math.floor((end - start) / signed) + 1;
  if (count > MAX_SEQUENCE_LENGTH)
    throw new RangeError(`seq: too many numbers: ${count} (limit ${MAX_SEQUENCE_LENGTH})`);
  return Array.from({ length: count }, (_, index) => start + index * signed);
}

const TYPE_MISMATCH_MESSAGE = 'cannot compare these types; compare two numbers or two strings';

/** Go rejects comparisons between different types, such as a number and a string. */
function isEqual(a: TemplateValue, b: TemplateValue): boolean {
  if (a !== undefined && b !== undefined && typeof a !== typeof b) throw new RangeError(TYPE_MISMATCH_MESSAGE);
  return a === b;
}

function compare(a: TemplateValue, b: TemplateValue): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  if (typeof a === 'string' && typeof b === 'string') return compareText(a, b);
  throw new RangeError(TYPE_MISMATCH_MESSAGE);
}

function getLength(value: TemplateValue): number {
  if (typeof value === 'string') return Buffer.byteLength(value);
  if (Array.isArray(value)) return value.length;
  if (typeof value === 'object') return Object.keys(value).length;
  throw new RangeError('only strings, lists and maps have a length');
}

function getElement(value: TemplateValue, key: TemplateValue): TemplateValue {
  if (typeof value !== 'object') throw new RangeError('only lists and maps can be indexed');
  if (typeof key !== 'string' && typeof key !== 'number') throw new RangeError('an index must be a number or a string');
  if (Array.isArray(value) && (typeof key !== 'number' || key < 0 || key >= value.length)) {
    throw new RangeError(`the list has no index ${key}`);
  }
  return (value as Readonly<Record<string, TemplateValue>>)[key];
}

function sprintf(format: string, values: readonly TemplateValue[]): string {
  let next = 0;
  const text = format.replace(
    /%([-0]*)(\d*)(?:\.(\d+))?([a-zA-Z%])/g,
    (_, flags: string, width: string, precision: string | undefined, verb: string) => {
      if (verb === '%') return '%';
      const value = values[next];
      next += 1;
      const formatted = formatVerb(verb, value, precision);
      const size = Number(width || 0);
      if (flags.includes('-')) return formatted.padEnd(size);
      return formatted.padStart(size, flags.includes('0') ? '0' : ' ');
    },
  );
  if (next !== values.length) throw new RangeError('printf: the number of values does not match the format');
  return text;
}

function formatVerb(verb: string, value: TemplateValue, precision: string | undefined): string {
  switch (verb) {
    case 'v':
    case 's':
      return formatTemplateValue(value);
    case 'd':
      return String(Math.trunc(toNumber(value)));
    case 'x':
      return toNumber(value).toString(16);
    case 'X':
      return toNumber(value).toString(16).toUpperCase();
    case 'q':
      return JSON.stringify(formatTemplateValue(value));
    case 'f':
      return toNumber(value).toFixed(Number(precision ?? 6));
    default:
      throw new RangeError(`printf: %${verb} is not supported`);
  }
}
