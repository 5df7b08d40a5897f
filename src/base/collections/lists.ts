/** Returns the distinct items, in the order of their first occurrence. */
export function unique<Item>(items: Iterable<Item>): Item[] {
  return [...new Set(items)];
}

/** Like `flat`, which is many times slower for long lists. */
export function concat<Item>(lists: readonly (readonly Item[])[]): Item[] {
  const all: Item[] = [];
  for (const list of lists) for (const item of list) all.push(item);
  return all;
}

export function sum(numbers: Iterable<number>): number {
  return sumBy(numbers, (number) => number);
}

export function sumBy<Item>(items: Iterable<Item>, getNumber: (item: Item) => number): number {
  let total = 0;
  for (const item of items) total += getNumber(item);
  return total;
}

/** Compares by UTF-16 code units. Unlike `localeCompare`, it gives the same order on every machine. */
export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/**
 * Returns the smallest number, or Infinity for an empty list. Unlike `Math.min` with spread arguments, it does not
 * overflow the stack for a long list.
 */
export function minOf(numbers: Iterable<number>): number {
  let min = Infinity;
  for (const number of numbers) min = Math.min(min, number);
  return min;
}

/** Returns the largest number, or -Infinity for an empty list. */
export function maxOf(numbers: Iterable<number>): number {
  let max = -Infinity;
  for (const number of numbers) max = Math.max(max, number);
  return max;
}

/** Joins the first `limit` items, and counts the rest: 'a, b and 7 more', or 'a; b; and 7 more'. */
export function joinFirst(items: readonly string[], limit: number, separator: ', ' | '; ' = ', '): string {
  const rest = items.length > limit ? `${separator === ', ' ? ' ' : separator}and ${items.length - limit} more` : '';
  return items.slice(0, limit).join(separator) + rest;
}

/** Returns at most `count` items, spread evenly over the list. They include the last one. */
export function sampleEvenly<Item>(list: readonly Item[], count: number): readonly Item[] {
  return list.filter((_, i) => Math.floor(((i + 1) * count) / list.length) > Math.floor((i * count) / list.length));
}
