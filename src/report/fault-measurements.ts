import { formatVerificationValue } from '../check/format-verification.ts';
import { isTimedQuantity } from '../check/verify-measurement.ts';
import type { ReportDose, ReportFault } from './report.ts';

/**
 * Returns the measurements to show for a fault. An uncounted measurement is omitted if the same direction has a counted
 * one.
 */
export function relevantMeasurements({ doses }: ReportFault): readonly ReportDose[] {
  return doses.filter(
    (dose) =>
      dose.judged !== 'not-counted' ||
      isTimedQuantity(dose.quantity) ||
      !doses.some((other) => other.way === dose.way && other.judged !== 'not-counted'),
  );
}

/**
 * Formats a measured effect: '20.01 ms'. A sampled value includes its confidence interval: '20.01 ms (19.95 to 20.07
 * ms)'.
 */
export function formatMeasuredEffect({ quantity, measured, interval }: ReportDose): string {
  const text = formatVerificationValue(quantity, measured);
  if (!isTimedQuantity(quantity) || measured === null || interval === null) return text;
  const [low, high] = interval.map((bound) => formatVerificationValue(quantity, bound));
  return low === high ? text : `${text} (${low ?? ''} to ${high ?? ''})`;
}

/** Returns the number of frames on which the measurement is based. */
export function sampleFrameCount({ quantity, seen, hit }: ReportDose): number {
  return isTimedQuantity(quantity) && hit > 0 ? hit : seen;
}
