import type { CheckCount, ComparedCheck } from './comparison.ts';
import { compareMeans } from './compare-means.ts';
import { isConclusive, type RunEntry } from './run-entry.ts';

type CheckOutcome = 'pass' | 'fail' | 'known';

/** Results that are compared like checks although the scenario does not declare them. The names are part of the JSON output. */
const CLEAN = 'nothing is left behind on the machine';
const PASSES = 'the run fails only by its checks';

/** The failure rate of every check before and after, not yet tested for significance. */
export function comparedChecks(
  before: readonly RunEntry[],
  after: readonly RunEntry[],
): readonly ComparedCheck[] {
  const [old = [], young = []] = [before, after].map((runs) =>
    runs.filter(isConclusive).map(outcomesOf),
  );
  const names = new Set([...after, ...before].flatMap(({ checks }) => checks.map((c) => c.name)));
  for (const outcomes of [...young, ...old]) {
    for (const [name, outcome] of outcomes) if (outcome === 'fail') names.add(name);
  }
  return [...names].map((name) => {
    const [from = [], to = []] = [old, young].map((runs) =>
      runs.flatMap((outcomes) => outcomes.get(name) ?? []),
    );
    const failures = (all: readonly CheckOutcome[]): number[] =>
      all.map((outcome) => Number(outcome !== 'pass'));
    const isComparable = from.length > 0 && to.length > 0;
    return {
      ...{ name, before: countOf(from), after: countOf(to), judged: 'unknown' },
      difference: isComparable ? compareMeans(failures(from), failures(to)) : null,
    };
  });
}

/** The checks that a conclusive run decides. A run that ended early decides only those that failed. */
export function outcomesOf(run: RunEntry): ReadonlyMap<string, CheckOutcome> {
  const isUnexplained =
    run.outcome === 'fail' && !run.checks.some(({ outcome }) => outcome === 'fail');
  const outcomes = new Map<string, CheckOutcome>([
    [PASSES, isUnexplained ? 'fail' : 'pass'],
    [CLEAN, run.outcome === 'not-clean' ? 'fail' : 'pass'],
  ]);
  // A run that never converged has no value to average, and it is the worst run of all.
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

function countOf(outcomes: readonly CheckOutcome[]): CheckCount {
  const count = (wanted: CheckOutcome): number => outcomes.filter((one) => one === wanted).length;
  return { held: count('pass'), failed: count('fail'), known: count('known') };
}

export function totalOf({ held, failed, known }: CheckCount): number {
  return held + failed + known;
}
