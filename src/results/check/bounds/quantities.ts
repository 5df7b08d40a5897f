import { sumBy } from '../../../base/collections/lists.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { longestNs, overlapsAny, totalNs } from '../time-spans.ts';
import type { DoubtfulSpan, Truth } from './truth.ts';

/** The range of a quantity over all histories that fit the samples. `seen` is its value according to the samples. */
export interface Bounds {
  readonly low: number;
  readonly high: number;
  readonly seen: number;
}

/** Bounds a quantity that never falls when the condition holds for more time. */
function bound({ extent: { must, may }, seen }: Truth, quantity: (spans: readonly TimeSpan[]) => number): Bounds {
  return { low: quantity(must), high: quantity(may), seen: quantity(seen) };
}

export function getTotal(truth: Truth): Bounds {
  return bound(truth, totalNs);
}

export function getLongest(truth: Truth): Bounds {
  return bound(truth, longestNs);
}

/** Returns the time from `fromNs` to the end of the last episode, or 0 if there is none. */
export function getLastEnd(truth: Truth, fromNs: number): Bounds {
  return bound(truth, (spans) => (spans.at(-1)?.toNs ?? fromNs) - fromNs);
}

/** Counts the episodes. A doubtful span can join two episodes, split one, or hide several. */
export function getEpisodes({ must, may, seen, doubts }: Truth): Bounds {
  const [mustStarts, mustEnds] = [new Set(must.map(({ fromNs }) => fromNs)), new Set(must.map(({ toNs }) => toNs))];
  const certainStarts = may.filter(({ fromNs }) => mustStarts.has(fromNs)).length;
  const possibleStarts = sumBy(doubts, (doubt) =>
    countPossibleStarts(doubt, mustEnds.has(doubt.fromNs), mustStarts.has(doubt.toNs)),
  );
  return {
    low: may.filter((span) => overlapsAny(must, span)).length,
    high: Math.max(may.length, certainStarts + possibleStarts),
    seen: seen.length,
  };
}

/**
 * Returns how many episodes can start in a doubtful span, given whether the condition holds before and after it.
 * Each change starts or ends an episode. For example, three changes from false to true can be false, true, false, true,
 * which has two starts. Three changes from true to false have only one.
 */
export function countPossibleStarts({ maxChanges }: DoubtfulSpan, holdsBefore: boolean, holdsAfter: boolean): number {
  // starts + ends <= maxChanges, and starts - ends = surplus.
  const surplus = Number(holdsAfter) - Number(holdsBefore);
  const starts = Math.floor((maxChanges + surplus) / 2);
  // The condition may hold in the span. If it did not hold before, that is a start.
  const minStarts = holdsBefore ? 0 : 1;
  return Math.max(starts, minStarts);
}

/** Joins the truths of periods that are sorted and do not touch. */
export function joinTruths(truths: readonly Truth[]): Truth {
  if (truths.length === 1) return truths[0]!;
  const join = <Item>(select: (truth: Truth) => readonly Item[]): readonly Item[] => truths.flatMap(select);
  return {
    must: join(({ must }) => must),
    may: join(({ may }) => may),
    extent: { must: join(({ extent }) => extent.must), may: join(({ extent }) => extent.may) },
    seen: join(({ seen }) => seen),
    unknown: join(({ unknown }) => unknown),
    doubts: join(({ doubts }) => doubts),
  };
}
