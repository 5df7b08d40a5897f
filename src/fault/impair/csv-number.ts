import { formatQuantity } from '../../scenario/units.ts';

/** What stands between the whole part and the rest; undefined: the file does not say. */
export type DecimalMark = '.' | ',' | undefined;

interface CsvNumberParts {
  /** digits with the marks between them */
  readonly digits: string;
  readonly exponent: string;
  /** what follows: a unit, or nothing */
  readonly rest: string;
}

/** Digits may be in groups: 1,234.5, 1.234,5, 1 234,5, 1'234.5 */
const NUMBER_PATTERN =
  /^(\d(?:[\d.,'’\s]*\d)?|[.,]\d+)(?:[eE]([-+]?\d{1,3})(?![A-Za-z\d]))?\s*([^\d\s].*)?$/su;

function splitNumber(text: string): CsvNumberParts | undefined {
  const match = NUMBER_PATTERN.exec(text);
  if (match?.[1] === undefined) return undefined;
  return { digits: match[1], exponent: match[2] ?? '0', rest: match[3] ?? '' };
}

/** What a mark in these digits can only mean; undefined: 1,234 may be a thousand or one. */
function inferDecimalMark(digits: string): DecimalMark {
  const marks = [...digits.matchAll(/[.,]/gu)];
  const last = marks.at(-1);
  if (last === undefined) return undefined;
  const mark = last[0] === ',' ? ',' : '.';
  const other = mark === ',' ? '.' : ',';
  if (marks.some(([each]) => each !== mark)) return mark;
  if (marks.length > 1) return other;
  const [whole = '', fraction = ''] = digits.split(mark);
  return fraction.length !== 3 || !/^[1-9]\d{0,2}$/u.test(whole) ? mark : undefined;
}

/**
 * The decimal mark of a file, by all of its cells: 42,5 says what 1,250 is. Where none says it, a list that is separated by
 * semicolons has decimal commas, for that is why spreadsheets separate with them; others have points.
 */
export function detectDecimalMark(cells: Iterable<string>, separator: string): DecimalMark {
  const found = new Set<DecimalMark>();
  let hasPoint = false;
  let hasComma = false;
  for (const cell of cells) {
    const { digits = '' } = splitNumber(cell) ?? {};
    found.add(inferDecimalMark(digits));
    hasPoint ||= digits.includes('.');
    hasComma ||= digits.includes(',');
  }
  if (found.has('.') || found.has(',')) {
    return found.has('.') && found.has(',') ? undefined : found.has('.') ? '.' : ',';
  }
  if (separator === ';') return hasComma && !hasPoint ? ',' : undefined;
  return hasComma ? undefined : '.';
}

export interface CsvNumber {
  /** a plain decimal number, as quantities are written */
  readonly number: string;
  readonly unit: string;
}

/** A figure as it is written in a cell, with its unit if it has one. 'ambiguous': a thousand, or one and a bit. */
export function parseCsvNumber(
  text: string,
  mark: DecimalMark,
): CsvNumber | 'ambiguous' | undefined {
  const found = splitNumber(text);
  if (found === undefined) return undefined;
  const { digits, exponent, rest: unit } = found;
  const decimalMark = mark ?? inferDecimalMark(digits);
  if (decimalMark === undefined && /[.,]/u.test(digits)) return 'ambiguous';
  const parts = digits.split(decimalMark ?? '.');
  const [whole = '', fraction = ''] = parts;
  const isGrouped = /^\d{1,3}(?:([.,'’\s])\d{3})(?:\1\d{3})*$/u.test(whole);
  if (parts.length > 2 || !/^\d*$/u.test(fraction)) return undefined;
  if (!/^\d*$/u.test(whole) && !isGrouped) return undefined;
  const plain = `${whole.replaceAll(/\D/gu, '') || '0'}${fraction === '' ? '' : `.${fraction}`}`;
  if (Number(exponent) === 0) return { number: plain, unit };
  const value = Number(`${plain}e${exponent}`);
  return { number: formatQuantity({ dimension: 'count', value }), unit };
}
