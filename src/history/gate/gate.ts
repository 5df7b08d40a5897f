import { decide, type Finding } from '../../check/decide.ts';
import { formatCount } from '../../check/format.ts';
import type { Verdict } from '../../check/result.ts';
import { groupBy } from '../../collections/group-by.ts';
import { unique } from '../../collections/lists.ts';
import type { BatchCheck } from '../../report/batch/batch-checks.ts';
import { includesVariants, selectLatestChecks, type BatchRecord } from '../batch-records.ts';
import { compareRuns, groupRunsByScenario, type CompareOptions } from '../compare/compare.ts';
import { formatCheckChange } from '../compare/comparison-summary.ts';
import {
  formatScenarioName,
  type CheckCount,
  type ComparedMeasure,
  type RunComparison,
  type RenamedCheck,
} from '../compare/comparison.ts';
import { findCheckObjection, findMeasureObjection, type GateObjection } from './gate-rules.ts';
import { findLastingRegressions } from './lasting-regressions.ts';
import { getVariantKey } from '../latest-results.ts';
import { findInconclusiveRuns } from './missing-evidence.ts';
import { passesWithoutWorseBatches } from './reverted-regressions.ts';
import { getNewestBatchRuns, groupRunsByBatch } from '../batches.ts';
import type { NotRun } from '../history-data.ts';
import { createCheckRenamer, findRenamedChecks } from '../renamed-checks.ts';
import { isConclusive, type RunEntry } from '../run-entry.ts';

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
  readonly records?: readonly BatchRecord[];
  /** The reasons why results may be missing from this set, such as a damaged line of the history file. */
  readonly unreadable: readonly string[];
}

type ClassifiedFinding = GateFinding & Pick<GateObjection, 'kind'> & { readonly isOngoing?: boolean };

/** Passes only if there is evidence that every scenario, check and measure of the baseline is no worse in the candidate. */
export function evaluateGate(givenBaseline: RunSet, givenCandidate: RunSet, options: CompareOptions): GateResult {
  const filteredBaseline = excludeCandidateRuns(givenBaseline, givenCandidate);
  // Renames are resolved over all runs, because the rules below also compare single batches.
  const allRuns = [...filteredBaseline.runs, ...givenCandidate.runs];
  const applyCheckRenames = createCheckRenamer(allRuns);
  const baseline = { ...filteredBaseline, runs: filteredBaseline.runs.map(applyCheckRenames) };
  const candidate = { ...givenCandidate, runs: givenCandidate.runs.map(applyCheckRenames) };
  const comparison = compareRuns(baseline.runs, candidate.runs, options);
  const batchChecks = compareBatchChecks(baseline, candidate);
  const allFindings = [
    ...findObjections(comparison, baseline.runs, candidate.runs),
    ...findRecentObjections(baseline.runs, candidate.runs, options),
    ...findLastCommandObjections(baseline.runs, candidate.runs, options),
    ...findLastingObjections(baseline.runs, candidate.runs, options),
    ...batchChecks.objections,
  ];
  // Each check or measure is listed once, with its most severe finding. An ongoing regression comes next, because the
  // other findings compare with runs that already have it.
  const objections = [...groupBy(allFindings, getFindingKey).values()].flatMap(
    (group) =>
      group.find(({ kind }) => kind === 'worse') ??
      group.find(({ isOngoing }) => isOngoing === true) ??
      group.slice(0, 1),
  );
  const selectFindings = (isWorse: boolean): GateFinding[] =>
    objections
      .filter(({ kind }) => (kind === 'worse') === isWorse)
      .map(({ scenario, what, why }) => ({ scenario, what, why }));
  const worse = selectFindings(true);
  const unknown = [
    ...findAbsentRuns(baseline, candidate),
    ...findSelfComparisons(givenBaseline, givenCandidate),
    ...findUnmatchedScenarios(comparison, baseline, candidate),
    ...findIncompleteScenarios(comparison),
    ...selectFindings(false),
  ];
  const reported = new Set(objections.map(getFindingKey));
  const selectAcceptedChecks = (predicate: (after: CheckCount) => boolean): readonly GateFinding[] =>
    selectChecks(comparison, predicate).filter((finding) => !reported.has(getFindingKey(finding)));
  const details = {
    worse,
    unknown,
    stillFailing: [...selectAcceptedChecks(({ failed }) => failed > 0), ...batchChecks.stillFailing],
    expectedFailures: selectAcceptedChecks(({ failed, known }) => failed === 0 && known > 0),
    renamed: findRenamedChecks(allRuns),
  };
  // Each scenario on either side is a claim. Only a comparison, or the pass of a new scenario, is evidence for it.
  const toFindings = (verdict: Verdict, subjects: readonly { scenario: string }[]): Finding<null>[] =>
    subjects.map(({ scenario }) => ({ claim: scenario, verdict, cause: null }));
  const tested = [...comparison.scenarios, ...comparison.onlyAfter].map((name) => ({
    scenario: formatScenarioName(name),
  }));
  const findings = [
    ...toFindings('pass', tested),
    ...toFindings('fail', worse),
    ...toFindings('inconclusive', unknown),
  ];
  const ids = unique([...comparison.onlyBefore.map(formatScenarioName), ...findings.map(({ claim }) => claim)]);
  const claims = ids.map((id) => ({ id }));
  return { outcome: GATE_OUTCOMES[decide(claims, findings).verdict], ...details };
}

const GATE_OUTCOMES = { pass: 'nothing-worse', fail: 'worse', inconclusive: 'unknown' } as const;

/** Applies the rules for the checks of a run to the `reached` and `compare` checks, which have one result per batch. */
function compareBatchChecks(
  baseline: RunSet,
  { runs, records = [] }: RunSet,
): { readonly objections: readonly ClassifiedFinding[]; readonly stillFailing: readonly GateFinding[] } {
  const [before = [], after = []] = [baseline.records ?? [], records].map((side) =>
    selectLatestChecks(side).filter(({ check }) => check.kind !== 'gate'),
  );
  const earlierChecks = (baseline.records ?? []).flatMap(({ checks }) => checks);
  const objections: ClassifiedFinding[] = [];
  const stillFailing: GateFinding[] = [];
  const object = ({ scenario, name }: Pick<BatchCheck, 'scenario' | 'name'>, why: string, isWorse = false): void =>
    void objections.push({ scenario, what: name, kind: isWorse ? 'worse' : 'suspect', why });
  const isSame = (a: BatchCheck, b: BatchCheck): boolean => a.scenario === b.scenario && a.name === b.name;
  for (const { scenario, distrusted } of records) {
    for (const run of distrusted)
      object({ scenario: formatScenarioName({ ...run, scenario }), name: 'runs' }, run.reason);
  }
  for (const { check } of after) {
    const { scenario, name: what, outcome, reason } = check;
    if (outcome === 'pass') continue;
    const outcomes = earlierChecks.filter((earlier) => isSame(earlier, check)).map((earlier) => earlier.outcome);
    if (outcome !== 'fail') object(check, `inconclusive: ${reason}`);
    else if (outcomes.includes('pass')) object(check, `passed in the baseline, and fails now: ${reason}`, true);
    else if (outcomes.includes('fail')) stillFailing.push({ scenario, what, why: reason });
    else object(check, `failed, and the baseline has no result for it: ${reason}`);
  }
  for (const { check, record } of before) {
    const variants = runs.flatMap((run) => (run.scenario === check.scenario ? [run.variant] : []));
    if (after.some((later) => isSame(later.check, check)) || !includesVariants(variants, record.variants)) continue;
    object(check, 'it was not evaluated, although the baseline has it');
  }
  return { objections, stillFailing };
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
 * run with itself, or with the run that it retries, proves nothing.
 */
export function excludeCandidateRuns(baseline: RunSet, candidate: RunSet): RunSet {
  const isTested = createMembershipTest(candidate);
  const listOriginals = ({ retried = [], gate }: BatchRecord): string[] => [...retried, ...(gate ? [gate.since] : [])];
  const originals = new Set(candidate.records?.flatMap(listOriginals));
  const otherRetries = (baseline.records ?? []).filter((record) =>
    listOriginals(record).some((at) => originals.has(at)),
  );
  const retried = [...originals, ...otherRetries.map(({ invokedAt }) => invokedAt)];
  const testedVariants = new Set(candidate.runs.map(getVariantKey));
  const runs = [...groupBy(baseline.runs, getVariantKey)].flatMap(([key, group]) => {
    if (!testedVariants.has(key)) return group;
    const commands = new Set([...retried, ...group.filter(isTested).map(({ invokedAt }) => invokedAt)]);
    return group.filter(({ invokedAt }) => !commands.has(invokedAt));
  });
  const testedCommands = new Set([...retried, ...candidate.runs.map(({ invokedAt }) => invokedAt)]);
  return {
    ...baseline,
    runs,
    records: (baseline.records ?? []).filter(({ invokedAt }) => !testedCommands.has(invokedAt)),
  };
}

function createMembershipTest({ runs }: RunSet): (run: RunEntry) => boolean {
  const identities = new Set(runs.map(getRunKey));
  return (run) => identities.has(getRunKey(run));
}

function getRunKey(run: RunEntry): string {
  return JSON.stringify([run.id, run.startedAt, run.digest]);
}

/**
 * Finds scenarios that have several tested batches and no other baseline. They would count as new, which would hide a
 * regression between the batches.
 */
function findSelfComparisons(baseline: RunSet, candidate: RunSet): readonly GateFinding[] {
  const isInBaseline = createMembershipTest(baseline);
  const compared = new Set(excludeCandidateRuns(baseline, candidate).runs.map(getVariantKey));
  const why =
    'the baseline contains only the tested runs. To compare the last batch with earlier ones, use DIR@last --baseline DIR@earlier';
  return [...groupBy(candidate.runs, getVariantKey).values()]
    .filter((runs) => !compared.has(getVariantKey(runs[0]!)) && groupRunsByBatch(runs).length > 1)
    .filter((runs) => getNewestBatchRuns(runs).some(isInBaseline))
    .map((runs) => ({ scenario: formatScenarioName(runs[0]!), what: 'baseline', why }));
}

function getFindingKey({ scenario, what }: GateFinding): string {
  return JSON.stringify([scenario, what]);
}

function findObjections(
  { scenarios, tolerance }: RunComparison,
  baseline: readonly RunEntry[],
  candidate: readonly RunEntry[],
): readonly ClassifiedFinding[] {
  const [before, after] = [groupRunsByScenario(baseline), groupRunsByScenario(candidate)];
  return scenarios.flatMap((compared) => {
    const key = getVariantKey(compared);
    const objectToMeasure = (measure: ComparedMeasure): GateObjection | undefined => {
      const objection = findMeasureObjection(measure, tolerance);
      const isRuledOut =
        objection?.kind === 'imprecise' &&
        passesWithoutWorseBatches(measure.name, before.get(key) ?? [], after.get(key) ?? [], tolerance);
      return isRuledOut ? undefined : objection;
    };
    return [
      ...compared.checks.map((check) => [check.name, findCheckObjection(check)] as const),
      ...compared.measures.map((measure) => [measure.name, objectToMeasure(measure)] as const),
    ].flatMap(([what, objection]) =>
      objection === undefined ? [] : [{ scenario: formatScenarioName(compared), what, ...objection }],
    );
  });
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
  return findObjections(compareRuns(before, after, options), before, after)
    .filter(({ kind }) => kind !== 'imprecise')
    .map((finding) => ({ ...finding, why: `compared with the newest batch of the baseline: ${finding.why}` }));
}

/**
 * Without a batch ID, commands form a batch only because they ran at about the same time. Something that chaos does not
 * record may have changed between them, so the earlier ones must not dilute the last one.
 */
function findLastCommandObjections(
  baseline: readonly RunEntry[],
  candidate: readonly RunEntry[],
  options: CompareOptions,
): readonly ClassifiedFinding[] {
  const after = [...groupRunsByScenario(candidate.filter(isConclusive)).values()].flatMap((runs) => {
    const batch = getNewestBatchRuns(runs);
    const last = batch.filter(({ invokedAt }) => invokedAt === batch.at(-1)?.invokedAt);
    return last.length < batch.length && last[0]?.batchId === undefined ? last : [];
  });
  return findObjections(compareRuns(baseline, after, options), baseline, after)
    .filter(({ kind }) => kind !== 'imprecise')
    .map((finding) => ({ ...finding, why: `in the last command of the batch: ${finding.why}` }));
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
