/** The rule that a burst loss must hit a packet with at least one seed. The command and the library both apply it. */
import { joinFirst, unique } from '../../../base/collections/lists.ts';
import { formatCount } from '../../../base/text/format.ts';
import { findMissedEffects } from '../../../results/check/validity/random-effects.ts';
import type { BatchCheck } from '../../../results/report/batch/batch-checks.ts';
import type { Report } from '../../../results/report/report.ts';

export interface SeedEffects extends Pick<Report, 'randomEffects'> {
  readonly variant: readonly string[];
}

const NAME = 'random faults had an effect';

/**
 * Returns undefined if there is nothing to decide, because the burst losses had an effect in every run.
 * @param runs the runs of one scenario
 * @param skipReason set if other seeds are not part of `runs`
 */
export function evaluateRandomEffects(
  runs: readonly SeedEffects[],
  skipReason?: string,
): Pick<BatchCheck, 'name' | 'outcome' | 'reason'> | undefined {
  const missCount = runs.filter(({ randomEffects = [] }) => findMissedEffects(randomEffects).length > 0).length;
  if (missCount === 0) return undefined;
  const count = `a burst loss missed in ${missCount} of ${formatCount(runs.length, 'run')}`;
  if (skipReason !== undefined)
    return { name: NAME, outcome: 'skipped', reason: `${count}; not evaluated, because ${skipReason}` };
  const missed = [...Map.groupBy(runs, ({ variant }) => variant.toSorted().join(', '))].flatMap(([variant, seeds]) =>
    findMissedEffects(seeds.flatMap(({ randomEffects = [] }) => randomEffects)).map(({ text, advice }) => ({
      text: `${text} with ${formatCount(seeds.length, 'seed')}${variant === '' ? '' : ` (${variant})`}`,
      advice,
    })),
  );
  if (missed[0] === undefined)
    return { name: NAME, outcome: 'pass', reason: `${count}, but other seeds had an effect` };
  const problems = joinFirst(unique(missed.map(({ text }) => text)), 3);
  return { name: NAME, outcome: 'inconclusive', reason: `${problems}. ${missed[0].advice}` };
}
