import type { PlannedStep, WindowBoundary } from '../plan.ts';

export interface StepContainer {
  readonly step: PlannedStep;
}

/**
 * For each time at which a fault becomes active, yields the steps that may be active then, in plan order. These are the
 * active steps with fixed times, plus all steps whose start is known only at run time.
 */
export function* iterateActiveSteps<T extends StepContainer>(items: readonly T[]): Generator<readonly T[]> {
  const runtimeTimedItems = items.filter(({ step }) => step.starts !== undefined);
  if (runtimeTimedItems.length > 0) yield runtimeTimedItems;
  const spans = items
    .filter(({ step }) => step.starts === undefined)
    .flatMap((item) =>
      item.step.active.map(({ fromNs, toNs }) => ({ item, fromNs, toNs: item.step.keep ? Infinity : toNs })),
    )
    .filter(({ fromNs, toNs }) => toNs > fromNs)
    .sort((a, b) => a.fromNs - b.fromNs);
  const indexByItem = new Map(items.map((item, index) => [item, index]));
  const indexOfItem = (item: T): number => indexByItem.get(item) ?? 0;
  let activeSpans: typeof spans = [];
  for (const span of spans) {
    activeSpans = [...activeSpans.filter(({ toNs }) => toNs > span.fromNs), span];
    const current = new Set([...activeSpans.map(({ item }) => item), ...runtimeTimedItems]);
    yield [...current].sort((a, b) => indexOfItem(a) - indexOfItem(b));
  }
}

/** Returns the maximal subsets of these steps that may all be active at the same time. */
export function findConcurrentSets<T extends StepContainer>(items: readonly T[]): readonly (readonly T[])[] {
  // The steps with fixed times are all active at this point.
  if (items.every(({ step }) => step.starts === undefined)) return [items];
  const canOverlap = (one: T, other: T): boolean => one !== other && mayOverlap(one.step, other.step);
  const found: T[][] = [];
  // Finds the maximal cliques with the Bron-Kerbosch algorithm with a pivot (CACM 16, 1973).
  const extend = (set: readonly T[], candidates: readonly T[], excluded: readonly T[]): void => {
    const pivot = candidates[0] ?? excluded[0];
    if (pivot === undefined) {
      found.push(items.filter((item) => set.includes(item)));
      return;
    }
    let [rest, triedItems] = [candidates, excluded];
    for (const item of candidates.filter((other) => !canOverlap(pivot, other))) {
      const isNeighbor = (other: T): boolean => canOverlap(item, other);
      extend([...set, item], rest.filter(isNeighbor), triedItems.filter(isNeighbor));
      rest = rest.filter((other) => other !== item);
      triedItems = [...triedItems, item];
    }
  };
  extend([], items, []);
  return found;
}

/**
 * Returns true unless one step is known to start after the other has ended. For two steps with fixed times, the caller
 * has already compared their exact periods.
 */
function mayOverlap(step: PlannedStep, other: PlannedStep): boolean {
  return !follows(other, step) && !follows(step, other);
}

/** Returns whether `step` starts at or after the end of `before`. */
function follows(step: PlannedStep, before: PlannedStep): boolean {
  const from = getStartAnchor(step);
  if (from === undefined || before.keep) return false;
  if (from.of === before.id && from.edge === 'end') return true;
  // This is the step's maximum duration. Other events can only end it earlier.
  const lengthNs = before.endNs - before.startNs;
  if (from.of === before.id) return from.offsetNs >= lengthNs;
  if (from.of === 'ready') return before.starts === undefined && from.offsetNs >= before.endNs;
  // Repetitions of a triggered step count from the start of the first one.
  const other = before.starts?.type === 'edge' ? getStartAnchor(before) : undefined;
  return other?.of === from.of && other.edge === from.edge && from.offsetNs >= other.offsetNs + lengthNs;
}

/** Returns the earliest start of a step. It is the exact start unless the step waits for a condition. */
function getStartAnchor({ starts, startNs }: PlannedStep): WindowBoundary | undefined {
  const boundary = starts?.type === 'when' ? starts.armed : starts;
  return boundary && { of: boundary.of, edge: boundary.edge, offsetNs: boundary.offsetNs + startNs };
}
