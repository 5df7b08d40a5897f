import { createHash } from 'node:crypto';
import {
  appendFileSync,
  closeSync,
  fstatSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { join } from 'node:path';
import type { NotRun } from '../history/page-data.ts';
import type { EntryMeasure, RunEntry } from '../history/run-entry.ts';
import { ifThere } from '../host/absent.ts';
import { tryLock } from '../host/file-lock.ts';
import { writeNamed } from '../host/full-disk.ts';

/** Beside the runs of a directory: a line for each, so that nobody opens thousands of reports to say what they said. */
export const HISTORY_FILE = 'history.ndjson';

/** Of the lines; those of another version are left as they are, and read by nobody here. */
const VERSION = 1;

export interface RunLine {
  readonly run: RunEntry;
  /** what its report was like when it was read; another one is read again */
  readonly stamp: string;
  /** the run was removed to make room, and its figures are to stay */
  readonly isKept?: boolean;
}

export interface HistoryLines {
  /** the last line of each run, by `keyOf` */
  readonly runs: ReadonlyMap<string, RunLine>;
  readonly notRun: readonly NotRun[];
  /** lines of other versions, as they are */
  readonly others: readonly string[];
  /** what lines of runs may refer to */
  readonly kinds: ReadonlySet<string>;
  /** lines in the file, with those that later ones replace */
  readonly count: number;
  /** lines that are damaged or have another version */
  readonly unreadable: readonly UnreadableLine[];
}

export interface UnreadableLine {
  readonly line: number;
  /** `invokedAt` of the next run that is not older than those before the line; absent: there is none */
  readonly next?: string;
}

/** What runs have in common with many others: it has a line of its own, or the file would be five times as long. */
type Kind = Pick<RunEntry, 'scenario' | 'file' | 'about' | 'variant' | 'clock' | 'madeOf'> & {
  readonly checks: readonly string[];
  /** the earlier names of each check, by index; absent if no check was renamed */
  readonly formerly?: readonly (readonly string[])[];
  /** older versions wrote no direction and no definition */
  readonly measures: readonly (readonly [
    name: string,
    unit: string,
    better?: EntryMeasure['better'],
    definition?: string | null,
  ])[];
};

/** The rest of it; outcomes and values in the order of its kind. */
type OwnPart = Omit<RunEntry, keyof Kind> & {
  readonly outcomes: readonly RunEntry['checks'][number]['outcome'][];
  readonly values: readonly EntryMeasure['value'][];
  /** the other fields of the measures, by index; absent if no measure has any */
  readonly details?: readonly Pick<EntryMeasure, 'status' | 'answered'>[];
};

interface Line {
  readonly version?: unknown;
  readonly notRun?: NotRun;
  /** with `id`: a kind; without: the id of the one that `run` is of */
  readonly kind?: Kind | string;
  readonly id?: string;
  readonly run?: OwnPart;
  readonly stamp?: string;
  readonly isKept?: boolean;
}

export function keyOf({ directory, startedAt }: RunEntry): string {
  return `${directory}\0${startedAt}`;
}

/** A file that is absent is an empty one; a line that was cut off is listed as unreadable. */
export function readHistoryLines(directory: string): HistoryLines {
  const stored = ifThere('', () => readFileSync(join(directory, HISTORY_FILE), 'utf8'));
  const text = stored.replace(/^\ufeff/u, '');
  const runs = new Map<string, RunLine>();
  const notRun: NotRun[] = [];
  const others: string[] = [];
  const kinds = new Map<string, Kind>();
  const unreadable: UnreadableLine[] = [];
  let pending: number[] = [];
  let newest = '';
  const place = (next: string): void => {
    // Lines of older runs are appended again when their directories are removed.
    if (next < newest) return;
    newest = next;
    for (const line of pending) unreadable.push({ line, next });
    pending = [];
  };
  let count = 0;
  for (const [i, line] of text.split('\n').entries()) {
    if (line.trim() === '') continue;
    count += 1;
    const read = parsed(line);
    if (read?.version !== VERSION) {
      if (typeof read?.version === 'number') others.push(line);
      pending.push(i + 1);
    } else if (isNotRun(read.notRun)) {
      notRun.push(read.notRun);
      place(read.notRun.invokedAt);
    } else if (typeof read.kind === 'object') kinds.set(read.id ?? '', read.kind);
    else {
      const run = entryOf(read.run, kinds.get(read.kind ?? ''));
      const { stamp = '', isKept = false } = read;
      if (run === undefined) pending.push(i + 1);
      else {
        runs.set(keyOf(run), { run, stamp, ...(isKept && { isKept }) });
        place(run.invokedAt);
      }
    }
  }
  for (const line of pending) unreadable.push({ line });
  return { runs, notRun, others, kinds: new Set(kinds.keys()), count, unreadable };
}

function entryOf(own: OwnPart | undefined, kind: Kind | undefined): RunEntry | undefined {
  const lists = [own?.outcomes, own?.values, kind?.checks, kind?.measures, kind?.variant];
  if (own === undefined || kind === undefined || !lists.every(Array.isArray)) return undefined;
  const { outcomes, values, details, ...rest } = own;
  const { formerly: formerNames, ...common } = kind;
  const run: RunEntry = {
    ...rest,
    ...common,
    checks: kind.checks.map((name, i) => {
      const outcome = outcomes[i];
      const formerly = formerNames?.[i];
      return {
        name,
        outcome: CHECK_OUTCOMES.find((one) => one === outcome) ?? 'inconclusive',
        ...(isNameList(formerly) && { formerly }),
      };
    }),
    measures: kind.measures.map(([name, unit, better = null, definition], i): EntryMeasure => {
      const value = values[i] ?? null;
      const implied = value === null && { status: 'unknown' as const };
      return {
        name,
        unit,
        value,
        better,
        ...(typeof definition === 'string' && { definition }),
        ...implied,
        ...details?.[i],
      };
    }),
  };
  return isEntry(run) ? run : undefined;
}

const CHECK_OUTCOMES = ['pass', 'fail', 'known'] as const;

function isNameList(names: unknown): names is readonly string[] {
  return Array.isArray(names) && names.length > 0 && names.every((one) => typeof one === 'string');
}

function isNotRun(entry: Partial<NotRun> | null | undefined): entry is NotRun {
  const texts = [entry?.scenario, entry?.invokedAt, entry?.reason];
  return texts.every((text) => typeof text === 'string') && Array.isArray(entry?.variant);
}

function parsed(line: string): Line | undefined {
  try {
    return JSON.parse(line) as Line | undefined;
  } catch {
    return undefined;
  }
}

/** Somebody may have edited it: what a page cannot live without. */
function isEntry({ id, directory, scenario, startedAt, invokedAt }: Partial<RunEntry>): boolean {
  const texts = [id, directory, scenario, startedAt, invokedAt];
  return texts.every((text) => typeof text === 'string');
}

/** @param known kinds that are in the file, or are written with these lines: they are added to it */
export function linesOfRun({ run, ...line }: RunLine, known: Set<string>): readonly string[] {
  const { scenario, file, about, variant, clock, madeOf, checks, measures, ...own } = run;
  const kind: Kind = {
    ...{ scenario, about, variant, clock, madeOf },
    ...(file !== undefined && { file }),
    checks: checks.map(({ name }) => name),
    ...(checks.some(({ formerly }) => formerly !== undefined) && {
      formerly: checks.map(({ formerly = [] }) => formerly),
    }),
    measures: measures.map(({ name, unit, better, definition = null }) => [
      name,
      unit,
      better,
      definition,
    ]),
  };
  const details = measures.map(({ status, answered }) => ({
    ...(status !== undefined && { status }),
    ...(answered !== undefined && { answered }),
  }));
  const id = createHash('sha256').update(JSON.stringify(kind)).digest('hex').slice(0, 16);
  const ownPart: OwnPart = {
    ...own,
    outcomes: checks.map(({ outcome }) => outcome),
    values: measures.map(({ value }) => value),
    ...(details.some((one) => Object.keys(one).length > 0) && { details }),
  };
  const lines = [lineOf({ ...line, kind: id, run: ownPart })];
  if (known.has(id)) return lines;
  known.add(id);
  return [lineOf({ id, kind }), ...lines];
}

export function lineOfNotRun(notRun: NotRun): string {
  return lineOf({ notRun });
}

function lineOf(line: Line): string {
  return `${JSON.stringify({ version: VERSION, ...line })}\n`;
}

/** One write: what another command adds at the same time is before it or after it. */
export function appendLines(directory: string, lines: readonly string[]): void {
  if (lines.length === 0) return;
  const path = join(directory, HISTORY_FILE);
  appendFileSync(path, `${isCutOff(path) ? '\n' : ''}${lines.join('')}`);
}

function isCutOff(path: string): boolean {
  const file = ifThere(undefined, () => openSync(path, 'r'));
  if (file === undefined) return false;
  try {
    const last = Buffer.alloc(1);
    const { size } = fstatSync(file);
    return size > 0 && readSync(file, last, 0, 1, size - 1) === 1 && last[0] !== 0x0a;
  } finally {
    closeSync(file);
  }
}

export function replaceLines(directory: string, lines: readonly string[]): void {
  replaceFile(join(directory, HISTORY_FILE), lines.join(''));
}

/** Readers see the old file or the new one, whatever happens meanwhile. */
export function replaceFile(path: string, text: string): void {
  const written = `${path}.${String(process.pid)}.new`;
  try {
    writeNamed(written, text);
    renameSync(written, path);
  } catch (error) {
    rmSync(written, { force: true });
    throw error instanceof Error ? Object.assign(error, { path }) : error;
  }
}

const PATIENCE_MS = 10_000;

/**
 * One command at a time reads what is in a directory and says so: the later one knows of the runs of the earlier. A file
 * system without locks, and somebody who never lets go, are no reason to say nothing.
 */
export function lockHistory(directory: string): Disposable {
  const fd = openSync(directory, 'r');
  const pause = new Int32Array(new SharedArrayBuffer(4));
  for (let waitedMs = 0; waitedMs < PATIENCE_MS && tryLock(fd) === 'taken'; waitedMs += 50) {
    Atomics.wait(pause, 0, 0, 50);
  }
  return { [Symbol.dispose]: () => closeSync(fd) };
}
