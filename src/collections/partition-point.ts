/** By bisection: the index of the first item of which something holds that holds of all later ones; the length where there is none. */
export function partitionPoint<Item>(
  sorted: ArrayLike<Item>,
  predicate: (item: Item) => boolean,
): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (predicate(sorted[middle] as Item)) high = middle;
    else low = middle + 1;
  }
  return low;
}
