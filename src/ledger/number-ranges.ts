/** Formats numbers as ranges, keeping their order: '1-120,122,121' is 1 to 120, then 122, then 121. */
export function formatNumberRanges(numbers: readonly number[]): string {
  const ranges: string[] = [];
  let first: number | undefined;
  let last = 0;
  const closeRange = (): void => {
    if (first !== undefined) ranges.push(first === last ? String(first) : `${first}-${last}`);
  };
  for (const number of numbers) {
    if (first === undefined || number !== last + 1) {
      closeRange();
      first = number;
    }
    last = number;
  }
  closeRange();
  return ranges.join(',');
}

/** Parses the output of `formatNumberRanges`. */
export function parseNumberRanges(ranges: string): number[] {
  if (ranges === '') return [];
  return ranges.split(',').flatMap((range) => {
    const [first = NaN, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, i) => first + i);
  });
}
