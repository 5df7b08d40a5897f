import type { NotRun } from './history-data.ts';
import type { RunEntry } from './run-entry.ts';
import { getVariantKey } from './variant-key.ts';

/**
 * A batch: one pass through the scenarios, such as a nightly CI job. It is a single chaos command, or several commands
 * that each ran a part of the scenarios.
 */
export interface RunBatch {
  /** The start time of its first command, in ISO 8601. */
  readonly startedAt: string;
  /** The start time (`invokedAt`) of each command, which also identifies the command. */
  readonly commandStartTimes: readonly string[];
}

/**
 * The longest pause between commands of the same batch. CI systems may start one command per scenario, in sequence or
 * on several machines.
 */
const MAX_GAP_MS = 3600_000;

export const BATCH_RULE =
  'commands less than an hour apart form one batch, unless they repeat a run, or differ in their files or --batch-id';

/** Without a batch ID, only their age tells the runs of tonight's job from those of last night. */
const MAX_AGE_HOURS = 12;

/** Returns a message if all of the runs ended too long ago to belong to the current job. */
export function describeOldRuns(
  runs: readonly Pick<RunEntry, 'startedAt' | 'wallMs'>[],
  nowMs: number,
): string | undefined {
  if (runs.length === 0 || runs.some((run) => nowMs - getEndMs(run) <= MAX_AGE_HOURS * 3600_000)) return undefined;
  return `the newest run ended more than ${MAX_AGE_HOURS} hours ago, so it may be from an earlier job`;
}

function getEndMs({ startedAt, wallMs }: Pick<RunEntry, 'startedAt' | 'wallMs'>): number {
  return Date.parse(startedAt) + (wallMs ?? 0);
}

type BatchMember = Pick<NotRun, 'scenario' | 'file' | 'variant' | 'seed' | 'invokedAt'>;

/**
 * Returns the batches, oldest first. A command joins the previous batch if that batch was active within the last hour,
 * is not from another CI run, and has neither the command's runs nor another version of its scenarios.
 */
export function groupIntoBatches(runs: readonly RunEntry[], notRun: readonly NotRun[] = []): readonly RunBatch[] {
  const commands = Map.groupBy<string, RunEntry | NotRun>([...runs, ...notRun], ({ invokedAt }) => invokedAt);
  const batches: { startedAt: string; commandStartTimes: string[] }[] = [];
  // Most commands are a day apart, so their runs are described only if a command follows within the gap.
  let content: BatchContent | undefined;
  let members: (readonly (RunEntry | NotRun)[])[] = [];
  for (const [invokedAt, attempts] of [...commands].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const batch = batches.at(-1);
    const sinceMs = Date.parse(invokedAt) - MAX_GAP_MS;
    const added = members.findLast((each) => endsAfter(each, sinceMs)) && describeCommand(attempts);
    if (batch && added && canJoin(added, (content ??= describeCommand(commands.get(batch.startedAt)!)))) {
      batch.commandStartTimes.push(invokedAt);
      for (const key of added.keys) content.keys.add(key);
      for (const [key, version] of added.versions) content.versions.set(key, version);
    } else {
      batches.push({ startedAt: invokedAt, commandStartTimes: [invokedAt] });
      content = added;
      members = [];
    }
    members.push(attempts);
  }
  return batches;
}

/** Parsing the time of each run is slow, so the latest start and the longest duration are tested first. */
function endsAfter(attempts: readonly (RunEntry | NotRun)[], timeMs: number): boolean {
  const latest = { startedAt: attempts[0]!.invokedAt, wallMs: 0 };
  for (const attempt of attempts) {
    if (!('outcome' in attempt)) continue;
    if (attempt.startedAt > latest.startedAt) latest.startedAt = attempt.startedAt;
    latest.wallMs = Math.max(latest.wallMs, attempt.wallMs ?? 0);
  }
  const getEnd = (each: RunEntry | NotRun): number => ('outcome' in each ? getEndMs(each) : Date.parse(each.invokedAt));
  return getEndMs(latest) > timeMs && attempts.some((attempt) => getEnd(attempt) > timeMs);
}

interface BatchContent {
  /** See `getOverlapKeys`. */
  readonly keys: Set<string>;
  /** The version of the files of each variant. */
  readonly versions: Map<string, string>;
  readonly batchId: string | undefined;
}

function describeCommand(attempts: readonly (RunEntry | NotRun)[]): BatchContent {
  const runs = attempts.filter((attempt) => 'outcome' in attempt);
  // A renamed scenario repeats the runs of its earlier name.
  const renamed = runs.flatMap((run) => run.formerly?.map((scenario) => ({ ...run, scenario })) ?? []);
  const versioned = runs.filter(({ digest }) => digest !== '');
  return {
    keys: new Set([...attempts, ...renamed].flatMap(getOverlapKeys)),
    versions: new Map(versioned.map((run) => [getVariantKey(run), getFilesVersion(run)])),
    batchId: runs.at(-1)?.batchId,
  };
}

function canJoin(command: BatchContent, { keys, versions, batchId }: BatchContent): boolean {
  const isRepeated = [...command.keys].some((key) => keys.has(getConflictingKey(key)));
  const isEdited = [...command.versions].some(([key, version]) => (versions.get(key) ?? version) !== version);
  const isOtherCiRun = command.batchId !== undefined && batchId !== undefined && command.batchId !== batchId;
  return !isRepeated && !isEdited && !isOtherCiRun;
}

/** Returns the checksums of the scenario, the lab, its files and its images. */
function getFilesVersion(run: RunEntry): string {
  return [
    ...['scenario', 'lab', 'files of the lab', 'images'].map((input) => run.madeOf[input]),
    run.inputs?.topology,
  ].join();
}

const [REJECTED_PREFIX, REQUESTED_PREFIX] = ['!', '?'];

/**
 * Returns the keys that detect whether two commands requested the same run. A scenario that was rejected as invalid has
 * no seed and perhaps no name, so it matches every run with the same name or file.
 */
function getOverlapKeys({ scenario, file, variant, seed }: BatchMember): readonly string[] {
  const prefix = seed === null ? REJECTED_PREFIX : REQUESTED_PREFIX;
  const names = file === undefined ? [scenario] : [scenario, file];
  return [`${getVariantKey({ scenario, variant })} ${String(seed)}`, ...names.map((name) => prefix + name)];
}

function getConflictingKey(key: string): string {
  if (key.startsWith(REJECTED_PREFIX)) return REQUESTED_PREFIX + key.slice(1);
  return key.startsWith(REQUESTED_PREFIX) ? REJECTED_PREFIX + key.slice(1) : key;
}

/** Returns the runs of each batch, oldest first. */
export function groupRunsByBatch(runs: readonly RunEntry[]): readonly (readonly RunEntry[])[] {
  const byCommand = Map.groupBy(runs, ({ invokedAt }) => invokedAt);
  return groupIntoBatches(runs).map(({ commandStartTimes }) =>
    commandStartTimes.flatMap((invokedAt) => byCommand.get(invokedAt) ?? []),
  );
}

export function getNewestBatchRuns(runs: readonly RunEntry[]): readonly RunEntry[] {
  return groupRunsByBatch(runs).at(-1) ?? [];
}
