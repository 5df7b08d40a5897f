import { formatCount, formatMeasure } from '../../../base/text/format.ts';
import type { Verdict } from '../../../results/check/result.ts';
import type { PlannedDifference } from '../../../experiment/plan/plan.ts';
import type { BaselineDifference } from '../../../results/report/baseline/baseline-comparison.ts';
import { formatDifference, formatInterval } from '../../../results/report/baseline/format-baseline-comparison.ts';
import { DISPLAY_UNITS } from '../../../model/signal/format-signal-value.ts';
import type { Quantity } from '../../../model/signal/quantity.ts';
import type { CompareRelation } from '../../../input/scenario/schema/schema-compare.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import { classifyDifference } from '../../../results/history/statistics/difference.ts';
import { MIN_RUNS_FOR_INTERVAL } from '../../../results/history/statistics/significance.ts';

/** A difference is below the tolerance band, inside it, or above it. */
const REGIONS = ['lower', 'same', 'higher'] as const;
type Region = (typeof REGIONS)[number];

const ALLOWED_REGIONS: Readonly<Record<CompareRelation, readonly Region[]>> = {
  lower: ['lower'],
  higher: ['higher'],
  same: ['same'],
  'not-higher': ['lower', 'same'],
  'not-lower': ['same', 'higher'],
};

/**
 * Evaluates one entry of `compare.expect`. It passes if every plausible difference satisfies it, and fails if none does.
 * The plausible differences are the confidence interval, widened by the resolution of the measure.
 */
export function evaluateDifference(
  expected: PlannedDifference,
  observed: BaselineDifference | undefined,
): { readonly outcome: Verdict; readonly reason: string } {
  if (observed === undefined) return { outcome: 'inconclusive', reason: 'no run has this measure' };
  const { baseline, compared, difference, interval, resolution, unit } = observed;
  const totalRuns = baseline.runs + compared.runs;
  const unusableRuns = totalRuns - baseline.usableRuns - compared.usableRuns;
  if (unusableRuns > 0 || difference === null || baseline.mean === null) {
    const runs = `${unusableRuns} of ${formatCount(totalRuns, 'run')}`;
    return { outcome: 'inconclusive', reason: `no valid result or no exact value in ${runs}` };
  }
  if (interval === null) {
    const runs = formatCount(Math.min(baseline.runs, compared.runs), 'run');
    const reason = `too few runs for a confidence interval: ${runs} per side (at least ${MIN_RUNS_FOR_INTERVAL} required); add seeds`;
    return { outcome: 'inconclusive', reason };
  }
  const tolerance = toMeasureUnit(expected.tolerance, unit, baseline.mean);
  const evaluateWithMargin = (margin: number): Verdict =>
    evaluateInterval(expected.is, interval[0] - margin, interval[1] + margin, tolerance);
  const outcome = evaluateWithMargin(resolution);
  const format = (value: number): string => formatMeasure({ value, unit });
  const toleranceText = expected.tolerance === null ? '' : `, tolerance ${format(tolerance)}`;
  const reason = `the difference is ${formatDifference(difference, unit)} (95 % confidence interval ${formatInterval(observed)}${toleranceText})`;
  if (outcome !== 'inconclusive') return { outcome, reason };
  const cause =
    evaluateWithMargin(0) === 'inconclusive'
      ? 'the interval includes the limit, so add seeds or change the tolerance'
      : `this is closer to the limit than the resolution of the measure (${format(resolution)})`;
  return { outcome, reason: `${reason}; ${cause}` };
}

function evaluateInterval(relation: CompareRelation, low: number, high: number, tolerance: number): Verdict {
  const [from, to] = [low, high].map((end) =>
    REGIONS.findIndex((region) => region === classifyDifference(end, { tolerance, resolution: 0 })),
  );
  const regions = REGIONS.slice(from, to! + 1);
  const allowedCount = regions.filter((region) => ALLOWED_REGIONS[relation].includes(region)).length;
  if (allowedCount === 0) return 'fail';
  return allowedCount === regions.length ? 'pass' : 'inconclusive';
}

/** A percentage is relative to the baseline, unless the measure is itself a percentage. */
function toMeasureUnit(tolerance: Quantity | null, unit: string, baselineMean: number): number {
  if (tolerance === null) return 0;
  const { dimension, value } = tolerance;
  if (dimension === 'ratio' && unit !== '%') return value * Math.abs(baselineMean);
  if (dimension === 'duration' && unit === 's') return value / NS_PER_S;
  if (dimension === 'count') return value;
  return value * (Object.values(DISPLAY_UNITS).find((display) => display?.unit === unit)?.factor ?? 1);
}
