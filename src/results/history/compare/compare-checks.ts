import { memoizeByIdentity } from '../../../base/collections/maps.ts';
import type { CheckCount, ComparedCheck, EarlierRuns } from './comparison.ts';
import { compareMeans } from '../statistics/compare-means.ts';
import { listUsableRuns, type RunEntry } from '../run-entry.ts';

type DecidedCheckOutcome = 'pass' | 'fail' | 'known';

/**
 * The names of implicit checks. They are compared like the checks that a scenario declares. The names are part of the
 * JSON output.
 */
const CLEANUP_CHECK = 'nothing is left behind on the machine';
const UNEXPLAINED_FAILURE_CHECK = 'the run fails only by its checks';

/**
 * Computes the failure rate of every check in the earlier and in the later runs. `testSignificance` evaluates the
 * differences afterward.
 */
export function compareChecks(
  { runs: before, select }: Pick<EarlierRuns, 'runs' | 'select'>,
  after: readonly RunEntry[],
): readonly ComparedCheck[] {
  const getOutcomes = memoizeByIdentity(getDecidedOutcomes);
  const [earlier = [], later = []] = [before, after].map((runs) => listUsableRuns(runs).map(getOutcomes));
  const names = new Set([...after, ...before].flatMap(({ checks }) => checks.map((c) => c.name)));
  for (const outcomes of [...later, ...earlier]) {
    for (const [name, outcome] of outcomes) if (outcome === 'fail') names.add(name);
  }
  return [...names].map((name) => {
    const [earlierOutcomes = [], laterOutcomes = []] = [select('check', name).map(getOutcomes), later].map((runs) =>
      runs.flatMap((outcomes) => outcomes.get(name) ?? []),
    );
    const toFailureIndicators = (all: readonly DecidedCheckOutcome[]): number[] =>
      all.map((outcome) => Number(outcome !== 'pass'));
    const isComparable = earlierOutcomes.length > 0 && laterOutcomes.length > 0;
    return {
      name,
      before: countOutcomes(earlierOutcomes),
      after: countOutcomes(laterOutcomes),
      judged: 'unknown',
      difference: isComparable
        ? compareMeans(toFailureIndicators(earlierOutcomes), toFailureIndicators(laterOutcomes))
        : null,
    };
  });
}

/**
 * Returns the outcome of each check that has a definite result in a conclusive run. If the run did not go as
 * configured, its passed checks are omitted.
 */
export function getDecidedOutcomes(run: RunEntry): ReadonlyMap<string, DecidedCheckOutcome> {
  const isUnexplained = run.outcome === 'fail' && !run.checks.some(({ outcome }) => outcome === 'fail');
  const outcomes = new Map<string, DecidedCheckOutcome>([
    [UNEXPLAINED_FAILURE_CHECK, isUnexplained ? 'fail' : 'pass'],
    [CLEANUP_CHECK, run.outcome === 'not-clean' ? 'fail' : 'pass'],
  ]);
  // Add an implicit "converges" check for each measure. A measure that never converged has no value, so comparing means
  // alone would miss the worst result.
  for (const { name, status, better } of run.measures) {
    if (status === 'partial' || status === 'unknown' || better === 'neither') continue;
    outcomes.set(`measure '${name}' converges`, status === 'not-converged' ? 'fail' : 'pass');
  }
  for (const { name, outcome } of run.checks) {
    if (outcome === 'inconclusive' || (outcome === 'pass' && !run.isAsAsked)) continue;
    outcomes.set(name, outcome);
  }
  return outcomes;
}

function countOutcomes(outcomes: readonly DecidedCheckOutcome[]): CheckCount {
  const count = (expected: DecidedCheckOutcome): number => outcomes.filter((one) => one === expected).length;
  return { held: count('pass'), failed: count('fail'), known: count('known') };
}

export function countCheckRuns({ held, failed, known }: CheckCount): number {
  return held + failed + known;
}
