/** Removes the error that adding decimal fractions leaves, so that 0.1 + 0.2 equals 0.3. Integers stay exact. */
export function roundSum(sum: number): number {
  return Number.isInteger(sum) ? sum : Number(sum.toPrecision(15));
}

export function roundToThousandths(value: number): number {
  return Math.round(value * 1000) / 1000;
}
