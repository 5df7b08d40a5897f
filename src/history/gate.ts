import { countText } from '../check/words.ts';
import { groupBy } from '../group-by.ts';
import { compareRuns, runsByScenario, type CompareOptions } from './compare.ts';
import { checkChangeText, scenarioText } from './compare-words.ts';
import type { CheckCount, Comparison, RenamedCheck } from './comparison.ts';
import { checkObjection, measureObjection, type Objection } from './gate-rules.ts';
import { lastingRegressions } from './lasting-regressions.ts';
import { variantKey } from './latest-results.ts';
import { inconclusiveRuns } from './missing-evidence.ts';
import { newestNight, runsByNight } from './nights.ts';
import type { NotRun } from './page-data.ts';
import { checkRenamer, renamedChecks } from './renamed-checks.ts';
import { isConclusive, type RunEntry } from './run-entry.ts';

/** One regression is enough for 'worse', even if other results are unknown. */
export interface Gate {
  readonly outcome: 'nothing-worse' | 'worse' | 'unknown';
  readonly worse: readonly Finding[];
  /** the results for which there is no evidence that they are as good as the baseline */
  readonly unknown: readonly Finding[];
  /** Checks that fail, but not more often than in the baseline. They do not affect the outcome. */
  readonly stillFailing: readonly Finding[];
  /** Checks that fail and are marked with `known`. They do not affect the outcome. */
  readonly expectedFailures: readonly Finding[];
  /** Checks that were matched through `formerly`. */
  readonly renamed: readonly RenamedCheck[];
}

export interface Finding {
  /** with its variant */
  readonly scenario: string;
  /** the name of a check or a measure, or 'scenario', 'runs', 'baseline' or 'history' */
  readonly what: string;
  readonly why: string;
}

/** One side of a comparison, including the runs that have no result. */
export interface RunSet {
  /** oldest first */
  readonly runs: readonly RunEntry[];
  readonly notRun: readonly NotRun[];
  /** records that may belong to this set but cannot be read, each with its place and the reason */
  readonly unreadable: readonly string[];
}

type Objected = Finding & Pick<Objection, 'kind'>;

/** Passes only if there is evidence that every scenario, check and measure of the baseline is no worse in the candidate. */
export function gateOf(
  givenBaseline: RunSet,
  givenCandidate: RunSet,
  options: CompareOptions,
): Gate {
  const earlier = withoutCandidate(givenBaseline, givenCandidate);
  // Renames are resolved over all runs, because the rules below also compare single batches.
  const allRuns = [...earlier.runs, ...givenCandidate.runs];
  const renamed = checkRenamer(allRuns);
  const baseline = { ...earlier, runs: earlier.runs.map(renamed) };
  const candidate = { ...givenCandidate, runs: givenCandidate.runs.map(renamed) };
  const comparison = compareRuns(baseline.runs, candidate.runs, options);
  const all = [
    ...objections(comparison),
    ...recentObjections(baseline.runs, candidate.runs, options),
    ...lastingObjections(baseline.runs, candidate.runs, options),
  ];
  // Each check or measure is listed once, with its most severe finding.
  const objected = [...groupBy(all, placeOf).values()].flatMap(
    (own) => own.find(({ kind }) => kind === 'worse') ?? own.slice(0, 1),
  );
  const findings = (isWorse: boolean): Finding[] =>
    objected
      .filter(({ kind }) => (kind === 'worse') === isWorse)
      .map(({ scenario, what, why }) => ({ scenario, what, why }));
  const worse = findings(true);
  const unknown = [
    ...absentRuns(baseline, candidate),
    ...unmatchedScenarios(comparison, baseline, candidate),
    ...comparedWithThemselves(earlier, givenCandidate),
    ...incompleteScenarios(comparison),
    ...findings(false),
  ];
  const reported = new Set(objected.map(placeOf));
  const accepted = (isWanted: (after: CheckCount) => boolean): readonly Finding[] =>
    checksWhere(comparison, isWanted).filter((finding) => !reported.has(placeOf(finding)));
  const details = {
    worse,
    unknown,
    stillFailing: accepted(({ failed }) => failed > 0),
    expectedFailures: accepted(({ failed, known }) => failed === 0 && known > 0),
    renamed: renamedChecks(allRuns),
  };
  if (worse.length > 0) return { outcome: 'worse', ...details };
  return { outcome: unknown.length > 0 ? 'unknown' : 'nothing-worse', ...details };
}

/** Selects checks by their results in the tested runs. */
function checksWhere(
  { scenarios }: Comparison,
  isWanted: (after: CheckCount) => boolean,
): readonly Finding[] {
  return scenarios.flatMap((one) =>
    one.checks
      .filter(({ after }) => isWanted(after))
      .map((check) => ({
        scenario: scenarioText(one),
        what: check.name,
        why: checkChangeText(check),
      })),
  );
}

/** A run is no evidence for itself. Only a scenario whose runs all pass may be its own baseline. */
export function withoutCandidate(baseline: RunSet, candidate: RunSet): RunSet {
  const isTested = isRunOf(candidate);
  const runs = [...groupBy(baseline.runs, variantKey).values()].flatMap((own) => {
    const shared = own.filter(isTested);
    const commands = new Set(shared.map(({ invokedAt }) => invokedAt));
    const others = own.filter(({ invokedAt }) => !commands.has(invokedAt));
    return others.length === 0 && shared.every(({ outcome }) => outcome === 'pass') ? own : others;
  });
  return { ...baseline, runs };
}

function isRunOf({ runs }: RunSet): (run: RunEntry) => boolean {
  const identities = new Set(runs.map(identityOf));
  return (run) => identities.has(identityOf(run));
}

function identityOf(run: RunEntry): string {
  return JSON.stringify([run.id, run.startedAt, run.digest]);
}

/** Several batches that are their own baseline would hide a regression from one of them to the next. */
function comparedWithThemselves(baseline: RunSet, candidate: RunSet): readonly Finding[] {
  const isInBaseline = isRunOf(baseline);
  const why =
    'the baseline contains only the tested runs. To compare the last batch with earlier ones, use DIR@last --baseline DIR@earlier';
  return [...groupBy(candidate.runs, variantKey).values()]
    .filter((runs) => runsByNight(runs).length > 1)
    .filter((runs) => newestNight(runs).some(isInBaseline))
    .map((runs) => ({ scenario: scenarioText(runs[0]!), what: 'baseline', why }));
}

/** The number of baseline runs that are also tested runs. */
export function sharedRunCount(baseline: RunSet, candidate: RunSet): number {
  return baseline.runs.filter(isRunOf(candidate)).length;
}

function placeOf({ scenario, what }: Finding): string {
  return JSON.stringify([scenario, what]);
}

function objections({ scenarios, tolerance }: Comparison): readonly Objected[] {
  return scenarios.flatMap((one) =>
    [
      ...one.checks.map((check) => [check.name, checkObjection(check)] as const),
      ...one.measures.map((it) => [it.name, measureObjection(it, tolerance)] as const),
    ].flatMap(([what, objection]) =>
      objection === undefined ? [] : [{ scenario: scenarioText(one), what, ...objection }],
    ),
  );
}

/**
 * Compares the newest night of each side as well. Otherwise old failures in the baseline would excuse a failure that was
 * fixed and has come back, and old successes in the candidate would dilute a new regression.
 */
function recentObjections(
  baseline: readonly RunEntry[],
  candidate: readonly RunEntry[],
  options: CompareOptions,
): readonly Objected[] {
  const [before = [], after = []] = [baseline, candidate].map((runs) =>
    [...runsByScenario(runs.filter(isConclusive)).values()].flatMap(newestNight),
  );
  const all = [...baseline, ...candidate].filter(isConclusive);
  if (before.length + after.length === all.length) return [];
  return objections(compareRuns(before, after, options))
    .filter(({ kind }) => kind !== 'imprecise')
    .map((one) => ({ ...one, why: `compared with the newest batch of the baseline: ${one.why}` }));
}

function lastingObjections(
  baseline: readonly RunEntry[],
  candidate: readonly RunEntry[],
  { tolerance }: CompareOptions,
): readonly Objected[] {
  const before = runsByScenario(baseline.filter(isConclusive));
  return [...runsByScenario(candidate.filter(isConclusive))].flatMap(([key, runs]) =>
    lastingRegressions(before.get(key) ?? [], runs, tolerance).map((regression) => ({
      ...{ scenario: scenarioText(runs[0]!), kind: 'worse' as const },
      ...regression,
    })),
  );
}

/** The runs that were requested but left no result to compare. */
export function absentRuns(baseline: RunSet, candidate: RunSet): readonly Finding[] {
  const unreadable = new Set([...candidate.unreadable, ...baseline.unreadable]);
  return [
    ...[...unreadable].map((why) => ({ scenario: '', what: 'history', why })),
    ...[...groupBy(candidate.notRun, scenarioText)].map(([scenario, own]) => {
      const count = own.length > 1 ? countText(own.length, 'run') : 'the scenario';
      return {
        scenario,
        what: 'scenario',
        why: `${count} could not ${own.length > 1 ? 'start' : 'run'}: ${own[0]?.reason ?? ''}`,
      };
    }),
  ];
}

function unmatchedScenarios(
  { scenarios, onlyBefore, onlyAfter }: Comparison,
  baseline: RunSet,
  candidate: RunSet,
): readonly Finding[] {
  const explained = new Set(candidate.notRun.map(variantKey));
  const findings: Finding[] = onlyBefore
    .filter((name) => !explained.has(variantKey(name)))
    .map((name) => ({
      scenario: scenarioText(name),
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
  const runs = runsByScenario(candidate.runs);
  for (const name of onlyAfter) {
    const own = runs.get(variantKey(name)) ?? [];
    findings.push(
      ...newScenarioProblems(own, baseline.notRun).map((problem) => ({
        scenario: scenarioText(name),
        ...problem,
      })),
    );
  }
  return findings;
}

/** A scenario that the baseline lacks passes only if it is new and all of its runs pass. */
function newScenarioProblems(
  runs: readonly RunEntry[],
  notRunBefore: readonly NotRun[],
): readonly Omit<Finding, 'scenario'>[] {
  const problems = [...inconclusiveRuns(runs)];
  const failed = runs.filter((run) => isConclusive(run) && run.outcome !== 'pass').length;
  if (failed > 0) {
    const why = `failed in ${String(failed)} of ${countText(runs.length, 'run')}, and the baseline has no runs of this scenario`;
    problems.push({ what: 'scenario', why });
  }
  const refused = notRunBefore.find(({ scenario, file }) =>
    runs.some((run) => run.scenario === scenario || (file !== undefined && run.file === file)),
  );
  if (refused !== undefined) {
    const isSameVariant = runs.some(({ variant }) => variant.join() === refused.variant.join());
    const which = isSameVariant ? 'this scenario' : 'with other parameters, this scenario';
    problems.push({
      what: 'baseline',
      why: `${which} could not run in the baseline: ${refused.reason}`,
    });
  }
  return problems;
}

function incompleteScenarios({ scenarios }: Comparison): readonly Finding[] {
  const why = 'the same scenario, seed and build gave a different run: this is a bug in chaos';
  return scenarios.flatMap((one) =>
    [...one.missing, ...(one.unrepeatable.length > 0 ? [{ what: 'runs', why }] : [])].map(
      (missing) => ({ scenario: scenarioText(one), ...missing }),
    ),
  );
}
