/** Returns the distinct items, in the order of their first occurrence. */
export function unique<Item>(items: Iterable<Item>): Item[] {
  return [...new Set(items)];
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
