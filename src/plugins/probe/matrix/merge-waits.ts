import type { ProbeWait } from '../../../model/events/wire-events.ts';

/** Joins the waits of all pairs that overlap, so that one fault gives one event. */
export function mergeWaits(waits: readonly ProbeWait[]): readonly ProbeWait[] {
  const merged: { readonly first: ProbeWait; lengthNs: number; readonly pairs: Set<string> }[] = [];
  for (const wait of waits.toSorted((a, b) => a.since - b.since)) {
    const last = merged.at(-1);
    if (last === undefined || last.first.since + last.lengthNs < wait.since) {
      merged.push({ first: wait, lengthNs: wait.lengthNs, pairs: new Set(wait.pairs) });
      continue;
    }
    last.lengthNs = Math.max(last.lengthNs, wait.since + wait.lengthNs - last.first.since);
    for (const pair of wait.pairs) last.pairs.add(pair);
  }
  return merged.map(({ first, lengthNs, pairs }) => ({ ...first, lengthNs, pairs: [...pairs] }));
}
