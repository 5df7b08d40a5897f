import { closeSync, fstatSync, ftruncateSync, openSync, readSync, writeSync } from 'node:fs';
import { openFile, withFile } from '../../../base/linux/fs/with-file.ts';
import { join } from 'node:path';
import { omitUndefined } from '../../../base/collections/omit-undefined.ts';
import { shortChecksum } from '../../../base/linux/hash/short-checksum.ts';
import { matchesSchema } from '../../../base/collections/matches-schema.ts';
import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import { batchRecordSchema } from '../../../results/history/batch-record.schema.ts';
import type { BatchRecord } from '../../../results/history/batch-records.ts';
import type { NotRun } from '../../../results/history/history-data.ts';
import {
  notRunSchema,
  runLineSchema,
  sharedRunFieldsSchema,
  type SharedRunFields,
  type StoredRunLine,
} from '../../../results/history/history.schema.ts';
import type { EntryMeasure, RunEntry } from '../../../results/history/run-entry.ts';
import { withFileErrors } from '../../../base/linux/fs/file-error.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { upgradeBatchCheck } from '../../../results/report/batch/old-gate-reason.ts';
import { readFileStart } from '../../../base/linux/fs/read-file-start.ts';
import { exists, isFile, readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { tryLock } from '../../../base/linux/fs/file-lock.ts';
import { getOrCreate } from '../../../base/collections/maps.ts';
import { resumeOptimizer } from '../../../base/linux/process/optimizer.ts';
import { disablePretenuring, freezeYoungGeneration, limitHeapGrowth } from '../../../base/linux/process/heap-growth.ts';
import {
  findIndex,
  INDEX_PREFIX,
  listRanges,
  parseIndex,
  readLines,
  serializeIndex,
  type ByteRange,
  type HistoryIndex,
  type IndexContent,
} from './history-index.ts';
import { createSharer, type Sharer } from './share-fields.ts';
import { replaceFile } from '../../../base/linux/fs/replace-file.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';

/** The record of a directory of runs. It has one line per run, which avoids opening thousands of reports. */
export const HISTORY_FILE = 'history.ndjson';

/** Lines with another version are preserved but not read. */
const FORMAT_VERSION = 1;

export interface HistoryRunLine {
  readonly run: RunEntry;
  /**
   * A fingerprint of the report file (name, modification time and size) from when it was read. If it changes, the
   * report is read again.
   */
  readonly stamp: string;
  /** True if the run directory was removed to save space, but its values stay in the trends. */
  readonly isKept?: boolean;
  /** True if the user deleted the run directory. The run then counts only for the baseline of the gate. */
  readonly isDeleted?: boolean;
}

export interface HistoryLines {
  /** The last line of each run, by `historyKey`. */
  readonly runs: ReadonlyMap<string, HistoryRunLine>;
  readonly notRun: readonly NotRun[];
  readonly records: readonly BatchRecord[];
  /** The unparsed lines of other format versions. */
  readonly otherVersionLines: readonly string[];
  /** The IDs of the shared records that run lines can refer to. */
  readonly sharedRecordIds: ReadonlySet<string>;
  /** The number of lines in the file, including superseded ones. */
  readonly lineCount: number;
  /** The lines that are damaged or have another version. */
  readonly unreadable: readonly UnreadableLine[];
  /** Set if only the lines that this index selects, and the later ones, were read. */
  readonly index?: HistoryIndex | undefined;
  /** The `recentSince` of the last index, even if it was not used. */
  readonly indexedBefore: string;
  /** The place of each value of `runs`, `notRun` and `records`, and the end of the file. */
  readonly places: ReadonlyMap<object, LinePlace>;
  readonly end: Pick<HistoryIndex, 'end' | 'endLine'>;
}

interface LinePlace extends ByteRange {
  /** For a run, the place of its shared fields. */
  readonly kind?: ByteRange | undefined;
}

export interface UnreadableLine {
  readonly lineNumber: number;
  /**
   * The `invokedAt` time of the next run in the file, which shows the batch that the unreadable line may belong to.
   * Runs that are older than an earlier line are skipped. Undefined if no run follows.
   */
  readonly nextInvokedAt?: string;
}

type PerRunFields = StoredRunLine['run'];

type StoredHistoryLine =
  | StoredRunLine
  | { readonly id: string; readonly kind: SharedRunFields }
  | { readonly notRun: NotRun }
  | { readonly batch: BatchRecord };

type UncheckedLine = Partial<Record<'version' | 'id' | 'kind' | 'notRun' | 'batch', unknown>>;

export function historyKey({ directory, startedAt }: RunEntry): string {
  return `${directory}\0${startedAt}`;
}

/** Stays the same if the run is moved. */
export function runIdentity({ id, startedAt }: RunEntry): string {
  return `${id}\0${startedAt}`;
}

/**
 * Reads the history file. A missing file counts as empty, and a damaged line is listed as unreadable. A file that cannot
 * be read is an error, because the gate would otherwise start a new baseline.
 * @param isWhole true to read the lines that the index leaves out too
 */
export function readHistoryLines(directory: string, isWhole = false): HistoryLines {
  const path = join(directory, HISTORY_FILE);
  return withFileErrors({ operation: 'read', path }, () => {
    if (!exists(path)) return parseLines([]);
    return withFile(path, 'r', (fd) => {
      const { size, ino, ctimeMs } = fstatSync(fd);
      const stamp = [path, size, ino, ctimeMs].join();
      if (!isWhole && lastIndexed?.stamp === stamp) return lastIndexed.lines;
      const index = isWhole ? undefined : findIndex(fd);
      if (index !== undefined) {
        const ranges = [...listRanges(index), { start: index.end, end: size }];
        const lines = parseLines(
          ranges.map((range) => readLines(fd, range)),
          index,
        );
        if (!lines.lacksSharedRecord) return (lastIndexed = { stamp, lines }).lines;
      }
      resumeOptimizer();
      if (size > LARGE_HISTORY_BYTES) {
        limitHeapGrowth(LARGE_HISTORY_HEAP_GROWTH_PERCENT);
        freezeYoungGeneration();
        disablePretenuring();
      }
      return parseLines([readLines(fd, { start: 0, end: size })]);
    });
  });
}

/** A command reads a long history several times. */
let lastIndexed: { readonly stamp: string; readonly lines: HistoryLines } | undefined;

const LARGE_HISTORY_BYTES = 50e6;
const LARGE_HISTORY_HEAP_GROWTH_PERCENT = 15;

function parseLines(
  parts: readonly ReturnType<typeof readLines>[],
  index?: HistoryIndex,
): HistoryLines & { readonly lacksSharedRecord: boolean } {
  const runs = new Map<string, HistoryRunLine>();
  const notRun: NotRun[] = [];
  const records: BatchRecord[] = [];
  const otherVersionLines: string[] = [];
  const sharedRecords = new Map<
    string,
    { readonly place: ByteRange; readonly toEntry: (run: PerRunFields) => RunEntry }
  >();
  const places = new Map<object, LinePlace>();
  const sharer = createSharer();
  const unreadable: UnreadableLine[] = [];
  let pendingLineNumbers: number[] = [];
  let newestInvokedAt = '';
  const assignPendingLines = (invokedAt: string): void => {
    // Ignore an older run. Its line was appended again when its directory was removed.
    if (invokedAt < newestInvokedAt) return;
    newestInvokedAt = invokedAt;
    for (const line of pendingLineNumbers) unreadable.push({ lineNumber: line, nextInvokedAt: invokedAt });
    pendingLineNumbers = [];
  };
  let [lineCount, lineNumber, size] = [0, index?.endLine ?? 0, index?.end ?? 0];
  let indexedBefore = index?.recentSince ?? '';
  let lacksSharedRecord = false;
  // An index selects only lines that this build has validated.
  let isChecked = false;
  const matches: typeof matchesSchema = (schema, value): value is never =>
    isChecked ? value !== undefined : matchesSchema(schema, value);
  for (const { start, end, text } of parts.values().flatMap((part) => part)) {
    if (end > size) [lineNumber, size] = [lineNumber + 1, end];
    // This also removes a byte order mark.
    const line = text.trim();
    if (line === '') continue;
    const lineIndex = line.startsWith(INDEX_PREFIX) ? parseIndex(line) : undefined;
    if (lineIndex !== undefined) {
      indexedBefore = lineIndex.recentSince;
      continue;
    }
    lineCount += 1;
    const record = tryParseJson(line) as UncheckedLine | undefined;
    isChecked = end <= (index?.end ?? 0);
    if (record?.version !== FORMAT_VERSION) {
      if (typeof record?.version === 'number') otherVersionLines.push(line);
      pendingLineNumbers.push(lineNumber);
    } else if (record.notRun !== undefined && matches(notRunSchema, record.notRun)) {
      notRun.push(record.notRun);
      places.set(record.notRun, { start, end });
      assignPendingLines(record.notRun.invokedAt);
    } else if (record.batch !== undefined && matches(batchRecordSchema, record.batch)) {
      records.push(toBatchRecord(record.batch, sharer));
      places.set(records.at(-1)!, { start, end });
    } else if (typeof record.id === 'string' && matches(sharedRunFieldsSchema, record.kind)) {
      sharedRecords.set(record.id, { place: { start, end }, toEntry: createEntryFactory(record.kind, sharer) });
    } else if (matches(runLineSchema, record) && sharedRecords.has(record.kind)) {
      const { place, toEntry } = sharedRecords.get(record.kind)!;
      const run = toEntry(record.run);
      const { stamp = '', isKept = false, isDeleted = false } = record;
      const [key, runLine] = [
        historyKey(run),
        { run, stamp, ...(isKept && { isKept }), ...(isDeleted && { isDeleted }) },
      ];
      places.delete(runs.get(key) ?? runLine);
      runs.delete(key);
      runs.set(key, runLine);
      places.set(runLine, { start, end, kind: place });
      assignPendingLines(run.invokedAt);
    } else {
      lacksSharedRecord ||= typeof record.kind === 'string' && !sharedRecords.has(record.kind);
      pendingLineNumbers.push(lineNumber);
    }
  }
  for (const line of pendingLineNumbers) unreadable.push({ lineNumber: line });
  return {
    runs,
    notRun,
    records,
    otherVersionLines,
    sharedRecordIds: new Set(sharedRecords.keys()),
    lineCount,
    unreadable,
    index,
    indexedBefore,
    places,
    end: { end: size, endLine: lineNumber },
    lacksSharedRecord,
  };
}

/** The records of a scenario have the same texts night after night. */
function toBatchRecord(stored: BatchRecord, { shareText }: Sharer): BatchRecord {
  const checks = stored.checks.map((check) =>
    upgradeBatchCheck(Object.assign(check, { reason: shareText(check.reason) })),
  );
  return Object.assign(stored, { checks, invokedAt: shareText(stored.invokedAt) });
}

/** Appends an index that selects the given values of `stored`. */
export function appendIndex(
  directory: string,
  stored: HistoryLines,
  selected: readonly object[],
  content: IndexContent,
): void {
  const places = selected.flatMap((value) => stored.places.get(value) ?? []);
  const lines = new Set(places.flatMap((place) => (place.kind === undefined ? [place] : [place.kind, place])));
  const line = withFile(join(directory, HISTORY_FILE), 'r', (fd) => serializeIndex(fd, content, [...lines]));
  appendHistoryLines(directory, [line]);
}

/**
 * Checks that this user may use an existing history file, which a run with sudo may have taken over. A gate that cannot
 * write its history would forget its baselines.
 * @throws ChaosError 'cannot-run-here' or 'invalid'
 */
export function checkHistoryAccess(directory: string, operation: 'read' | 'write'): void {
  const path = join(directory, HISTORY_FILE);
  if (!isFile(path)) return;
  const fd = readOrDefault(undefined, () => openSync(path, operation === 'read' ? 'r' : 'a+'));
  if (fd === undefined) {
    const command = formatShellCommand(['sudo', 'chown', String(process.geteuid?.()), path]);
    throw new ChaosError('cannot-run-here', `cannot ${operation} the history ${path}: permission denied`, {
      hint: `if it belongs to another user, run: ${command}`,
    });
  }
  closeSync(fd);
  // No line of such a file could be read, so the gate would start new baselines.
  if (readFileStart(path, 4).includes(0)) {
    throw new ChaosError('invalid', `${path}:1:1: expected UTF-8 text`, { hint: 'restore the file as chaos wrote it' });
  }
}

/**
 * Returns a function that completes the runs of one shared record. A history can have 100,000 runs, so they share their
 * equal parts.
 */
function createEntryFactory(
  kind: SharedRunFields,
  { shareText: share, shareObject }: Sharer,
): (run: PerRunFields) => RunEntry {
  const {
    scenario,
    about,
    variant,
    clock,
    madeOf,
    checks: names,
    measures: columns,
    formerly: formerNames,
    limits,
    ...common
  } = kind.definitions === undefined ? kind : { ...kind, definitions: shareObject(kind.definitions) };
  const checksByOutcomes = new Map<string, RunEntry['checks']>();
  const toChecks = (outcomes: readonly string[]): RunEntry['checks'] =>
    names.map((name, i) => {
      const formerly = formerNames?.[i];
      return {
        name,
        outcome: CHECK_OUTCOMES.find((item) => item === outcomes[i]) ?? 'inconclusive',
        ...(formerly !== undefined && formerly.length > 0 && { formerly }),
      };
    });
  const measures = columns.map(([name, unit, better = null, definition], i) => ({
    name,
    unit,
    value: null,
    better,
    ...(typeof definition === 'string' && { definition }),
    ...(limits?.[i]?.length && { limits: limits[i] }),
  }));
  const recentMeasures = new Map<string, RunEntry['measures']>();
  // A fixed seed repeats its values night after night.
  const toMeasures = (values: PerRunFields['values'], details: PerRunFields['details']): RunEntry['measures'] => {
    if (recentMeasures.size > MAX_RECENT_MEASURES) recentMeasures.clear();
    return getOrCreate(recentMeasures, JSON.stringify([values, details]), () =>
      measures.map((measure, i): EntryMeasure => {
        const value = values[i] ?? null;
        return Object.assign({}, measure, value === null ? UNKNOWN_VALUE : { value }, details?.[i]);
      }),
    );
  };
  return ({
    id,
    directory,
    report,
    seed,
    invokedAt,
    startedAt,
    durationMs,
    wallMs,
    outcome,
    reason,
    isAsAsked,
    digest,
    outcomes,
    values,
    details,
    ...optional
  }) => {
    // V8 would store an object that is made only by spreading as a hash table, which is several times larger.
    const entry = {
      id,
      directory,
      report,
      seed,
      invokedAt: share(invokedAt),
      startedAt,
      durationMs,
      wallMs,
      outcome,
      reason: share(reason),
      isAsAsked,
      digest: share(digest),
      scenario,
      about,
      variant,
      clock,
      madeOf,
      checks: getOrCreate(checksByOutcomes, outcomes.join(), () => toChecks(outcomes)),
      measures: toMeasures(values, details),
    };
    return Object.assign(entry, optional, common);
  };
}

const MAX_RECENT_MEASURES = 100;
const UNKNOWN_VALUE = { status: 'unknown' } as const;
const CHECK_OUTCOMES = ['pass', 'fail', 'known'] as const;

/**
 * Returns the history lines for a run: its shared record, if that is new, and the run line.
 * @param writtenRecordIds the IDs of the shared records that are already written. A new ID is added to this set.
 */
export function serializeRun({ run, ...line }: HistoryRunLine, writtenRecordIds: Set<string>): readonly string[] {
  const { scenario, file, about, variant, clock, madeOf, checks, measures, definitions, inputs, ...perRun } = run;
  const kind: SharedRunFields = {
    scenario,
    about,
    variant,
    clock,
    madeOf,
    ...omitUndefined({ file, definitions, inputs }),
    checks: checks.map(({ name }) => name),
    ...(checks.some(({ formerly }) => formerly !== undefined) && {
      formerly: checks.map(({ formerly = [] }) => formerly),
    }),
    measures: measures.map(({ name, unit, better, definition = null }) => [name, unit, better, definition]),
    ...(measures.some(({ limits }) => limits !== undefined) && { limits: measures.map(({ limits = [] }) => limits) }),
  };
  const details = measures.map(({ status, answered, bounds, resolution, hasSlowAnswers }) =>
    omitUndefined({ status, answered, bounds, resolution, hasSlowAnswers }),
  );
  const id = shortChecksum(JSON.stringify(kind));
  const perRunFields: PerRunFields = {
    ...perRun,
    outcomes: checks.map(({ outcome }) => outcome),
    values: measures.map(({ value }) => value),
    ...(details.some((item) => Object.keys(item).length > 0) && { details }),
  };
  const lines = [serializeLine({ ...line, kind: id, run: perRunFields })];
  if (writtenRecordIds.has(id)) return lines;
  writtenRecordIds.add(id);
  return [serializeLine({ id, kind }), ...lines];
}

export function serializeNotRun(notRun: NotRun): string {
  return serializeLine({ notRun });
}

export function serializeBatchRecord(batch: BatchRecord): string {
  return serializeLine({ batch });
}

function serializeLine(line: StoredHistoryLine): string {
  return `${JSON.stringify({ version: FORMAT_VERSION, ...line })}\n`;
}

/**
 * Appends lines in a single write, so they cannot interleave with those of another command. If only a part of them
 * fits on the disk, that part is removed again.
 */
export function appendHistoryLines(directory: string, lines: readonly string[]): void {
  if (lines.length === 0) return;
  const path = join(directory, HISTORY_FILE);
  const bytes = Buffer.from(`${endsMidLine(path) ? '\n' : ''}${lines.join('')}`);
  withFileErrors({ operation: 'write', path }, () =>
    withFile(path, 'a', (fd) => {
      const { size } = fstatSync(fd);
      let written = 0;
      try {
        while (written < bytes.length) written += writeSync(fd, bytes, written);
      } catch (error) {
        if (fstatSync(fd).size === size + written) ftruncateSync(fd, size);
        throw error;
      }
    }),
  );
}

function endsMidLine(path: string): boolean {
  using file = readOrDefault(undefined, () => openFile(path, 'r'));
  if (file === undefined) return false;
  const last = Buffer.alloc(1);
  const { size } = fstatSync(file.fd);
  return size > 0 && readSync(file.fd, last, 0, 1, size - 1) === 1 && last[0] !== 0x0a;
}

export function replaceHistoryLines(directory: string, lines: readonly string[]): void {
  replaceFile(join(directory, HISTORY_FILE), lines.join(''));
}

const LOCK_TIMEOUT_MS = 10_000;
const LOCK_RETRY_MS = 50;

/**
 * Locks a directory's history, so that a later command sees the runs of an earlier one. Continues without the lock if
 * the file system has no locks, or after a timeout.
 */
export function lockHistory(directory: string): Disposable {
  const file = openFile(directory, 'r');
  const sleepBuffer = new Int32Array(new SharedArrayBuffer(4));
  for (let waitedMs = 0; waitedMs < LOCK_TIMEOUT_MS && tryLock(file.fd) === 'busy'; waitedMs += LOCK_RETRY_MS) {
    Atomics.wait(sleepBuffer, 0, 0, LOCK_RETRY_MS);
  }
  return file;
}
