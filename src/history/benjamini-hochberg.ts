/**
 * Which of many tests found something (Benjamini and Hochberg): where nothing is to be found, all of them together find
 * something with this probability; else no larger share of what they find is mere chance.
 */
export function benjaminiHochberg(
  pValues: readonly number[],
  falseDiscoveryRate: number,
): ReadonlySet<number> {
  const order = pValues.map((_, i) => i).sort((a, b) => (pValues[a] ?? 1) - (pValues[b] ?? 1));
  const last = order.findLastIndex((index, rank) => {
    return (pValues[index] ?? 1) <= (falseDiscoveryRate * (rank + 1)) / pValues.length;
  });
  return new Set(order.slice(0, last + 1));
}
