import { formatCount } from '../check/format.ts';
import { groupBy } from '../collections/group-by.ts';
import { unique } from '../collections/lists.ts';
import { compareRuns, groupRunsByScenario, type CompareOptions } from './compare.ts';
import { formatCheckChange } from './comparison-summary.ts';
import { formatScenarioName, type CheckCount, type RunComparison, type RenamedCheck } from './comparison.ts';
import { findCheckObjection, findMeasureObjection, type GateObjection } from './gate-rules.ts';
import { findLastingRegressions } from './lasting-regressions.ts';
import { getVariantKey } from './latest-results.ts';
import { findInconclusiveRuns } from './missing-evidence.ts';
import { getNewestBatchRuns, groupRunsByBatch } from './batches.ts';
import type { NotRun } from './history-data.ts';
import { createCheckRenamer, findRenamedChecks } from './renamed-checks.ts';
import { isConclusive, type RunEntry } from './run-entry.ts';

/**
 * The result of `chaos gate`, which compares the tested runs (the candidate) with a baseline. One regression is enough
 * for 'worse', even if other results are unknown.
 */
export interface GateResult {
  readonly outcome: 'nothing-worse' | 'worse' | 'unknown';
  readonly worse: readonly GateFinding[];
  /** The results for which a regression cannot be ruled out. */
  readonly unknown: readonly GateFinding[];
  /** Checks that fail, but not more often than in the baseline. They do not affect the outcome. */
  readonly stillFailing: readonly GateFinding[];
  /** Checks that fail and are marked with `known`. They do not affect the outcome. */
  readonly expectedFailures: readonly GateFinding[];
  /** The checks that were renamed, and were matched by their old names (`formerly` in the scenario). */
  readonly renamed: readonly RenamedCheck[];
}

/** One item in the gate's result: its subject (`what`) and the reason (`why`). */
export interface GateFinding {
  /** The scenario name with its variant. */
  readonly scenario: string;
  /** The name of a check or a measure, or 'scenario', 'runs', 'baseline' or 'history'. */
  readonly what: string;
  readonly why: string;
}

/** One side of a comparison, including the runs that have no result. */
export interface RunSet {
  /** Sorted with the oldest first. */
  readonly runs: readonly RunEntry[];
  readonly notRun: readonly NotRun[];
  /** The records that may belong to this set but cannot be read, each with its location and the reason. */
  readonly unreadable: readonly string[];
}

type ClassifiedFinding = GateFinding & Pick<GateObjection, 'kind'>;

/** Passes only if there is evidence that every scenario, check and measure of the baseline is no worse in the candidate. */
export function evaluateGate(givenBaseline: RunSet, givenCandidate: RunSet, options: CompareOptions): GateResult {
  const filteredBaseline = excludeCandidateRuns(givenBaseline, givenCandidate);
  // Renames are resolved over all runs, because the rules below also compare single batches.
  const allRuns = [...filteredBaseline.runs, ...givenCandidate.runs];
  const applyCheckRenames = createCheckRenamer(allRuns);
  const baseline = { ...filteredBaseline, runs: filteredBaseline.runs.map(applyCheckRenames) };
  const candidate = { ...givenCandidate, runs: givenCandidate.runs.map(applyCheckRenames) };
  const comparison = compareRuns(baseline.runs, candidate.runs, options);
  const allFindings = [
    ...findObjections(comparison),
    ...findRecentObjections(baseline.runs, candidate.runs, options),
    ...findLastingObjections(baseline.runs, candidate.runs, options),
  ];
  // Each check or measure is listed once, with its most severe finding.
  const objections = [...groupBy(allFindings, getFindingKey).values()].flatMap(
    (group) => group.find(({ kind }) => kind === 'worse') ?? group.slice(0, 1),
  );
  const selectFindings = (isWorse: boolean): GateFinding[] =>
    objections
      .filter(({ kind }) => (kind === 'worse') === isWorse)
      .map(({ scenario, what, why }) => ({ scenario, what, why }));
  const worse = selectFindings(true);
  const unknown = [
    ...findAbsentRuns(baseline, candidate),
    ...findUnmatchedScenarios(comparison, baseline, candidate),
    ...findSelfComparisons(filteredBaseline, givenCandidate),
    ...findIncompleteScenarios(comparison),
    ...selectFindings(false),
  ];
  const reported = new Set(objections.map(getFindingKey));
  const selectAcceptedChecks = (predicate: (after: CheckCount) => boolean): readonly GateFinding[] =>
    selectChecks(comparison, predicate).filter((finding) => !reported.has(getFindingKey(finding)));
  const details = {
    worse,
    unknown,
    stillFailing: selectAcceptedChecks(({ failed }) => failed > 0),
    expectedFailures: selectAcceptedChecks(({ failed, known }) => failed === 0 && known > 0),
    renamed: findRenamedChecks(allRuns),
  };
  if (worse.length > 0) return { outcome: 'worse', ...details };
  return { outcome: unknown.length > 0 ? 'unknown' : 'nothing-worse', ...details };
}

/** Selects checks by their results in the tested runs. */
function selectChecks({ scenarios }: RunComparison, predicate: (after: CheckCount) => boolean): readonly GateFinding[] {
  return scenarios.flatMap((compared) =>
    compared.checks
      .filter(({ after }) => predicate(after))
      .map((check) => ({ scenario: formatScenarioName(compared), what: check.name, why: formatCheckChange(check) })),
  );
}

/**
 * Removes the tested runs from the baseline, along with the other runs of the same scenario and command. Comparing a
 * run with itself proves nothing. Exception: if a scenario has no other baseline runs and all its runs pass, they are
 * kept.
 */
export function excludeCandidateRuns(baseline: RunSet, candidate: RunSet): RunSet {
  const isTested = createMembershipTest(candidate);
  const runs = [...groupBy(baseline.runs, getVariantKey).values()].flatMap((group) => {
    const shared = group.filter(isTested);
    const commands = new Set(shared.map(({ invokedAt }) => invokedAt));
    const others = group.filter(({ invokedAt }) => !commands.has(invokedAt));
    return others.length === 0 && shared.every(({ outcome }) => outcome === 'pass') ? group : others;
  });
  return { ...baseline, runs };
}

function createMembershipTest({ runs }: RunSet): (run: RunEntry) => boolean {
  const identities = new Set(runs.map(getRunKey));
  return (run) => identities.has(getRunKey(run));
}

function getRunKey(run: RunEntry): string {
  return JSON.stringify([run.id, run.startedAt, run.digest]);
}

/**
 * Finds scenarios that have several tested batches, of which the newest is also in the baseline. Comparing these runs
 * with themselves would hide a regression between the batches.
 */
function findSelfComparisons(baseline: RunSet, candidate: RunSet): readonly GateFinding[] {
  const isInBaseline = createMembershipTest(baseline);
  const why =
    'the baseline contains only the tested runs. To compare the last batch with earlier ones, use DIR@last --baseline DIR@earlier';
  return [...groupBy(candidate.runs, getVariantKey).values()]
    .filter((runs) => groupRunsByBatch(runs).length > 1)
    .filter((runs) => getNewestBatchRuns(runs).some(isInBaseline))
    .map((runs) => ({ scenario: formatScenarioName(runs[0]!), what: 'baseline', why }));
}

/** Returns the number of baseline runs that are also tested runs. */
export function countSharedRuns(baseline: RunSet, candidate: RunSet): number {
  return baseline.runs.filter(createMembershipTest(candidate)).length;
}

function getFindingKey({ scenario, what }: GateFinding): string {
  return JSON.stringify([scenario, what]);
}

function findObjections({ scenarios, tolerance }: RunComparison): readonly ClassifiedFinding[] {
  return scenarios.flatMap((compared) =>
    [
      ...compared.checks.map((check) => [check.name, findCheckObjection(check)] as const),
      ...compared.measures.map((measure) => [measure.name, findMeasureObjection(measure, tolerance)] as const),
    ].flatMap(([what, objection]) =>
      objection === undefined ? [] : [{ scenario: formatScenarioName(compared), what, ...objection }],
    ),
  );
}

/**
 * Compares only the newest batch of the baseline with the newest batch of the candidate. This catches two cases that
 * the full comparison misses. A failure that was fixed and has returned would look like an old failure. A new
 * regression would be averaged with older passes.
 */
function findRecentObjections(
  baseline: readonly RunEntry[],
  candidate: readonly RunEntry[],
  options: CompareOptions,
): readonly ClassifiedFinding[] {
  const [before = [], after = []] = [baseline, candidate].map((runs) =>
    [...groupRunsByScenario(runs.filter(isConclusive)).values()].flatMap(getNewestBatchRuns),
  );
  const all = [...baseline, ...candidate].filter(isConclusive);
  if (before.length + after.length === all.length) return [];
  return findObjections(compareRuns(before, after, options))
    .filter(({ kind }) => kind !== 'imprecise')
    .map((finding) => ({ ...finding, why: `compared with the newest batch of the baseline: ${finding.why}` }));
}

function findLastingObjections(
  baseline: readonly RunEntry[],
  candidate: readonly RunEntry[],
  { tolerance }: CompareOptions,
): readonly ClassifiedFinding[] {
  const before = groupRunsByScenario(baseline.filter(isConclusive));
  return [...groupRunsByScenario(candidate.filter(isConclusive))].flatMap(([key, runs]) =>
    findLastingRegressions(before.get(key) ?? [], runs, tolerance, before.size).map((regression) => ({
      scenario: formatScenarioName(runs[0]!),
      ...regression,
    })),
  );
}

/** Returns the runs that were requested but left no result to compare. */
export function findAbsentRuns(baseline: RunSet, candidate: RunSet): readonly GateFinding[] {
  const unreadable = unique([...candidate.unreadable, ...baseline.unreadable]);
  return [
    ...unreadable.map((why) => ({ scenario: '', what: 'history', why })),
    ...[...groupBy(candidate.notRun, formatScenarioName)].map(([scenario, group]) => {
      const problem =
        group.length > 1 ? `${formatCount(group.length, 'run')} could not start` : 'the scenario could not run';
      return { scenario, what: 'scenario', why: `${problem}: ${group[0]?.reason ?? ''}` };
    }),
  ];
}

function findUnmatchedScenarios(
  { scenarios, onlyBefore, onlyAfter }: RunComparison,
  baseline: RunSet,
  candidate: RunSet,
): readonly GateFinding[] {
  const notRunKeys = new Set(candidate.notRun.map(getVariantKey));
  const findings: GateFinding[] = onlyBefore
    .filter((name) => !notRunKeys.has(getVariantKey(name)))
    .map((name) => ({
      scenario: formatScenarioName(name),
      what: 'scenario',
      why: 'the scenario is in the baseline, but did not run',
    }));
  if (scenarios.length + onlyBefore.length === 0) {
    findings.push({
      scenario: '',
      what: 'baseline',
      why: 'the baseline has no runs of these scenarios, other than the tested runs themselves',
    });
  }
  const runs = groupRunsByScenario(candidate.runs);
  for (const name of onlyAfter) {
    const group = runs.get(getVariantKey(name)) ?? [];
    for (const problem of findNewScenarioProblems(group, baseline.notRun)) {
      findings.push({ scenario: formatScenarioName(name), ...problem });
    }
  }
  return findings;
}

/**
 * Returns the problems of a scenario that has no runs in the baseline. It passes only if all its runs pass and the
 * baseline did not try and fail to run it.
 */
function findNewScenarioProblems(
  runs: readonly RunEntry[],
  notRunBefore: readonly NotRun[],
): readonly Omit<GateFinding, 'scenario'>[] {
  const problems = [...findInconclusiveRuns(runs)];
  const failed = runs.filter((run) => isConclusive(run) && run.outcome !== 'pass').length;
  if (failed > 0) {
    const why = `failed in ${failed} of ${formatCount(runs.length, 'run')}, and the baseline has no runs of this scenario`;
    problems.push({ what: 'scenario', why });
  }
  const notRunEntry = notRunBefore.find(({ scenario, file }) =>
    runs.some((run) => run.scenario === scenario || (file !== undefined && run.file === file)),
  );
  if (notRunEntry !== undefined) {
    const isSameVariant = runs.some(({ variant }) => variant.join() === notRunEntry.variant.join());
    const subject = isSameVariant ? 'this scenario' : 'with other parameters, this scenario';
    problems.push({ what: 'baseline', why: `${subject} could not run in the baseline: ${notRunEntry.reason}` });
  }
  return problems;
}

function findIncompleteScenarios({ scenarios }: RunComparison): readonly GateFinding[] {
  const why = 'the same scenario, seed and build gave a different run: this is a bug in chaos';
  return scenarios.flatMap((compared) =>
    [...compared.missing, ...(compared.unrepeatable.length > 0 ? [{ what: 'runs', why }] : [])].map((missing) => ({
      scenario: formatScenarioName(compared),
      ...missing,
    })),
  );
}
