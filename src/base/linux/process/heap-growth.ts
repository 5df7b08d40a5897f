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

/** Keeps V8's young generation at its current size. It would grow by 60 MB while a task builds up long-lived data. */
export function freezeYoungGeneration(): void {
  setFlagsFromString('--semi-space-growth-factor=1');
}

/**
 * Stops V8 from allocating objects directly in the old generation. It does so wherever most earlier objects survived a
 * minor collection. The items of long temporary lists then fill the heap until the next major collection.
 */
export function disablePretenuring(): void {
  setFlagsFromString('--no-allocation-site-pretenuring');
}
