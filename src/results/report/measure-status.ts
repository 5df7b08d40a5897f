import type { MeasureStatus } from '../check/result.ts';

/**
 * The only rule for which values count in statistics over several runs. A value from a partly observed window would look
 * exact there. 'no-change' means that a fault did not disturb the traffic, which is a convergence time of 0 s.
 */
export function getExactValue<T>({
  value,
  status = 'exact',
}: {
  readonly value: T;
  readonly status?: MeasureStatus | undefined;
}): T | 0 | null {
  if (status === 'no-change') return 0;
  return status === 'exact' ? value : null;
}

/** Returns the unit of `getExactValue` and `getBound`. A report has no unit for a measure without a value. */
export function getExactUnit({ unit, status }: { readonly unit: string; readonly status?: MeasureStatus }): string {
  return status === 'no-change' || status === 'not-converged' ? 's' : unit;
}
