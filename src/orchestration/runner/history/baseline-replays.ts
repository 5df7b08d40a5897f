// The gate gets a baseline by replaying batches. If a replay of fewer batches reaches the same state, every later batch
// gets the same result from both. This file finds the replays that a later gate can make, and compares their states.
import { minOf, unique } from '../../../base/collections/lists.ts';
import { getNewestAcceptedId, listAcceptedIds } from '../../../results/history/accept-line.ts';
import { selectLatestChecks, type BatchRecord } from '../../../results/history/batch-records.ts';
import { groupRunsByBatch } from '../../../results/history/batches.ts';
import { countSeeds } from '../../../results/history/compare/missing-evidence.ts';
import { createAcceptLineReader, formatStart, listAcceptedBatches } from '../../../results/history/gate/acceptance.ts';
import { createStartFinder } from '../../../results/history/gate/baseline-start.ts';
import { buildBaseline } from '../../../results/history/gate/baseline.ts';
import { countRepeatedBatches } from '../../../results/history/gate/repeats.ts';
import { listUsableRuns, type RunEntries, type RunEntry } from '../../../results/history/run-entry.ts';
import { getVariantKey } from '../../../results/history/variant-key.ts';
import type { HistoryIndex } from './history-index.ts';

/** The results as the gate sees them, under their newest names. */
export interface GateInput {
  readonly runs: RunEntries;
  readonly records: readonly BatchRecord[];
}

/** The runs of a scenario variant, and the times of the commands at which its baseline can start. */
export interface VariantStarts {
  readonly runs: RunEntries;
  readonly starts: readonly string[];
}

/** There are several starts, because `--baseline` changes the rules of `listSubjects`. */
export function findStarts({ runs, records }: GateInput): readonly VariantStarts[] {
  const readLine = createAcceptLineReader(runs);
  const findStart = createStartFinder(records);
  const refused = new Set(records.flatMap(({ gate, invokedAt }) => (gate?.requiresBaseline ? invokedAt : [])));
  return [...Map.groupBy(runs, ({ scenario }) => scenario).values()].flatMap((all) => {
    const line = readLine(all.at(-1)!);
    const accepted = listAcceptedBatches(line, all, readLine).flat();
    const [idTime] = getNewestAcceptedId(line)?.split('-') ?? [];
    return [...Map.groupBy(all, getVariantKey)].map(([key, own]) => {
      const acceptedRun = accepted.find((run) => getVariantKey(run) === key);
      const allowed = own.filter(({ invokedAt }) => !refused.has(invokedAt));
      const start = findStart(groupRunsByBatch(allowed)).batches[0]?.[0];
      const firstRuns = acceptedRun ? [acceptedRun] : [own[0], allowed[0], start];
      // The ID may name a run of a fixed baseline.
      const afterId = idTime === undefined ? undefined : own.find((run) => formatStart(run) >= idTime);
      return { runs: own, starts: unique([...firstRuns, afterId].flatMap((run) => run?.invokedAt ?? [])) };
    });
  });
}

/** Returns the accepted IDs that name no run. Their meaning depends on the checksums of all batches. */
export function listForeignIds(runs: RunEntries): readonly string[] {
  const ids = unique(runs.map(({ accept }) => accept)).flatMap((line) => listAcceptedIds(line));
  const times = new Set(ids.length === 0 ? [] : runs.map(formatStart));
  return unique(ids).filter((id) => !times.has(id.split('-')[0]!));
}

/**
 * Returns the parts of a variant's runs that a gate can replay, if it tests a batch since `exactSince`, or the last one
 * before that time. Each part is followed by the batch at which the replay stops or goes on.
 */
export function listReplays(
  runs: RunEntries,
  start: string,
  { recentSince, exactSince }: Pick<HistoryIndex, 'recentSince' | 'exactSince'>,
): readonly Replay[] {
  const all = groupRunsByBatch(runs.filter(({ invokedAt }) => invokedAt >= start));
  const earlier = all.filter(([run]) => run!.invokedAt < exactSince);
  const seedCount = countSeeds(listUsableRuns(all[0] ?? []));
  const complete = earlier.filter((batch) => countSeeds(listUsableRuns(batch)) >= seedCount);
  // A gate leaves out the batches that the tested runs repeat, even if those runs have another checksum or lab.
  const stops = [earlier, complete].flatMap((batches) => {
    const last = batches.at(-1) ?? [];
    const otherChecksum = last.map((run) => ({ ...run, digest: '' }));
    const otherLab = last.map((run) => ({ ...run, madeOf: { ...run.madeOf, lab: '' } }));
    const counts = [last, otherChecksum, otherLab].map((tested) => countRepeatedBatches(batches, tested));
    return [1, ...counts].flatMap((count) => batches[batches.length - Math.max(1, count)]?.[0] ?? []);
  });
  const counts = unique(stops).map((stop) => all.findIndex(([run]) => run === stop));
  // An index leaves out no recent batch, so one replay that reaches those batches stands for all longer ones.
  const shortestRecent = minOf(counts.filter((count) => all[count]![0]!.invokedAt >= recentSince));
  return counts
    .filter((count) => count <= shortestRecent)
    .map((count) => {
      return { runs: all.slice(0, count).flat(), boundary: [...(all[count - 1] ?? []), ...all[count]!] };
    });
}

export interface Replay {
  readonly runs: RunEntries;
  /** The batches on both sides of its end. */
  readonly boundary: RunEntries;
}

/**
 * Describes the state after a replay, including the results of the checks over several runs.
 * @param records those of the scenario
 * @returns the runs that the state refers to, and a text that is equal for equal states
 */
export function describeState(
  runs: RunEntries,
  records: readonly BatchRecord[],
  tolerance: number,
): { readonly text: string; readonly runs: RunEntries } {
  const { commands, ...baseline } = buildBaseline(groupRunsByBatch(runs), tolerance) ?? {};
  const counted = records
    .filter(({ invokedAt }) => commands?.has(invokedAt))
    .map((record) => ({ ...record, checks: record.checks.filter(({ kind }) => kind !== 'gate') }));
  const outcomes = new Map(
    counted.flatMap(({ checks, invokedAt }) => checks.map(({ name, outcome }) => [`${outcome} ${name}`, invokedAt])),
  );
  const times = new Set([...outcomes.values(), ...selectLatestChecks(counted).map(({ record }) => record.invokedAt)]);
  const checked = runs.filter(({ invokedAt }) => times.has(invokedAt));
  const known = new Set<unknown>(runs);
  const referenced = new Set<RunEntry>();
  const text = JSON.stringify(
    [baseline, [...outcomes].sort(([a], [b]) => (a < b ? -1 : 1)), checked],
    (_, value: unknown) => {
      if (value instanceof Map || value instanceof Set) return [...value] as unknown;
      if (!known.has(value)) return value;
      const run = value as RunEntry;
      referenced.add(run);
      return `${run.id} ${run.startedAt}`;
    },
  );
  return { text, runs: [...referenced] };
}
