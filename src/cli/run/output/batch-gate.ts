import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { groupBy } from '../../../collections/group-by.ts';
import { ChaosError } from '../../../errors/chaos-error.ts';
import type { GateSettings } from '../../../history/batch-records.ts';
import { formatScenarioName } from '../../../history/comparison.ts';
import { evaluateGate, excludeCandidateRuns, type GateFinding, type RunSet } from '../../../history/gate.ts';
import { getSeedKey, getVariantKey, selectLatestResults, withoutReplays } from '../../../history/latest-results.ts';
import type { RunEntry } from '../../../history/run-entry.ts';
import type { BatchCheck } from '../../../report/batch-checks.ts';
import type { FoundHistory } from '../../../runner/read-history.ts';
import { describeUnreadableRecords, parseRunSelector, parseTolerance, selectRuns } from '../../select-runs.ts';
import type { OutputSettings } from '../run-settings.ts';

export interface GateScope {
  readonly gate: GateSettings;
  /** Set if `--last-failed` evaluates the gate of an earlier command again, for these scenarios. */
  readonly scenarios?: ReadonlySet<string>;
}

/** Checks the options of the gate before the first run starts. */
export function checkGateOptions(settings: OutputSettings, root: string | undefined): void {
  const { gate, baseline, tolerance } = settings;
  const option = (['baseline', 'tolerance'] as const).find((name) => settings[name] !== undefined);
  if (option !== undefined && !gate) throw new ChaosError('usage', `--${option} requires --gate`);
  if (tolerance !== undefined) parseTolerance(tolerance);
  if (baseline !== undefined && !isInRoot(baseline, root ?? '')) selectRuns(baseline);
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
): readonly { readonly check: BatchCheck; readonly gate: GateSettings }[] {
  const { gate, scenarios } = scope;
  const candidate = scenarios === undefined ? own : withOriginalRuns(own, gate, history);
  const baseline = excludeCandidateRuns(loadBaseline(scope, candidate, root, history), candidate);
  const isFirstBatch = baseline.runs.length + baseline.unreadable.length === 0;
  const result = evaluateGate(baseline, candidate, gate);
  const compared = new Set(baseline.runs.map(getVariantKey));
  const subjects = new Map(
    [...baseline.runs, ...candidate.notRun, ...candidate.runs].map((run) => [formatScenarioName(run), run]),
  );
  return [...subjects].flatMap(([name, { scenario, variant, file = scenario }]) => {
    if (scenarios?.has(scenario) === false) return [];
    // A finding about the history, or about all runs of a scenario, counts for each variant.
    const select = (findings: readonly GateFinding[]): readonly GateFinding[] =>
      isFirstBatch
        ? []
        : findings.filter(
            (each) =>
              each.scenario === name || each.scenario === '' || (each.scenario === scenario && !subjects.has(scenario)),
          );
    const [worse, unknown] = [select(result.worse), select(result.unknown)];
    const reason = [...worse, ...unknown].map(({ what, why }) => `${what}: ${why}`).join('; ');
    const toCheck = (outcome: BatchCheck['outcome'], text: string): { check: BatchCheck; gate: GateSettings }[] => [
      { check: { kind: 'gate', scenario, file, variant, name: 'no regression', outcome, reason: text }, gate },
    ];
    if (reason !== '') return toCheck(worse.length > 0 ? 'fail' : 'inconclusive', reason);
    if (compared.has(getVariantKey({ scenario, variant })))
      return toCheck('pass', 'nothing is worse than the baseline');
    return toCheck('skipped', 'there are no earlier runs to compare with, so these runs become the baseline');
  });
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
  const { runs = [], notRun = [], records = [] } = history?.data ?? {};
  const earlier: RunSet = {
    runs: withoutReplays(runs).filter(isEarlier),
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

/** The runs have finished, so a baseline that cannot be loaded must not prevent their reports. */
function loadSelected(selector: string, candidate: RunSet, isVisible: (invokedAt: string) => boolean): RunSet {
  try {
    return excludeCandidateRuns(selectRuns(selector, isVisible), candidate);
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
