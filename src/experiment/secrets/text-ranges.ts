import { MASK } from '../../base/text/secret-names.ts';

export type TextRange = readonly [start: number, end: number];

/** Ranges that touch or overlap get one mask. */
export function maskRanges(text: string, ranges: readonly TextRange[]): string {
  let masked = '';
  let offset = 0;
  for (const [start, end] of ranges.toSorted(([a], [b]) => a - b)) {
    if (start > offset || masked === '') masked += text.slice(offset, start) + MASK;
    offset = Math.max(offset, end);
  }
  return masked + text.slice(offset);
}
