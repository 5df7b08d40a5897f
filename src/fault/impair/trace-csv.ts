import { ChaosError } from '../../errors.ts';
import { nearName } from '../../scenario/near-name.ts';
import { unitMeant } from '../../scenario/quantity-text.ts';
import { formatQuantity, parseQuantity } from '../../scenario/units.ts';
import type { Dimension } from '../../scenario/quantity.ts';
import { decimalMarkOf, readFigure } from './trace-figure.ts';
import type { DecimalMark, Figure } from './trace-figure.ts';
import { readTable } from './trace-table.ts';
import type { Cell, Table } from './trace-table.ts';
import type { TraceRow } from './trace.ts';

/** Something is wrong in the file. */
export interface CsvProblem {
  /** both 1-based */
  readonly line: number;
  readonly column: number;
  readonly message: string;
  readonly expected?: string;
  readonly near?: string | undefined;
  readonly hint?: string;
}

interface Column {
  readonly member: keyof TraceRow;
  readonly dimension: Dimension;
  readonly example: string;
  readonly min: number;
  readonly max: number;
}

/** Bounds as those of the parameters of impair. */
const COLUMNS: Readonly<Record<string, Column>> = {
  time: { member: 'atNs', dimension: 'duration', example: 'time in s', min: 0, max: 86_400e9 },
  delay: { member: 'delayNs', dimension: 'duration', example: 'delay in ms', min: 0, max: 3600e9 },
  jitter: { member: 'jitterNs', dimension: 'duration', example: 'jitter in ms', min: 0, max: 2e9 },
  loss: { member: 'lossRatio', dimension: 'ratio', example: 'loss in %', min: 0, max: 1 },
  rate: {
    member: 'rateBitPerSec',
    dimension: 'bit-rate',
    example: 'rate in mbit',
    min: 1e3,
    max: 1e12,
  },
};

/** More than an hour of a row each second, with room to spare. */
const MOST_ROWS = 10_000;
/** with columns that are none of ours */
const MOST_CHARACTERS = 4_000_000;
/** an edge costs a tenth of this */
const SHORTEST_ROW_NS = 1e6;
/** after so many it is not the file that was meant */
const MOST_PROBLEMS = 10;
/** a title may stand above the header */
const MOST_TITLES = 20;

const HEADER_HINT = 'a header such as: time in s,delay in ms,jitter in ms,loss in %,rate in mbit';

interface HeaderColumn extends Column {
  readonly name: string;
  /** of cells that have none of their own */
  readonly unit: string | undefined;
  /** of its cells in each row */
  readonly index: number;
}

export interface TraceCsv {
  readonly rows: readonly TraceRow[];
  readonly problems: readonly CsvProblem[];
  /** headers of columns that a trace has no use for */
  readonly unused: readonly string[];
}

/**
 * A trace as CSV, as spreadsheets save it: a header of names with their units, then a row of figures for each change. Lines
 * that begin with # are comments. What is not understood, or may mean two things, is a problem at its place.
 */
export function readTraceCsv(text: string): TraceCsv {
  if (text.length > MOST_CHARACTERS) {
    const message = `the trace has ${String(text.length)} characters`;
    const expected = `at most ${String(MOST_CHARACTERS)}`;
    return { rows: [], problems: [{ line: 1, column: 1, message, expected }], unused: [] };
  }
  const reader = new TraceReader(readTable(text));
  reader.read();
  const { rows, problems, unused } = reader;
  return { rows, problems: problems.slice(0, MOST_PROBLEMS), unused };
}

class TraceReader {
  readonly rows: TraceRow[] = [];
  readonly problems: CsvProblem[] = [];
  readonly unused: string[] = [];
  readonly #table: Table;
  #mark: DecimalMark;
  /** of the row before, wrong in something else or not */
  #lastNs: number | undefined;

  constructor(table: Table) {
    this.#table = table;
  }

  read(): void {
    const { rows: lines, broken, separator } = this.#table;
    const [header, ...rest] = fromHeader(lines);
    if (broken !== undefined) {
      this.#say(broken, `the trace is not valid CSV: ${broken.text}`, { expected: HEADER_HINT });
      return;
    }
    if (header === undefined) {
      this.#say({ text: '', line: 1, column: 1 }, 'the trace is empty', { expected: HEADER_HINT });
      return;
    }
    const [units = [], ...others] = rest;
    const hasUnits = units.length > 0 && units.every(({ text }) => isUnitOrNothing(text));
    const body = hasUnits ? others : rest;
    const columns = this.#header(header, hasUnits ? units : [], body);
    if (columns === undefined) return;
    if (body.length === 0) {
      const message = 'the trace has no data rows';
      this.#say(header[0] ?? { text: '', line: 1, column: 1 }, message);
    }
    const cells = body.flatMap((row) => columns.map(({ index }) => row[index]?.text ?? ''));
    this.#mark = decimalMarkOf(cells, separator);
    for (const [index, line] of body.entries()) {
      if (this.problems.length >= MOST_PROBLEMS) return;
      const [first] = line;
      if (index === MOST_ROWS && first !== undefined) {
        const expected = `at most ${String(MOST_ROWS)}`;
        this.#say(first, `the trace has ${String(body.length)} rows`, { expected });
        return;
      }
      this.#row(columns, line, header.length);
    }
  }

  #say(at: Cell, message: string, extra: Partial<CsvProblem> = {}): void {
    this.problems.push({ ...extra, line: at.line, column: at.column, message });
  }

  #header(
    cells: readonly Cell[],
    units: readonly Cell[],
    body: readonly (readonly Cell[])[],
  ): readonly HeaderColumn[] | undefined {
    const columns: HeaderColumn[] = [];
    for (const [index, cell] of cells.entries()) {
      const name = nameOf(cell.text);
      if (name === undefined) {
        if (!this.#isForeign(cell)) return undefined;
        if (cell.text !== '') this.unused.push(cell.text);
        continue;
      }
      const column = this.#headerCell(cell, name, index, units[index], body);
      if (column === undefined) return undefined;
      if (columns.some((before) => before.name === column.name)) {
        this.#say(cell, `duplicate column '${column.name}'`);
        return undefined;
      }
      columns.push(column);
    }
    const [first] = cells;
    if (first === undefined) return undefined;
    if (!columns.some(({ name }) => name === 'time')) {
      this.#say(first, "the trace has no 'time' column", { expected: HEADER_HINT });
      return undefined;
    }
    if (columns.length === 1) {
      this.#say(first, "the trace has only a 'time' column", { expected: HEADER_HINT });
      return undefined;
    }
    return columns;
  }

  /** A column that a trace has no use for; one that sounds like one of ours may be meant as one. */
  #isForeign(cell: Cell): boolean {
    const [word = ''] = /^[a-z]+/iu.exec(cell.text) ?? [];
    const near = nearName(word, Object.keys(COLUMNS));
    const alike = Object.hasOwn(ALIKE, word.toLowerCase()) ? ALIKE[word.toLowerCase()] : near;
    if (alike === undefined) return true;
    const message = `unknown trace column '${cell.text}'`;
    this.#say(cell, message, { near: alike, expected: HEADER_HINT });
    return false;
  }

  #headerCell(
    cell: Cell,
    name: string,
    index: number,
    unitCell: Cell | undefined,
    body: readonly (readonly Cell[])[],
  ): HeaderColumn | undefined {
    const column = COLUMNS[name];
    if (column === undefined) return undefined;
    const say = (at: Cell, message: string): undefined => {
      this.#say(at, message, { expected: column.example });
    };
    const own = unitIn(cell.text, name);
    const [at, text] =
      own === '' && unitCell !== undefined ? ([unitCell, unitCell.text] as const) : [cell, own];
    if (text === '') {
      const haveUnits = body.every((row) => hasUnit(row[index]?.text ?? ''));
      if (!haveUnits || body.length === 0) return say(cell, `'${name}' has no unit`);
      return { ...column, name, unit: undefined, index };
    }
    const unit = unitMeant(text);
    if (unit === undefined) return say(at, `unknown unit '${text}'`);
    if (parseQuantity(`1${unit}`).dimension !== column.dimension)
      return say(at, `'${text}' is not a valid unit for '${name}'`);
    return { ...column, name, unit, index };
  }

  #row(columns: readonly HeaderColumn[], cells: readonly Cell[], width: number): void {
    const [first] = cells;
    if (first === undefined) return;
    const needed = Math.max(...columns.map(({ index }) => index)) + 1;
    if (cells.length > width || cells.length < needed) {
      const expected = columns.map(({ name }) => name).join(', ');
      const at = cells[width] ?? first;
      const decimal = this.#table.separator === ',' && cells.length > width;
      const count = cells.length === 1 ? 'one cell' : `${String(cells.length)} cells`;
      this.#say(at, `the row has ${count}`, {
        expected,
        ...(decimal && {
          hint: "put numbers with a decimal comma in quotes, or separate the cells with ';'",
        }),
      });
      return;
    }
    const before = this.problems.length;
    const row: Partial<Record<keyof TraceRow, number>> = {};
    for (const column of columns) {
      const value = this.#value(column, cells[column.index] ?? first);
      if (value !== undefined) row[column.member] = value;
    }
    const lastNs = this.#lastNs;
    this.#lastNs = row.atNs ?? this.#lastNs;
    if (this.problems.length > before) return;
    const cellOf = (name: string): Cell =>
      cells[columns.find((column) => column.name === name)?.index ?? 0] ?? first;
    this.#checkTime(row.atNs ?? 0, lastNs, cellOf('time'));
    if ((row.jitterNs ?? 0) > (row.delayNs ?? 0)) {
      const message =
        'the jitter is larger than the delay, so a packet would have to arrive before it was sent';
      this.#say(cellOf('jitter'), message);
    }
    // in one order, whatever that of the file is: the same trace is the same plan
    const { atNs = 0, delayNs, jitterNs, lossRatio, rateBitPerSec } = row;
    this.rows.push({
      atNs,
      ...(delayNs !== undefined && { delayNs }),
      ...(jitterNs !== undefined && { jitterNs }),
      ...(lossRatio !== undefined && { lossRatio }),
      ...(rateBitPerSec !== undefined && { rateBitPerSec }),
    });
  }

  #checkTime(atNs: number, lastNs: number | undefined, cell: Cell): void {
    const show = (value: number): string => formatQuantity({ dimension: 'duration', value });
    if (lastNs === undefined && atNs !== 0) {
      // the first row may be one that could not be read
      if (this.problems.length > 0) return;
      this.#say(cell, `the first row is at ${show(atNs)}`, { expected: 'a first row at time 0' });
    } else if (lastNs !== undefined && atNs < lastNs + SHORTEST_ROW_NS) {
      const expected = `${show(lastNs + SHORTEST_ROW_NS)} or later (rows must be at least ${show(SHORTEST_ROW_NS)} apart)`;
      this.#say(cell, `this row is at ${show(atNs)}, but the previous row is at ${show(lastNs)}`, {
        expected,
      });
    }
  }

  #value(column: HeaderColumn, cell: Cell): number | undefined {
    const { name, unit, dimension, min, max, example } = column;
    const expected = `a number of ${unit ?? example}, such as 20 or 0.5`;
    const say = (message: string, extra: Partial<CsvProblem> = { expected }): undefined => {
      this.#say(cell, message, extra);
    };
    const clock = dimension === 'duration' ? clockText(cell.text) : undefined;
    const figure = clock ?? readFigure(cell.text, this.#mark);
    if (figure === undefined) {
      return say(cell.text === '' ? `'${name}' is empty` : `'${cell.text}' is not a valid number`);
    }
    if (figure === 'ambiguous') {
      const [whole = '', rest = ''] = cell.text.split(/[.,]/u);
      return say(
        `'${cell.text}' is ambiguous: the separator could be a thousands separator or a decimal mark`,
        {
          expected: `${whole}${rest} or ${whole}.${rest.slice(0, 2)} (no other number in the file shows the decimal mark)`,
        },
      );
    }
    const own = figure.unit === '' ? unit : unitMeant(figure.unit);
    if (own === undefined) return say(`unknown unit '${figure.unit}' in '${cell.text}'`);
    try {
      const { value, dimension: found } = parseQuantity(figure.number + own);
      if (found !== dimension) return say(`'${figure.unit}' is not a valid unit for '${name}'`);
      if (value >= min && value <= max) return value;
      const show = (bound: number): string => formatQuantity({ dimension, value: bound });
      return say(`${figure.number + own} is too ${value < min ? 'small' : 'large'}`, {
        expected: value < min ? `at least ${show(min)}` : `at most ${show(max)}`,
        ...(name === 'rate' &&
          value < min && { hint: 'to block all traffic, set the loss to 100%' }),
      });
    } catch (error) {
      if (!(error instanceof ChaosError)) throw error;
      return say(error.message, {});
    }
  }
}

/** Words for other things than ours, near enough to be taken for them. */
const ALIKE: Readonly<Record<string, string>> = {
  latency: 'delay',
  rtt: 'delay',
  ping: 'delay',
  bandwidth: 'rate',
  throughput: 'rate',
  speed: 'rate',
  packet: 'loss',
  lost: 'loss',
  seconds: 'time',
  timestamp: 'time',
};

/** The table from its header on: the first row that names the time, where there is one. */
function fromHeader(rows: Table['rows']): Table['rows'] {
  const header = rows
    .slice(0, MOST_TITLES)
    .findIndex((row) => row.some(({ text }) => nameOf(text) === 'time'));
  return header < 0 ? rows : rows.slice(header);
}

/** `Delay (ms)`, `delay_ms`, `DELAY in ms`: the column that a header names. */
function nameOf(header: string): string | undefined {
  const text = header.toLowerCase();
  return Object.keys(COLUMNS).find(
    (name) => text.startsWith(name) && !/^\p{L}/u.test(text.slice(name.length)),
  );
}

function unitIn(header: string, name: string): string {
  return header
    .slice(name.length)
    .replace(/^[\s_([/,:-]*(?:in[\s_]+)?[([]*/iu, '')
    .replace(/[\s)\]]+$/u, '');
}

function hasUnit(text: string): boolean {
  const figure = clockText(text) ?? readFigure(text, '.') ?? readFigure(text, ',');
  return typeof figure === 'object' && figure.unit !== '';
}

function isUnitOrNothing(text: string): boolean {
  return text === '' || text === '-' || unitMeant(text) !== undefined;
}

/** `0:01:30`, as spreadsheets show durations: hours, minutes and seconds. */
function clockText(text: string): Figure | undefined {
  const match = /^(\d+):([0-5]\d):([0-5]\d)(?:[.,](\d+))?$/u.exec(text);
  if (match === null) return undefined;
  const [, hours, minutes, seconds, fraction] = match;
  const whole = Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds);
  return { number: `${String(whole)}${fraction === undefined ? '' : `.${fraction}`}`, unit: 's' };
}
