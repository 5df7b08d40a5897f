import { parse, CsvError, type Options } from 'csv-parse/sync';
import { maxOf } from '../../../base/collections/lists.ts';

export interface CsvCell {
  readonly text: string;
  /** Line and column are 1-based. */
  readonly line: number;
  readonly column: number;
}

export interface CsvTable {
  readonly separator: string;
  /** The non-empty rows. Cells are trimmed, and trailing columns that are empty in all rows are removed. */
  readonly rows: readonly (readonly CsvCell[])[];
  /** The position and message of a CSV syntax error. */
  readonly syntaxError?: CsvCell;
}

/** The separators that spreadsheets use, least ambiguous first. A comma may also be a decimal mark. */
const SEPARATORS = ['\t', ';', '|', ','];

/**
 * Matches the # of a spreadsheet formula error at the start of a row: `#N/A`, `#REF!`, `#WERT!`, or `####` in a narrow
 * column. The CSV parser would treat such a row as a comment and drop it silently. To prevent that, the # is replaced
 * with a placeholder during parsing.
 */
const FORMULA_ERROR_HASH = /^#(?=(?:[\p{Lu}\d/¡¿]+[!?]|\p{Lu}\/\p{Lu}|NV|#+)\s*[\t;|,])/gmu;
const HASH_PLACEHOLDER = '\uE023';

/**
 * Parses CSV as spreadsheets and people write it, with any common separator, quoted cells, and comments that start with
 * #.
 */
export function parseCsvTable(source: string): CsvTable {
  // Normalize line endings. The parser accepts only one kind, and concatenated files may mix them.
  const text = source
    .replace(/^\uFEFF/u, '')
    .replace(/\r\n?/gu, '\n')
    .replace(FORMULA_ERROR_HASH, HASH_PLACEHOLDER);
  // Excel declares the separator in the first line.
  const separatorLine = /^"?sep=(.)"?[^\n]*(?:\n|$)/iu.exec(text);
  const separator = separatorLine?.[1] ?? detectSeparator(text);
  const start = separatorLine?.[0].length ?? 0;
  try {
    return { separator, rows: parseRows(text, start, separator) };
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    const line = (typeof error['lines'] === 'number' ? error['lines'] : 1) + (start > 0 ? 1 : 0);
    const message = error.message.replace(/:.*$/su, '').toLowerCase();
    return { separator, rows: [], syntaxError: { text: message, line, column: 1 } };
  }
}

function detectSeparator(text: string): string {
  const lines = text.split('\n').filter((line) => line.trim() !== '' && !line.startsWith('#'));
  const unquoted = (lines[0] ?? '').replace(/"[^"]*"/gu, '');
  return SEPARATORS.find((separator) => unquoted.includes(separator)) ?? ',';
}

interface ParsedCsvRecord {
  readonly record: readonly string[];
  /** The source text of the record, including preceding comments and empty lines. */
  readonly raw: string;
}

function parseRows(text: string, start: number, separator: string): readonly (readonly CsvCell[])[] {
  const options: Options = {
    delimiter: separator,
    comment: '#',
    comment_no_infix: true,
    record_delimiter: '\n',
    relax_column_count: true,
    skip_empty_lines: true,
    trim: true,
    info: true,
    raw: true,
  };
  const records = parse(text.slice(start), options) as unknown as readonly ParsedCsvRecord[];
  const width = Math.max(0, maxOf(records.map(({ record }) => lengthWithoutEmptyTail(record))));
  const locator = new CsvCellLocator(text, start);
  return records.flatMap(({ record, raw }) => {
    const cells = locator.locateCells(record, raw, separator);
    return lengthWithoutEmptyTail(record) === 0 ? [] : [cells.slice(0, width)];
  });
}

function lengthWithoutEmptyTail(record: readonly string[]): number {
  return record.findLastIndex((cell) => cell !== '') + 1;
}

/** Finds the line and column of each cell. Records must be passed in order. */
class CsvCellLocator {
  readonly #text: string;
  #offset: number;
  #line: number;

  constructor(text: string, start: number) {
    this.#text = text;
    this.#offset = start;
    this.#line = start > 0 ? 2 : 1;
  }

  locateCells(record: readonly string[], raw: string, separator: string): readonly CsvCell[] {
    const end = this.#offset + raw.length;
    const skippedLines = /^(?:#[^\n]*\n|[^\S\n]*\n)*/u.exec(raw)?.[0] ?? '';
    this.#line += skippedLines.split('\n').length - 1;
    let offset = this.#offset + skippedLines.length;
    let lineStart = offset;
    let line = this.#line;
    const cells = record.map((source): CsvCell => {
      const text = source.replace(HASH_PLACEHOLDER, '#');
      while (offset < end && this.#text[offset] !== separator && /[^\S\n]/u.test(this.#text[offset] ?? '')) {
        offset += 1;
      }
      const isQuoted = this.#text[offset] === '"';
      const cell = { text, line, column: offset - lineStart + 1 + (isQuoted ? 1 : 0) };
      for (let quoted = false; offset < end; offset++) {
        const character = this.#text[offset];
        if (character === '"') quoted = !quoted;
        else if (!quoted && (character === separator || character === '\n')) break;
        else if (character === '\n') {
          line += 1;
          lineStart = offset + 1;
        }
      }
      offset += 1;
      return cell;
    });
    this.#line += raw.slice(skippedLines.length).split('\n').length - 1;
    this.#offset = end;
    return cells;
  }
}
