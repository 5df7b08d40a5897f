import { groupBy } from '../../collections/group-by.ts';
import { fromCandidates, toSignalValue, type PartialValue } from '../../scenario/expression/partial-value.ts';
import { maxOf, minOf, unique } from '../../collections/lists.ts';
import type { TimeSpan } from '../../collections/time-span.ts';
import type { Expression, SignalValue } from '../../scenario/expression/ast.ts';
import { IncrementalEvaluator } from '../../scenario/expression/incremental-evaluator.ts';
import { getSignalOwner, getSignalResolutionNs, type SignalHistories } from '../log/signal-history.ts';
import { isSameSample, type Sample, type SignalChange } from './assumptions.ts';
import { MAX_UNDATED_SAMPLES, PreviousValues, type PreviousTerm } from './previous-values.ts';

/** A period in which an expression has one set of possible values. */
export interface Segment extends TimeSpan {
  /** The value according to the latest samples. */
  readonly seen: SignalValue;
  /** Every value that fits the samples. Null stands for any value. */
  readonly possible: readonly SignalValue[];
}

/** An expression in which each earlier value has become a signal, and the sources of these signals. */
export interface BoundExpression {
  readonly expression: Expression;
  readonly constants?: ReadonlyMap<string, Record<'seen' | 'possible', PartialValue>>;
  readonly previous?: readonly PreviousTerm[];
}

/** Groups the changes of all signals into samples, in order of time. */
export function toSamples(changes: readonly SignalChange[], histories: SignalHistories): readonly Sample[] {
  const groups: SignalChange[][] = [];
  const lastByOwner = new Map<string, { readonly group: SignalChange[]; readonly paths: Set<string> }>();
  const getResolutionNs = ({ path }: SignalChange): number => getSignalResolutionNs(histories.get(path));
  for (const change of changes.toSorted((a, b) => (a.atNs === b.atNs ? 0 : a.atNs - b.atNs))) {
    const owner = getSignalOwner(change.path);
    const last = lastByOwner.get(owner);
    const first = last?.group[0];
    const resolutionNs = Math.min(getResolutionNs(change), getResolutionNs(first ?? change));
    if (first !== undefined && !last?.paths.has(change.path) && isSameSample(change.atNs - first.atNs, resolutionNs)) {
      last?.group.push(change);
      last?.paths.add(change.path);
    } else {
      groups.push([change]);
      lastByOwner.set(owner, { group: groups.at(-1) ?? [], paths: new Set([change.path]) });
    }
  }
  // A change is never certain before an earlier change of the same signal.
  const certainFromNs = new Map<string, number>();
  return groups.map((group) => {
    const latestNs = maxOf(group.map(({ path, latestNs: ns }) => Math.max(ns, certainFromNs.get(path) ?? ns)));
    for (const { path } of group) certainFromNs.set(path, latestNs);
    const earliestNs = minOf(group.map((change) => change.earliestNs));
    return { changes: group, atNs: maxOf(group.map(({ atNs }) => atNs)), earliestNs, latestNs };
  });
}

/** Evaluates an expression for every state that fits the samples. It is unknown from `endNs` on. */
export function toSegments(
  { expression, constants, previous = [] }: BoundExpression,
  samples: readonly Sample[],
  { fromNs, toNs }: TimeSpan,
  endNs: number,
): readonly Segment[] {
  const observedToNs = Math.max(fromNs, Math.min(toNs, endNs));
  const times = unique([fromNs, ...samples.flatMap(({ earliestNs, atNs, latestNs }) => [earliestNs, atNs, latestNs])])
    .filter((ns) => ns >= fromNs && ns < observedToNs)
    .sort((a, b) => a - b);
  const cursors = (['earliestNs', 'atNs', 'latestNs'] as const).map((key) => createCursor(samples, key));
  const [seen, candidate] = [new IncrementalEvaluator(expression), new IncrementalEvaluator(expression)];
  for (const [path, value] of constants ?? []) {
    seen.set(path, value.seen);
    candidate.set(path, value.possible);
  }
  const [seenPast, past] = [new PreviousValues(previous, seen), new PreviousValues(previous, candidate)];
  const certainValues = new Map<string, PartialValue>();
  const undated = new Set<Sample>();
  const segments = times.map((ns, i): Segment => {
    const [opened = [], shown = [], certain = []] = cursors.map((take) => take(ns));
    seenPast.advance(shown, shown);
    past.advance(opened, certain);
    for (const sample of opened) undated.add(sample);
    for (const { changes } of shown) for (const { path, value, range } of changes) seen.set(path, range ?? value);
    for (const sample of certain) {
      undated.delete(sample);
      for (const { path, value, range } of sample.changes) {
        certainValues.set(path, range ?? value);
        candidate.set(path, range ?? value);
      }
    }
    const value = seen.evaluate();
    const isCertain = undated.size === 0 && constants === undefined;
    const possible = isCertain ? [value] : listPossibleValues(candidate, [...undated], certainValues, past);
    return { fromNs: ns, toNs: times[i + 1] ?? observedToNs, seen: value, possible };
  });
  return toNs > observedToNs ? [...segments, { fromNs: observedToNs, toNs, seen: null, possible: [null] }] : segments;
}

/** Evaluates the expression for each subset of the undated samples that may already have happened. */
function listPossibleValues(
  evaluator: IncrementalEvaluator,
  undated: readonly Sample[],
  certainValues: ReadonlyMap<string, PartialValue>,
  past: PreviousValues,
): readonly SignalValue[] {
  const changes = undated.flatMap((sample) => sample.changes);
  if (undated.length > MAX_UNDATED_SAMPLES) {
    for (const [path, ofPath] of groupBy(changes, (change) => change.path)) {
      evaluator.set(
        path,
        fromCandidates([toSignalValue(certainValues.get(path) ?? null), ...ofPath.map(({ value }) => value)]),
      );
    }
    past.assume(undated, undefined);
    return [evaluator.evaluate()];
  }
  const values = Array.from({ length: 2 ** undated.length }, (_, subset) => {
    for (const { path } of changes) evaluator.set(path, certainValues.get(path) ?? null);
    const happened = undated.filter((_sample, i) => (subset >> i) % 2 === 1);
    for (const { path, value, range } of happened.flatMap((sample) => sample.changes))
      evaluator.set(path, range ?? value);
    past.assume(undated, happened);
    return evaluator.evaluate();
  });
  return unique(values);
}

/** Returns a function that hands out each sample once, as soon as the given time has reached its `key`. */
function createCursor(
  samples: readonly Sample[],
  key: Exclude<keyof Sample, 'changes'>,
): (ns: number) => readonly Sample[] {
  const sorted = samples.toSorted((a, b) => (a[key] === b[key] ? 0 : a[key] - b[key]));
  let next = 0;
  return (ns) => {
    const first = next;
    while ((sorted[next]?.[key] ?? Infinity) <= ns) next += 1;
    return sorted.slice(first, next);
  };
}
