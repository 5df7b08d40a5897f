/**
 * Returns the index of the first item that satisfies `predicate`, or the length if there is none. It uses binary
 * search, so all later items must satisfy the predicate too.
 */
export function partitionPoint<Item>(sorted: ArrayLike<Item>, predicate: (item: Item) => boolean): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (predicate(sorted[middle] as Item)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** Returns the index of the last time at or before `time`, or -1 if there is none. */
export function findLastIndexAtOrBefore(sortedTimes: readonly number[], time: number): number {
  return partitionPoint(sortedTimes, (each) => each > time) - 1;
}
