import { z } from 'zod';
import { ChaosError, type Problem } from '../../../base/errors/chaos-error.ts';
import { runEventBodySchema, type RunEvent } from '../../../model/events/events.ts';
import { hostEventBodySchema, type HostEvent } from '../../../model/events/host-events.ts';
import { upgradeEvent } from './upgrade-event.ts';

export interface ParsedLog<T> {
  readonly records: readonly T[];
  /** Whether the last line was incomplete, as after a killed run, and was skipped. */
  readonly cut: boolean;
}

/**
 * Parses events.ndjson. A truncated last line is skipped. Any other invalid line is an error, because a partial log
 * must not be evaluated.
 */
export function readEvents(text: string): ParsedLog<RunEvent> {
  return readAll(createEventReader(), text);
}

/** Parses host.ndjson with the same rules as `readEvents`. */
export function readHostEvents(text: string): ParsedLog<HostEvent> {
  return readAll(new LogReader<HostEvent>('host.ndjson', 'wall', hostEventBodySchema), text);
}

/** Creates a streaming reader, for logs that exceed the maximum string length. */
export function createEventReader(path = 'events.ndjson'): LogReader<RunEvent> {
  return new LogReader<RunEvent>(path, 't', runEventBodySchema, upgradeEvent);
}

function readAll<T>(reader: LogReader<T>, text: string): ParsedLog<T> {
  reader.add(text);
  return reader.end();
}

/** Parses a log in chunks. */
export class LogReader<T> {
  readonly #file: string;
  readonly #timeKey: string;
  #schema: z.ZodType;
  readonly #upgrade: (record: T) => readonly T[];
  readonly #records: T[] = [];
  /** Interning saves memory, because millions of events repeat a few hundred strings. */
  readonly #internedStrings = new Map<string, string>();
  #lineNumber = 0;
  /** The text after the last newline. */
  #partialLine = '';

  constructor(file: string, timeKey: string, schema: z.ZodType, upgrade = (record: T): readonly T[] => [record]) {
    this.#file = file;
    this.#timeKey = timeKey;
    this.#schema = schema;
    this.#upgrade = upgrade;
  }

  add(chunk: string): void {
    let start = 0;
    for (let end = chunk.indexOf('\n'); end !== -1; end = chunk.indexOf('\n', start)) {
      const raw = this.#partialLine + chunk.slice(start, end);
      this.#partialLine = '';
      start = end + 1;
      this.#lineNumber += 1;
      if (raw.trim() !== '' && !this.#parseLine(raw)) throw invalidLineError(this.#file, this.#lineNumber);
    }
    this.#partialLine += chunk.slice(start);
    if (this.#partialLine.length > MAX_LINE_LENGTH) throw invalidLineError(this.#file, this.#lineNumber + 1);
  }

  /** Returns the records that were read before the input turned out to be damaged. */
  partialLog(): ParsedLog<T> {
    return { records: this.#records, cut: true };
  }

  /** The records of the complete lines read so far. */
  get records(): readonly T[] {
    return this.#records;
  }

  end(): ParsedLog<T> {
    this.#lineNumber += 1;
    const cut = this.#partialLine.trim() !== '' && !this.#parseLine(this.#partialLine);
    return { records: this.#records, cut };
  }

  /** Adds the record on a line. Returns false if the line is not a record. */
  #parseLine(raw: string): boolean {
    const record = parseRecord(raw, this.#timeKey);
    if (record === undefined) return false;
    if (this.#lineNumber === COMPILE_AFTER_RECORDS) this.#schema = z.compile(this.#schema);
    const issue = z.validate(this.#schema, record) ? undefined : this.#schema.safeParse(record).error?.issues[0];
    // Another release may log types that this one does not know.
    if (issue !== undefined && issue.path[0] !== 'type') {
      throw invalidFieldError(this.#file, { line: this.#lineNumber, raw, record, issue });
    }
    for (const key in record) {
      const value = record[key];
      if (typeof value === 'string' && value.length > MAX_V8_INTERNED_LENGTH) record[key] = this.#intern(value);
    }
    this.#records.push(...this.#upgrade(record as T));
    return true;
  }

  #intern(text: string): string {
    const interned = this.#internedStrings.get(text);
    if (interned !== undefined) return interned;
    if (this.#internedStrings.size < MAX_INTERNED_STRINGS) this.#internedStrings.set(text, text);
    return text;
  }
}

/** A compiled schema is many times faster, but compiling it takes longer than validating a short log. */
const COMPILE_AFTER_RECORDS = 10_000;

/** Far above the size of any event. Without this limit, a log without newlines would be buffered completely. */
const MAX_LINE_LENGTH = 2 ** 26;

/** Limits the intern table, because some logs have different strings in every line. */
const MAX_INTERNED_STRINGS = 100_000;

/** `JSON.parse` already interns strings up to this length. */
const MAX_V8_INTERNED_LENGTH = 10;

function parseRecord(raw: string, timeKey: string): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(raw);
    if (typeof value !== 'object' || value === null) return undefined;
    const record = value as Record<string, unknown>;
    return typeof record[timeKey] === 'number' && typeof record['type'] === 'string' ? record : undefined;
  } catch {
    return undefined;
  }
}

interface InvalidFieldInfo {
  readonly line: number;
  readonly raw: string;
  readonly record: Readonly<Record<string, unknown>>;
  readonly issue: z.core.$ZodIssue;
}

function invalidFieldError(file: string, { line, raw, record, issue }: InvalidFieldInfo): ChaosError {
  const key = String(issue.path[0]);
  const json = JSON.stringify(record[key]) as string | undefined;
  const excerpt = json !== undefined && json.length > 60 ? `${json.slice(0, 60)}...` : json;
  return damagedLogError({
    position: { file, line, column: Math.max(0, raw.indexOf(`"${key}":`)) + 1 },
    message: `the ${String(record['type'])} event has ${json === undefined ? `no '${key}'` : `an invalid '${key}': ${String(excerpt)}`}`,
    expected: describeExpected(issue) + (issue.path.length > 1 ? ` at ${issue.path.join('.')}` : ''),
    hint: 'the file may have been edited; run the scenario again',
  });
}

const TYPE_NAMES: Readonly<Record<string, string>> = {
  string: 'a string',
  boolean: 'true or false',
  array: 'a list',
  tuple: 'a list',
  object: 'a map',
  record: 'a map',
};

function describeExpected(issue: z.core.$ZodIssue): string {
  if (issue.code === 'invalid_value') return `one of ${issue.values.join(', ')}`;
  if (issue.code === 'custom') return issue.message;
  return (issue.code === 'invalid_type' ? TYPE_NAMES[issue.expected] : undefined) ?? 'a value that chaos writes';
}

function invalidLineError(file: string, line: number): ChaosError {
  return damagedLogError({
    position: { file, line, column: 1 },
    message: 'this line is not an event',
    expected: 'one JSON object with a time and a type on each line',
    hint: 'run the scenario again: an incomplete log cannot be evaluated',
  });
}

function damagedLogError(problem: Problem): ChaosError {
  const { file, line } = problem.position;
  return new ChaosError('invalid', `${file} is damaged at line ${line}`, { problems: [problem] });
}
