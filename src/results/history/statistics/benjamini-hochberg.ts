/**
 * Returns the indexes of the significant tests by the Benjamini-Hochberg procedure. It limits the expected fraction of
 * false discoveries to `falseDiscoveryRate`. If there is no real effect, that is also the probability of any discovery.
 */
export function benjaminiHochberg(pValues: readonly number[], falseDiscoveryRate: number): ReadonlySet<number> {
  const order = pValues.map((_, i) => i).sort((a, b) => (pValues[a] ?? 1) - (pValues[b] ?? 1));
  const lastSignificantRank = order.findLastIndex((index, rank) => {
    return (pValues[index] ?? 1) <= (falseDiscoveryRate * (rank + 1)) / pValues.length;
  });
  return new Set(order.slice(0, lastSignificantRank + 1));
}
