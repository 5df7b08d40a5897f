/** The only rule for whether two measured values differ. The gate, comparisons, the dashboard and reviews share it. */

/** 'unresolved' means that the difference exceeds the tolerance, but that the timing of the samples can explain this. */
export type DifferenceClass = 'lower' | 'same' | 'higher' | 'unresolved';

/** Both are in the unit of the values. */
export interface DifferenceMargins {
  /** The largest difference that does not matter. */
  readonly tolerance: number;
  /** The measurement error of the coarser side. */
  readonly resolution: number;
}

/** Covers the rounding errors of means, so that a difference of exactly the tolerance does not count. */
const ROUNDING_FACTOR = 1 + 1e-9;

/** Classifies `later - earlier`. Whether the difference is due to chance is a separate question. */
export function classifyDifference(difference: number, { tolerance, resolution }: DifferenceMargins): DifferenceClass {
  const size = Math.abs(difference) / ROUNDING_FACTOR;
  if (size <= tolerance) return 'same';
  if (!(size > tolerance + resolution)) return 'unresolved';
  return difference > 0 ? 'higher' : 'lower';
}
