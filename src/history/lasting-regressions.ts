import { mean } from 'simple-statistics';
import { rangeText } from './compare-words.ts';
import { outcomesOf } from './compared-checks.ts';
import {
  comparableValue,
  isOrdered,
  measuresByName,
  samplesOf,
  toleratedOf,
} from './compared-measures.ts';
import type { MissingEvidence } from './comparison.ts';
import { withoutRedefined } from './missing-evidence.ts';
import { newestNight, runsByNight } from './nights.ts';
import type { RunEntry } from './run-entry.ts';
import { isDeterministicChange } from './significance.ts';

type Runs = readonly RunEntry[];

/**
 * Compares the newest runs of a scenario with each night of its baseline. A regression that stays becomes part of the
 * baseline, and after some nights it no longer differs from the mean. Only unmistakable changes count here, because a
 * significance test for each night would raise false alarms.
 * @param baseline conclusive runs, like `candidate`
 */
export function lastingRegressions(
  baseline: Runs,
  candidate: Runs,
  tolerance: number,
): readonly MissingEvidence[] {
  const now = newestNight(candidate);
  return runsByNight(withoutRedefined(baseline, now))
    .toReversed()
    .flatMap((night) => {
      const since = `compared with the batch of ${night[0]?.invokedAt.slice(0, 16) ?? ''}`;
      return [...brokenChecks(night, now), ...worseMeasures(night, now, tolerance)].map(
        ({ what, why }) => ({ what, why: `${since}: ${why}` }),
      );
    });
}

function brokenChecks(before: Runs, after: Runs): readonly MissingEvidence[] {
  const [old, young] = [before.map(outcomesOf), after.map(outcomesOf)];
  return [...(young[0]?.keys() ?? [])]
    .filter((name) => young.every((outcomes) => outcomes.get(name) === 'fail'))
    .filter((name) => old.every((outcomes) => outcomes.get(name) === 'pass'))
    .map((what) => ({ what, why: 'passed in every run then, and fails in every run now' }));
}

function worseMeasures(before: Runs, after: Runs, tolerance: number): readonly MissingEvidence[] {
  const old = measuresByName(before);
  return [...measuresByName(after)].flatMap(([what, measures]) => {
    const { better, unit = '' } = measures.at(-1) ?? {};
    const [from = [], to = []] = [old.get(what) ?? [], measures].map((side) =>
      side.flatMap((measure) => comparableValue(measure) ?? []),
    );
    const sides = { before: from, after: to };
    if ((better !== 'lower' && better !== 'higher') || !isOrdered(sides)) return [];
    const [was, is] = samplesOf(sides);
    if (!isDeterministicChange(was, is)) return [];
    const harm = (mean(is) - mean(was)) * (better === 'lower' ? 1 : -1);
    return harm > toleratedOf(sides, tolerance)
      ? [{ what, why: rangeText({ ...sides, unit }) }]
      : [];
  });
}
