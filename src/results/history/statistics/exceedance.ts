/**
 * Returns the probability that the `exceeding` highest values all come from one given side, if both sides have the same
 * distribution. This is the exceedance test of Rosenbaum (1954). If the values are failures and passes, and only that
 * side has failures, it equals the one-sided Fisher's exact test.
 *
 * For example, 3 of 3 runs fail on one side, and none of 3 on the other: p = 3/6 * 2/5 * 1/4 = 0.05.
 * A p-value that equals its threshold is significant, so compare it with `<=`.
 */
export function computeExceedancePValue(exceeding: number, sideCount: number, otherCount: number): number {
  let pValue = 1;
  for (let i = 0; i < exceeding; i += 1) pValue *= (sideCount - i) / (sideCount + otherCount - i);
  return pValue;
}
