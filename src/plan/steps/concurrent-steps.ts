import type { PlannedStep, WindowBoundary } from '../plan.ts';

/** Something about a step of a plan. */
export interface WithStep {
  readonly step: PlannedStep;
}

/**
 * What is in force at once, at each moment at which that grows: the steps whose time is known and that are in force
 * then, and every step that only the run can time. In order of the plan.
 */
export function* iterateActiveSteps<T extends WithStep>(
  items: readonly T[],
): Generator<readonly T[]> {
  const live = items.filter(({ step }) => step.starts !== undefined);
  if (live.length > 0) yield live;
  const spans = items
    .filter(({ step }) => step.starts === undefined)
    .flatMap((item) => item.step.active.map(({ fromNs, toNs }) => ({ each: item, fromNs, toNs })))
    .filter(({ fromNs, toNs }) => toNs > fromNs)
    .sort((a, b) => a.fromNs - b.fromNs);
  const indexByItem = new Map(items.map((item, index) => [item, index]));
  const indexOfItem = (item: T): number => indexByItem.get(item) ?? 0;
  let activeSpans: typeof spans = [];
  for (const span of spans) {
    activeSpans = [...activeSpans.filter(({ toNs }) => toNs > span.fromNs), span];
    const current = new Set([...activeSpans.map(({ each: item }) => item), ...live]);
    yield [...current].sort((a, b) => indexOfItem(a) - indexOfItem(b));
  }
}

/** The largest sets of these steps that may all be in force together. */
export function findConcurrentSets<T extends WithStep>(
  items: readonly T[],
): readonly (readonly T[])[] {
  // whose times are known are in force now, all of them
  if (items.every(({ step }) => step.starts === undefined)) return [items];
  const canOverlap = (one: T, other: T): boolean =>
    one !== other && mayOverlap(one.step, other.step);
  const found: T[][] = [];
  // Bron and Kerbosch, CACM 16 (1973), with a pivot: the maximal cliques of a graph
  const extend = (set: readonly T[], candidates: readonly T[], excluded: readonly T[]): void => {
    const pivot = candidates[0] ?? excluded[0];
    if (pivot === undefined) {
      found.push(items.filter((item) => set.includes(item)));
      return;
    }
    let [rest, tried] = [candidates, excluded];
    for (const item of candidates.filter((other) => !canOverlap(pivot, other))) {
      const isNeighbor = (other: T): boolean => canOverlap(item, other);
      extend([...set, item], rest.filter(isNeighbor), tried.filter(isNeighbor));
      rest = rest.filter((other) => other !== item);
      tried = [...tried, item];
    }
  };
  extend([], items, []);
  return found;
}

/**
 * Of steps that only the run can time it is known when they follow each other, and little more: what might be in force
 * together is to go together. (Of two steps whose times are known the caller knows more.)
 */
function mayOverlap(step: PlannedStep, other: PlannedStep): boolean {
  return !follows(other, step) && !follows(step, other);
}

/** It starts at or after the end of the other. */
function follows(step: PlannedStep, before: PlannedStep): boolean {
  const from = getStartAnchor(step);
  if (from === undefined) return false;
  if (from.of === before.id && from.edge === 'end') return true;
  // a step lasts for so long at most, whatever else may end it
  const lengthNs = before.endNs - before.startNs;
  if (from.of === before.id) return from.offsetNs >= lengthNs;
  if (from.of === 'ready') return before.starts === undefined && from.offsetNs >= before.endNs;
  // repetitions of what is triggered count from the start of the first one
  const other = before.starts?.type === 'edge' ? getStartAnchor(before) : undefined;
  return (
    other?.of === from.of && other.edge === from.edge && from.offsetNs >= other.offsetNs + lengthNs
  );
}

/** It starts no earlier than this, and exactly then where it waits for no condition. */
function getStartAnchor({ starts, startNs }: PlannedStep): WindowBoundary | undefined {
  const boundary = starts?.type === 'when' ? starts.armed : starts;
  return (
    boundary && { of: boundary.of, edge: boundary.edge, offsetNs: boundary.offsetNs + startNs }
  );
}
