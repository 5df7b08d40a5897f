import { formatQuantity } from '../../../input/scenario/units.ts';

/** The decimal separator, or undefined if the file does not reveal it. */
export type DecimalMark = '.' | ',' | undefined;

interface CsvNumberParts {
  /** The digits, including separators. */
  readonly digits: string;
  readonly exponent: string;
  /** The text after the number: a unit, or an empty string. */
  readonly suffix: string;
}

/** Digits may be grouped: 1,234.5, 1.234,5, 1 234,5 or 1'234.5. */
const NUMBER_PATTERN = /^(\d(?:[\d.,'’\s]*\d)?|[.,]\d+)(?:[eE]([-+]?\d{1,3})(?![A-Za-z\d]))?\s*([^\d\s].*)?$/su;

function splitNumber(text: string): CsvNumberParts | undefined {
  const match = NUMBER_PATTERN.exec(text);
  if (match?.[1] === undefined) return undefined;
  return { digits: match[1], exponent: match[2] ?? '0', suffix: match[3] ?? '' };
}

/** Infers the decimal mark from one number. Returns undefined for an ambiguous number such as 1,234. */
function inferDecimalMark(digits: string): DecimalMark {
  const marks = [...digits.matchAll(/[.,]/gu)];
  const last = marks.at(-1);
  if (last === undefined) return undefined;
  const mark = last[0] === ',' ? ',' : '.';
  const other = mark === ',' ? '.' : ',';
  if (marks.some(([each]) => each !== mark)) return mark;
  if (marks.length > 1) return other;
  const [integerPart = '', fraction = ''] = digits.split(mark);
  return fraction.length !== 3 || !/^[1-9]\d{0,2}$/u.test(integerPart) ? mark : undefined;
}

/**
 * Detects the decimal mark from all cells of a file. For example, a cell with 42,5 shows that 1,250 means 1.25. If
 * every cell is ambiguous, commas in a semicolon-separated file are taken as decimal marks, because spreadsheets use
 * semicolons in those locales. In other files, a point is taken as the decimal mark.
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
  if (found.has('.')) return found.has(',') ? undefined : '.';
  if (found.has(',')) return ',';
  if (separator === ';') return hasComma && !hasPoint ? ',' : undefined;
  return hasComma ? undefined : '.';
}

export interface CsvNumber {
  /** The number without digit grouping and with a decimal point, such as '1234.5'. */
  readonly decimalText: string;
  readonly unit: string;
}

/**
 * Parses a cell as a number with an optional unit. Returns 'ambiguous' if a separator could mark either thousands or
 * decimals.
 */
export function parseCsvNumber(text: string, mark: DecimalMark): CsvNumber | 'ambiguous' | undefined {
  const found = splitNumber(text);
  if (found === undefined) return undefined;
  const { digits, exponent, suffix: unit } = found;
  const decimalMark = mark ?? inferDecimalMark(digits);
  if (decimalMark === undefined && /[.,]/u.test(digits)) return 'ambiguous';
  const parts = digits.split(decimalMark ?? '.');
  const [integerPart = '', fraction = ''] = parts;
  const isGrouped = /^\d{1,3}(?:([.,'’\s])\d{3})(?:\1\d{3})*$/u.test(integerPart);
  if (parts.length > 2 || !/^\d*$/u.test(fraction)) return undefined;
  if (!/^\d*$/u.test(integerPart) && !isGrouped) return undefined;
  const plain = `${integerPart.replaceAll(/\D/gu, '') || '0'}${fraction === '' ? '' : `.${fraction}`}`;
  if (Number(exponent) === 0) return { decimalText: plain, unit };
  const value = Number(`${plain}e${exponent}`);
  return { decimalText: formatQuantity({ dimension: 'count', value }), unit };
}
