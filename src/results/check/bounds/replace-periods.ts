import { toExactChange, type SignalChange } from './assumptions.ts';

/** A period with another value. `end` dates the return to the signal's own value. */
export interface Replacement {
  readonly start: SignalChange;
  readonly end: Omit<SignalChange, 'path' | 'value' | 'range'>;
}

/** Returns the changes of one signal with these periods replaced. Both lists are sorted, and the periods do not overlap. */
export function replacePeriods(
  changes: readonly SignalChange[],
  replacements: readonly Replacement[],
): readonly SignalChange[] {
  const result: SignalChange[] = [];
  let next = 0;
  for (const [i, { start, end }] of replacements.entries()) {
    for (let change = changes[next]; change !== undefined && change.atNs <= end.atNs; change = changes[++next]) {
      if (change.atNs < start.atNs) result.push(change);
    }
    result.push(start);
    const { path, value, range } = changes[next - 1] ?? toExactChange(start.path, null, end.atNs);
    if (replacements[i + 1]?.start.atNs !== end.atNs) result.push({ ...end, path, value, ...(range && { range }) });
  }
  return [...result, ...changes.slice(next)];
}
