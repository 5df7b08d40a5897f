/**
 * The minimum span for choosing the tick step, as a fraction of the largest absolute value. Tiny variations then look
 * flat, and the tick labels are distinct.
 */
const MIN_SPAN_FRACTION = 0.05;

/** Returns evenly spaced round values, in ascending order, that cover the range from `min` to `max`. */
export function computeAxisTicks(min: number, max: number, maxTicks = 4): readonly number[] {
  const span = Math.max(max - min, MIN_SPAN_FRACTION * Math.max(Math.abs(min), Math.abs(max)));
  if (min === max || !Number.isFinite(span)) return [min];
  const power = 10 ** Math.floor(Math.log10(span / (maxTicks - 2)));
  const steps = [1, 2, 5, 10, 20].map((factor) => factor * power);
  const countTicks = (step: number): number => Math.ceil(max / step) - Math.floor(min / step) + 1;
  const step = steps.find((candidate) => countTicks(candidate) <= maxTicks) ?? span;
  return Array.from({ length: countTicks(step) }, (_, i) => (Math.floor(min / step) + i) * step);
}
