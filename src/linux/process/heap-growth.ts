import { setFlagsFromString } from 'node:v8';

let currentPercent = Infinity;

/**
 * Makes V8 collect garbage when the heap has grown by this much. By default, it lets the heap grow to four times its live
 * size, which would be most of the memory that a large job uses. A lower limit that was set earlier stays.
 */
export function limitHeapGrowth(percent: number): void {
  if (percent >= currentPercent) return;
  currentPercent = percent;
  setFlagsFromString(`--heap-growing-percent=${percent}`);
}
