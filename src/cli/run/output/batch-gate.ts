import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { formatCount } from '../../../check/format.ts';
import { groupBy } from '../../../collections/group-by.ts';
import { ChaosError } from '../../../errors/chaos-error.ts';
import type { BatchRecord, GateSettings } from '../../../history/batch-records.ts';
import { formatScenarioName, type ScenarioName } from '../../../history/compare/comparison.ts';
import { evaluateGate, excludeCandidateRuns, type GateFinding, type RunSet } from '../../../history/gate/gate.ts';
import type { HistoryData } from '../../../history/history-data.ts';
import { createSweepJoiner } from '../../../history/join-swept-runs.ts';
import { getSeedKey, getVariantKey, selectLatestResults, withoutReplays } from '../../../history/latest-results.ts';
import { isConclusive, type RunEntry } from '../../../history/run-entry.ts';
import type { BatchCheck } from '../../../report/batch/batch-checks.ts';
import { HISTORY_FILE } from '../../../runner/history/history-file.ts';
import type { FoundHistory } from '../../../runner/history/read-history.ts';
import { describeUnreadableRecords, parseRunSelector, parseTolerance, selectRuns } from '../../select-runs.ts';
import type { OutputSettings } from '../run-settings.ts';
import { checkWritable } from './check-writable.ts';

export interface GateScope {
  readonly gate: GateSettings;
  /** Set if `--last-failed` evaluates the gate of an earlier command again, for these scenarios. */
  readonly scenarios?: ReadonlySet<string>;
}

/** Checks the options of the gate before the first run starts. */
export function checkGateOptions(settings: OutputSettings, root: string, reports: string): void {
  const { gate, baseline, tolerance } = settings;
  const option = (['baseline', 'tolerance'] as const).find((name) => settings[name] !== undefined);
  if (option !== undefined && !gate) throw new ChaosError('usage', `--${option} requires --gate`);
  if (tolerance !== undefined) parseTolerance(tolerance);
  const gateRoot = findGateRoot(settings, root, reports);
  if (baseline !== undefined && !isInRoot(baseline, gateRoot)) selectRuns(baseline);
  if (gate && gateRoot !== root) checkWritable('--gate', join(gateRoot, HISTORY_FILE), HISTORY_FILE);
}

/**
 * Returns the directory whose history the gate reads and extends. It is reports/ even with `--out`, because a CI job
 * keeps only that history, and its own output directory starts empty.
 */
export function findGateRoot({ baseline }: Pick<GateSettings, 'baseline'>, root: string, reports: string): string {
  return baseline !== undefined && isInRoot(baseline, root) ? root : reports;
}

/**
 * Compares a batch with its baseline. Returns one check for each scenario variant, so that the names of the JUnit cases
 * and the metrics stay the same from batch to batch.
 */
export function gateBatch(
  scope: GateScope,
  own: RunSet,
  root: string,
  history: FoundHistory | undefined,
): readonly BatchCheck[] {
  const { gate, scenarios } = scope;
  const candidate = scenarios === undefined ? own : withOriginalRuns(own, gate, history);
  const baseline = excludeCandidateRuns(loadBaseline(scope, candidate, root, history), candidate);
  const isFirstBatch = baseline.runs.length + baseline.unreadable.length === 0;
  const result = isFirstBatch ? { worse: [], unknown: [] } : evaluateGate(baseline, candidate, gate);
  const compared = new Set(baseline.runs.map(getVariantKey));
  const subjects = new Map(
    [...baseline.runs, ...candidate.notRun, ...candidate.runs].map((run) => [formatScenarioName(run), run]),
  );
  return [...subjects].flatMap(([name, { scenario, variant, file = scenario }]): BatchCheck | [] => {
    if (scenarios?.has(scenario) === false) return [];
    // A finding about the history, or about all runs of a scenario, counts for each variant.
    const names = [name, '', ...(subjects.has(scenario) ? [] : [scenario])];
    const isRelevant = (finding: GateFinding): boolean => names.includes(finding.scenario);
    const findings = [...result.worse, ...result.unknown].filter(isRelevant);
    const check = { kind: 'gate', scenario, file, variant, name: 'no regression' } as const;
    if (findings.length > 0) {
      const reason = findings.map(({ what, why }) => `${what}: ${why}`).join('; ');
      return { ...check, outcome: result.worse.some(isRelevant) ? 'fail' : 'inconclusive', reason };
    }
    return compared.has(getVariantKey(check))
      ? { ...check, outcome: 'pass', reason: 'nothing is worse than the baseline' }
      : { ...check, outcome: 'skipped', reason: describeFirstRuns(getVariantKey(check), candidate) };
  });
}

function describeFirstRuns(variantKey: string, { runs, notRun }: RunSet): string {
  const isOwn = (run: ScenarioName): boolean => getVariantKey(run) === variantKey;
  const [count, total] = [runs.filter(isOwn).filter(isConclusive).length, [...runs, ...notRun].filter(isOwn).length];
  if (count === 0) return 'no run has a usable result, so nothing was compared';
  const ending =
    count === total
      ? 'so these runs become the baseline'
      : `and the next gate can use ${count} of ${formatCount(total, 'run')} as its baseline`;
  return `there are no earlier runs to compare with, ${ending}`;
}

/** Returns true if the FILE arguments include a file. No arguments include all files. */
export function isInPaths(file: string, paths: readonly string[]): boolean {
  return paths.length === 0 || paths.some((path) => !relative(path, file).startsWith('..'));
}

function isInRoot(selector: string, root: string): boolean {
  return resolve(parseRunSelector(selector).directory) === resolve(root);
}

/** Returns the gated batch as it is after its reruns, each of which replaces the earlier run of its seed. */
function withOriginalRuns(own: RunSet, { since }: GateSettings, history: FoundHistory | undefined): RunSet {
  const { runs = [], notRun = [], records = [] } = history?.data ?? {};
  const commands = new Set([
    since,
    ...records.flatMap(({ gate, invokedAt }) => (gate?.since === since ? invokedAt : [])),
  ]);
  const select = <T extends { invokedAt: string }>(earlier: readonly T[], later: readonly T[]): T[] =>
    [...earlier.filter(({ invokedAt }) => commands.has(invokedAt)), ...later].map((item) => ({
      ...item,
      invokedAt: since,
    }));
  const lastRuns = [...new Map(select(runs, own.runs).map((run) => [getSeedKey(run), run])).values()];
  return {
    runs: lastRuns,
    notRun: selectLatestResults({ runs: lastRuns, notRun: select(notRun, own.notRun) }).notRun,
    // A distrusted run has been repeated, or is still inconclusive.
    records: [...select(records, []).map((record) => ({ ...record, distrusted: [] })), ...(own.records ?? [])],
    unreadable: [],
  };
}

function loadBaseline(scope: GateScope, candidate: RunSet, root: string, history: FoundHistory | undefined): RunSet {
  const { since, baseline: selector, paths } = scope.gate;
  const isVisible = (invokedAt: string): boolean => scope.scenarios === undefined || invokedAt <= since;
  const isEarlier = ({ invokedAt }: { invokedAt: string }): boolean => invokedAt !== since && isVisible(invokedAt);
  const { runs, notRun = [], records = [] } = joinTrends<HistoryData>(history?.data ?? { runs: [] }, candidate);
  const earlier: RunSet = {
    runs: withoutUngatedEdits(withoutReplays(runs).filter(isEarlier), records),
    notRun: selectLatestResults({ runs: runs.filter(isEarlier), notRun: notRun.filter(isEarlier) }).notRun,
    records: records.filter(isEarlier),
    unreadable: history === undefined ? [] : describeUnreadableRecords(root, history, [since]),
  };
  const isDefault = selector === undefined || (isInRoot(selector, root) && earlier.runs.length === 0);
  const baseline = isDefault
    ? earlier
    : loadSelected(selector, candidate, (at) => !isInRoot(selector, root) || isVisible(at));
  // The baseline may have scenarios that this command was not meant to run.
  const isRequested = ({ file }: RunEntry): boolean =>
    file === undefined || !existsSync(file) || isInPaths(file, paths);
  const expected = (isDefault ? findPreviousCommand(baseline, candidate) : baseline.runs).filter(isRequested);
  const keys = new Set([...expected, ...candidate.runs, ...candidate.notRun].map(getVariantKey));
  const selectedRuns = baseline.runs.filter((run) => keys.has(getVariantKey(run)));
  const isUnrelated = !isDefault && selectedRuns.length === 0;
  return {
    ...baseline,
    runs: selectedRuns,
    unreadable: [...baseline.unreadable, ...(isUnrelated ? [`${selector} has no other runs of these scenarios`] : [])],
  };
}

function joinTrends<Data extends HistoryData>(baseline: Data, candidate: RunSet): Data {
  return createSweepJoiner([...baseline.runs, ...candidate.runs])(baseline);
}

/**
 * Removes the runs of a scenario file that was edited after its last gated run. Otherwise a run without `--gate` would
 * make a loosened limit the baseline before any gate has reported it.
 */
function withoutUngatedEdits(runs: readonly RunEntry[], records: readonly BatchRecord[]): readonly RunEntry[] {
  const gated = new Set(records.flatMap(({ gate, invokedAt, scenario }) => (gate ? `${invokedAt} ${scenario}` : [])));
  const lastGated = new Map(
    runs.filter((run) => gated.has(`${run.invokedAt} ${run.scenario}`)).map((run) => [getVariantKey(run), run]),
  );
  return runs.filter((run) => {
    const last = lastGated.get(getVariantKey(run)) ?? run;
    return run.invokedAt <= last.invokedAt || run.madeOf['scenario'] === last.madeOf['scenario'];
  });
}

/** The runs have finished, so a baseline that cannot be loaded must not prevent their reports. */
function loadSelected(selector: string, candidate: RunSet, isVisible: (invokedAt: string) => boolean): RunSet {
  try {
    return excludeCandidateRuns(joinTrends(selectRuns(selector, isVisible), candidate), candidate);
  } catch (error) {
    if (!(error instanceof ChaosError)) throw error;
    return { runs: [], notRun: [], unreadable: [error.message] };
  }
}

/** Returns the runs of the previous command that had any of the tested scenarios. A gated command is preferred. */
function findPreviousCommand({ runs, records = [] }: RunSet, candidate: RunSet): readonly RunEntry[] {
  const tested = new Set(
    [...candidate.runs, ...candidate.notRun].flatMap(({ scenario, file = scenario }) => [scenario, file]),
  );
  const gated = new Set(records.map(({ gate }) => gate?.since));
  const commands = [...groupBy(runs, ({ invokedAt }) => invokedAt)].filter(([, group]) =>
    group.some(({ scenario, file = scenario }) => tested.has(scenario) || tested.has(file)),
  );
  return (commands.findLast(([invokedAt]) => gated.has(invokedAt)) ?? commands.at(-1))?.[1] ?? [];
}
