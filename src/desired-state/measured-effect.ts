import type { ExpectedEffect, LossDependence } from './desired-effect.ts';

/** What a fault did, as a share of the frames that it met. Ratios 0..1. */
export interface MeasuredEffect {
  /** null: nothing that can be counted was asked for */
  readonly asked: number | null;
  /** null: no frame met it */
  readonly measured: number | null;
  /** where the true share lies, in 99.9 of 100 such runs (Wilson's score interval); null: no frame met it */
  readonly interval: readonly [low: number, high: number] | null;
}

/** Normal quantile of 99.9 %, two-sided: of a thousand doses that are right, one is called wrong. */
export const Z_99_9 = 3.2905;

/** @param forNs how long the fault was in force: bursts in time are few, however many frames they hit */
export function computeMeasuredEffect(
  expected: ExpectedEffect | undefined,
  counted: { readonly seen: number; readonly hit: number },
  activeNs: number,
): MeasuredEffect {
  const { seen, hit } = counted;
  const ratio = expected === undefined ? null : expectedValue(expected);
  if (expected?.quantity === 'sent') {
    const perSecond = activeNs === 0 ? null : seen / (activeNs / 1e9);
    return { asked: ratio, measured: perSecond, interval: null };
  }
  // their figures come with the report
  const isTiming =
    expected !== undefined && ['delay', 'jitter', 'rate'].includes(expected.quantity);
  if (seen === 0 || isTiming) return { asked: ratio, measured: null, interval: null };
  const dependence =
    expected !== undefined && 'dependence' in expected ? expected.dependence : undefined;
  const n = effectiveSampleSize(seen, dependence, activeNs);
  return { asked: ratio, measured: hit / seen, interval: wilsonInterval(hit / seen, n) };
}

function expectedValue(expected: ExpectedEffect): number | null {
  switch (expected.quantity) {
    case 'cut':
      return 1;
    case 'joined':
    case 'refused':
      return 1;
    case 'sent':
      return expected.perSecond;
    case 'carrier':
      return null;
    case 'delay':
    case 'jitter':
      return expected.ns;
    case 'rate':
      return expected.bitPerSec;
    case 'loss':
    case 'duplicate':
    case 'impair':
      return expected.ratio;
    default:
      return expected satisfies never;
  }
}

/**
 * How many independent frames these are worth: those of one burst fare alike, and the variance of their mean is that of so
 * many (Bayley and Hammersley 1946).
 */
export function effectiveSampleSize(
  seen: number,
  dependence: LossDependence | undefined,
  activeNs: number,
): number {
  if (dependence === undefined) return seen;
  if (dependence.per === 'frame') {
    return Math.max(1, (seen * (1 - dependence.correlation)) / (1 + dependence.correlation));
  }
  if (dependence.correlationNs === 0) return seen;
  return Math.max(1, Math.min(seen, activeNs / (2 * dependence.correlationNs)));
}

/** Wilson 1927: unlike p ± z * error it stays within 0..1, and is right near both ends. */
function wilsonInterval(ratio: number, n: number): readonly [number, number] {
  const center = (ratio + Z_99_9 ** 2 / (2 * n)) / (1 + Z_99_9 ** 2 / n);
  const halfWidth =
    (Z_99_9 / (1 + Z_99_9 ** 2 / n)) *
    Math.sqrt((ratio * (1 - ratio)) / n + Z_99_9 ** 2 / (4 * n ** 2));
  return [Math.max(0, center - halfWidth), Math.min(1, center + halfWidth)];
}
