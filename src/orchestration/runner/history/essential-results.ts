// Selects the old results that can still affect a gate or a latest result. An index of the history leaves out the others.
import { unique } from '../../../base/collections/lists.ts';
import { memoizeByIdentity } from '../../../base/collections/maps.ts';
import { listAcceptedIds } from '../../../results/history/accept-line.ts';
import { createUnfinishedTest, selectLatestChecks, type BatchRecord } from '../../../results/history/batch-records.ts';
import { groupRunsByBatch } from '../../../results/history/batches.ts';
import { createAcceptLineReader, formatStart, getAcceptId } from '../../../results/history/gate/acceptance.ts';
import type { HistoryData } from '../../../results/history/history-data.ts';
import { getSeedKey, withoutReplays } from '../../../results/history/latest-results.ts';
import { createCheckRenamer } from '../../../results/history/renamed-checks.ts';
import { createHistoryJoiner } from '../../../results/history/renamed-scenarios.ts';
import { listUsableRuns, type RunEntries, type RunEntry } from '../../../results/history/run-entry.ts';
import { getVariantKey } from '../../../results/history/variant-key.ts';
import {
  describeState,
  findStarts,
  listForeignIds,
  listReplays,
  type GateInput,
  type VariantStarts,
} from './baseline-replays.ts';
import type { HistoryIndex } from './history-index.ts';

type Scope = Pick<HistoryIndex, 'recentSince' | 'exactSince' | 'tolerances'>;

/**
 * Lists the facts about the old runs that later runs can change, with an `accept` line or a new name. A selection stays
 * valid as long as this list gets no new item.
 */
export function listAssumptions(data: HistoryData, recentSince: string): readonly string[] {
  const { runs, records } = toGateInput(data);
  const gated = withoutReplays(runs);
  const old = runs.filter(({ invokedAt }) => invokedAt < recentSince);
  const oldNames = new Set(data.runs.flatMap(({ scenario, invokedAt }) => (invokedAt < recentSince ? scenario : [])));
  return unique([
    ...old.flatMap((run) => run.checks.map(({ name }) => `check ${getVariantKey(run)} ${name}`)),
    ...runs.flatMap(({ scenario, formerly = [] }) =>
      formerly.flatMap((name) => (oldNames.has(name) ? `formerly ${name} ${scenario}` : [])),
    ),
    ...listForeignIds(gated).map((id) => `id ${id}`),
    ...findStarts({ runs: gated, records }).flatMap(({ runs: [run], starts }) =>
      starts.flatMap((start) => (start < recentSince ? `start ${getVariantKey(run!)} ${start}` : [])),
    ),
  ]);
}

/** The lists keep their order. */
function toGateInput(data: HistoryData): GateInput {
  const { runs, records = [] } = createHistoryJoiner(data.runs)(data);
  return { runs: runs.map(createCheckRenamer(runs)), records };
}

/**
 * Returns a history without the old batches that no result depends on.
 * @param visible the runs whose directories the user has not deleted
 */
export function selectEssentialResults(
  data: HistoryData,
  visible: ReadonlySet<RunEntry>,
  scope: Scope,
): Required<Pick<HistoryData, 'runs' | 'notRun' | 'records'>> {
  const { notRun = [], records = [] } = data;
  const input = toGateInput(data);
  const isOld = ({ invokedAt }: { readonly invokedAt: string }): boolean => invokedAt < scope.recentSince;
  const stored = new Map(input.runs.map((run, i) => [run, data.runs[i]!]));
  const context = createContext(input, stored, visible);
  const variants = Map.groupBy(
    findStarts({ ...input, runs: withoutReplays(input.runs) }),
    ({ runs }) => runs[0]!.scenario,
  );
  const recordsByScenario = Map.groupBy(input.records, ({ scenario }) => scenario);
  const unstarted = new Set(notRun.map(getSeedKey));
  // A retry finishes an interrupted command.
  const interrupted = new Set(records.flatMap((record) => (record.interrupted ? record.invokedAt : [])));
  const retries = new Set(
    records.flatMap(({ retried, invokedAt }) => (retried?.some((at) => interrupted.has(at)) ? invokedAt : [])),
  );
  const omitted = new Set<RunEntry>();
  for (const [scenario, runs] of Map.groupBy(input.runs, (run) => run.scenario)) {
    const own = recordsByScenario.get(scenario) ?? [];
    const batches = groupRunsByBatch(runs).filter((batch) => batch.every(isOld));
    const checked = new Set(selectLatestChecks(own, context.isUnfinished).map(({ record }) => record.invokedAt));
    const needed = new Set([
      ...listLandmarks(batches, own, context),
      ...listLastAttempts(runs.filter(context.isVisible), context, (run) =>
        unstarted.has(getSeedKey(stored.get(run)!)),
      ),
      ...runs.filter((run) => run.isGone !== true || checked.has(run.invokedAt) || retries.has(run.invokedAt)),
    ]);
    const candidates = batches.filter((batch) => !batch.some((run) => needed.has(run)));
    for (const run of findReplaceable(candidates, variants.get(scenario) ?? [], own, scope))
      omitted.add(stored.get(run)!);
  }
  const getCommandKey = ({ scenario, invokedAt }: RunEntry | BatchRecord): string => `${scenario} ${invokedAt}`;
  const commands = new Set([...omitted].map(getCommandKey));
  const present = new Set(data.runs.flatMap(({ isGone, invokedAt }) => (isGone === true ? [] : invokedAt)));
  const lastNotRun = new Set(
    new Map(notRun.filter(isOld).map((each) => [`${getSeedKey(each)} ${each.file ?? ''}`, each])).values(),
  );
  return {
    runs: data.runs.filter((run) => !omitted.has(run)),
    notRun: notRun.filter((each) => !isOld(each) || lastNotRun.has(each) || present.has(each.invokedAt)),
    records: records.filter((record) => record.variants.length === 0 || !commands.has(getCommandKey(record))),
  };
}

interface LandmarkContext {
  readonly isVisible: (run: RunEntry) => boolean;
  readonly isUnfinished: (result: Pick<RunEntry, 'invokedAt'>) => boolean;
  readonly isAccepted: (batch: RunEntries) => boolean;
  /** Describes the names and parameters of a run. */
  readonly describeNames: (run: RunEntry) => string;
  readonly describeAcceptance: (batch: RunEntries) => string;
}

/** @param stored for each run, the same run with the names that it had at its time */
function createContext(
  { runs, records }: GateInput,
  stored: ReadonlyMap<RunEntry, RunEntry>,
  visible: ReadonlySet<RunEntry>,
): LandmarkContext {
  const readLine = createAcceptLineReader(withoutReplays(runs));
  const ids = unique(runs.map(({ accept }) => accept)).flatMap((line) => listAcceptedIds(line));
  const acceptedTimes = new Set(ids.map((id) => id.split('-')[0]));
  const foreignChecksums = listForeignIds(runs).map((id) => id.split('-')[1]);
  // Two names that have run in one command are never joined.
  const renamed = new Set(runs.flatMap(({ scenario, formerly }) => (formerly ? [scenario, ...formerly] : [])));
  const renamedRuns = Map.groupBy(
    [...stored.values()].filter(({ scenario }) => renamed.has(scenario)),
    ({ invokedAt }) => invokedAt,
  );
  const listRenamed = memoizeByIdentity((command: RunEntries) =>
    unique(command.map(({ scenario }) => scenario)).sort(),
  );
  return {
    isVisible: (run) => visible.has(stored.get(run)!),
    isUnfinished: createUnfinishedTest(records),
    isAccepted: (batch) => ids.length > 0 && batch.some((run) => acceptedTimes.has(formatStart(run))),
    describeNames(run) {
      const { scenario, file, variant, formerly, paramsChecksum, isReplay, checks, invokedAt } = stored.get(run)!;
      const others = renamed.has(scenario) && listRenamed(renamedRuns.get(invokedAt)!);
      const checkNames = checks.map((check) => [check.name, check.formerly]);
      return JSON.stringify([scenario, file, variant, formerly, paramsChecksum, isReplay, checkNames, others]);
    },
    describeAcceptance(batch) {
      const usable = listUsableRuns(batch);
      const checksum = foreignChecksums.length > 0 && usable.length > 0 && getAcceptId(usable).split('-')[1];
      const lines = unique(batch.flatMap((run) => [run.accept, readLine(run)]));
      return JSON.stringify([lines, foreignChecksums.find((each) => each === checksum)]);
    },
  };
}

/**
 * Besides the baselines, the gate reads from the history which variants a job has, when a name changed, and what was
 * accepted. For these rules, a batch between two batches of the same shape adds nothing.
 */
function listLandmarks(
  batches: readonly RunEntries[],
  records: readonly BatchRecord[],
  context: LandmarkContext,
): RunEntries {
  const recordsByCommand = Map.groupBy(records, ({ invokedAt }) => invokedAt);
  const describeCommand = (command: RunEntries): string =>
    JSON.stringify([
      unique(command.map(context.describeNames)).sort(),
      listUsableRuns(command).length > 0,
      command.some(context.isVisible),
      context.isUnfinished(command[0]!),
      recordsByCommand
        .get(command[0]!.invokedAt)
        ?.map(({ gate, checks, retried }) => [
          gate && [gate.baseline, gate.requiresBaseline, gate.paths, gate.tags],
          checks.flatMap(({ kind, name, outcome }) => (kind === 'gate' ? [] : [name, outcome === 'skipped'])),
          retried !== undefined,
        ]),
    ]);
  const [firsts, lasts] = [new Map<string, RunEntries>(), new Map<string, RunEntries>()];
  let [acceptance, acceptanceCount] = ['', 0];
  for (const batch of batches) {
    const current = batch.every(({ outcome }) => outcome === 'unfinished')
      ? acceptance
      : context.describeAcceptance(batch);
    if (current !== acceptance || context.isAccepted(batch))
      [acceptance, acceptanceCount] = [current, acceptanceCount + 1];
    for (const shape of [...Map.groupBy(batch, ({ invokedAt }) => invokedAt).values()].map(describeCommand)) {
      if (!firsts.has(`${acceptanceCount} ${shape}`)) firsts.set(`${acceptanceCount} ${shape}`, batch);
      lasts.set(shape, batch);
    }
  }
  return [...firsts.values(), ...lasts.values()].flat();
}

/** A run that did not pass or did not start is a latest result until its seed runs again. */
function listLastAttempts(
  runs: RunEntries,
  { isUnfinished }: LandmarkContext,
  wasUnstarted: (run: RunEntry) => boolean,
): RunEntries {
  return [...Map.groupBy(withoutReplays(runs), getSeedKey).values()]
    .filter((group) => group.some((run) => run.outcome !== 'pass') || wasUnstarted(group.at(-1)!))
    .flatMap((group) => [...new Map(group.map((run) => [`${run.file ?? ''} ${isUnfinished(run)}`, run])).values()]);
}

/** Limits the search for batches that a state depends on without referring to them. The next index continues it. */
const MAX_ATTEMPTS = 24;

/** Returns the runs of those candidate batches without which each replay of a scenario reaches the same state. */
function findReplaceable(
  candidates: readonly RunEntries[],
  variants: readonly VariantStarts[],
  records: readonly BatchRecord[],
  { recentSince, exactSince, tolerances }: Scope,
): ReadonlySet<RunEntry> {
  let omitted = new Set<RunEntry>();
  if (candidates.length === 0) return omitted;
  const isGated = records.some(({ gate }) => gate !== undefined);
  const replays = variants.flatMap(({ runs, starts }) =>
    unique([...starts, ...(isGated ? [] : [findLastEdit(runs)])])
      .filter((start) => start < recentSince)
      .flatMap((start) => listReplays(runs, start, { recentSince, exactSince })),
  );
  const states = replays.flatMap(({ runs }) =>
    tolerances.map((tolerance) => ({ runs, tolerance, expected: describeState(runs, records, tolerance) })),
  );
  const needed = new Set([
    ...states.flatMap(({ expected }) => expected.runs),
    ...replays.flatMap(({ runs, boundary }) => [...runs.slice(0, 1), ...boundary]),
  ]);
  const parts = [candidates.filter((batch) => !batch.some((run) => needed.has(run)))];
  for (let attempt = 0; attempt < MAX_ATTEMPTS && parts.length > 0; attempt++) {
    const part = parts.shift()!;
    const next = new Set([...omitted, ...part.flat()]);
    const isSame = states.every(({ runs, tolerance, expected }) => {
      const remaining = runs.filter((run) => !next.has(run));
      return remaining.length === runs.length || describeState(remaining, records, tolerance).text === expected.text;
    });
    if (isSame) omitted = next;
    else if (part.length > 1) parts.push(part.slice(0, part.length >> 1), part.slice(part.length >> 1));
  }
  return omitted;
}

/** Without a gate, the dashboard compares only the batches since the experiment last changed. */
function findLastEdit(runs: RunEntries): string {
  const usable = listUsableRuns(runs);
  const last = JSON.stringify(usable.at(-1)?.definitions);
  const before = usable.findLastIndex(({ definitions }) => JSON.stringify(definitions) !== last);
  return usable[before + 1]?.invokedAt ?? '';
}
