import { ChaosError } from '../errors.ts';
import type { HostEvent, RunEvent } from '../record/events.ts';
import {
  eventShapes,
  hostEventShapes,
  misshapen,
  type Misshapen,
  type RecordShapes,
} from './record-shapes.ts';

export interface Log<T> {
  readonly records: readonly T[];
  /** the last line ends early (a killed run) and was left out */
  readonly cut: boolean;
}

/** Reads events.ndjson. A truncated last line is left out; any other broken line is an error: nothing is judged by half. */
export function readEvents(text: string): Log<RunEvent> {
  return readWhole(eventReader(), text);
}

/** Reads host.ndjson, with the same tolerance. */
export function readHostEvents(text: string): Log<HostEvent> {
  return readWhole(new LogReader<HostEvent>('host.ndjson', 'wall', hostEventShapes), text);
}

/** For logs that are longer than a string may be. */
export function eventReader(path = 'events.ndjson'): LogReader<RunEvent> {
  return new LogReader<RunEvent>(path, 't', eventShapes);
}

function readWhole<T>(reader: LogReader<T>, text: string): Log<T> {
  reader.add(text);
  return reader.end();
}

/** Takes a log piece by piece. */
export class LogReader<T> {
  readonly #file: string;
  readonly #timeKey: string;
  readonly #shapes: RecordShapes;
  readonly #records: T[] = [];
  /** millions of events say the same few hundred things */
  readonly #texts = new Map<string, string>();
  #line = 0;
  /** of the last line so far */
  #rest = '';

  constructor(file: string, timeKey: string, shapes: RecordShapes) {
    this.#file = file;
    this.#timeKey = timeKey;
    this.#shapes = shapes;
  }

  add(piece: string): void {
    let start = 0;
    for (let end = piece.indexOf('\n'); end !== -1; end = piece.indexOf('\n', start)) {
      const raw = this.#rest + piece.slice(start, end);
      this.#rest = '';
      start = end + 1;
      this.#line += 1;
      if (raw.trim() !== '' && !this.#take(raw)) throw brokenLine(this.#file, this.#line);
    }
    this.#rest += piece.slice(start);
    if (this.#rest.length > LONGEST_LINE) throw brokenLine(this.#file, this.#line + 1);
  }

  /** What came before it was found to be damaged. */
  soFar(): Log<T> {
    return { records: this.#records, cut: true };
  }

  /** What its whole lines say so far. */
  get records(): readonly T[] {
    return this.#records;
  }

  end(): Log<T> {
    this.#line += 1;
    const cut = this.#rest.trim() !== '' && !this.#take(this.#rest);
    return { records: this.#records, cut };
  }

  /** Gives whether it is a record. */
  #take(raw: string): boolean {
    const record = parseRecord(raw, this.#timeKey);
    if (record === undefined) return false;
    const wrong = misshapen(record, this.#shapes);
    if (wrong !== undefined)
      throw wrongMember(this.#file, { line: this.#line, raw, record, wrong });
    for (const key in record) {
      const value = record[key];
      if (typeof value === 'string') record[key] = this.#once(value);
    }
    this.#records.push(record as T);
    return true;
  }

  #once(text: string): string {
    const known = this.#texts.get(text);
    if (known !== undefined) return known;
    if (this.#texts.size < MOST_TEXTS) this.#texts.set(text, text);
    return text;
  }
}

/** Many times what an event may say; without an end to its lines a log would be one text in memory. */
const LONGEST_LINE = 2 ** 26;

/** Some logs say something else in each line. */
const MOST_TEXTS = 100_000;

function parseRecord(raw: string, timeKey: string): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(raw);
    if (typeof value !== 'object' || value === null) return undefined;
    const record = value as Record<string, unknown>;
    return typeof record[timeKey] === 'number' && typeof record['type'] === 'string'
      ? record
      : undefined;
  } catch {
    return undefined;
  }
}

interface WrongMember {
  readonly line: number;
  readonly raw: string;
  readonly record: Readonly<Record<string, unknown>>;
  readonly wrong: Misshapen;
}

function wrongMember(file: string, { line, raw, record, wrong }: WrongMember): ChaosError {
  const { key, expected } = wrong;
  const given = JSON.stringify(record[key]) as string | undefined;
  const shown = given !== undefined && given.length > 60 ? `${given.slice(0, 60)}...` : given;
  return new ChaosError('invalid', `${file} is damaged at line ${String(line)}`, {
    problems: [
      {
        position: { file, line, column: Math.max(0, raw.indexOf(`"${key}":`)) + 1 },
        message: `the ${String(record['type'])} event has ${given === undefined ? `no '${key}'` : `an invalid '${key}': ${String(shown)}`}`,
        expected,
        hint: 'the file may have been edited; run the scenario again',
      },
    ],
  });
}

function brokenLine(file: string, line: number): ChaosError {
  return new ChaosError('invalid', `${file} is damaged at line ${String(line)}`, {
    problems: [
      {
        position: { file, line, column: 1 },
        message: 'this line is not an event',
        expected: 'one JSON object with a time and a type on each line',
        hint: 'run the scenario again: an incomplete log cannot be evaluated',
      },
    ],
  });
}
