import type { TimeSpan } from '../collections/time-span.ts';
import { maxOf, sumBy } from '../collections/lists.ts';
import { evaluate, getSignalPaths } from '../scenario/expression/evaluate.ts';
import { IncrementalEvaluator } from '../scenario/expression/incremental-evaluator.ts';
import type { Expression, SignalValue } from '../scenario/expression/ast.ts';
import { findLastChangeIndex, getSignalValueAt, type SignalHistories, type SignalHistory } from './signal-history.ts';

export type { TimeSpan };

/** A period in which an expression has one value. Null means unknown. */
export interface ValueInterval extends TimeSpan {
  readonly value: SignalValue;
}

/**
 * Returns the values of an expression in [fromNs, toNs) as a step function, with equal neighbors merged. The value is
 * unknown after `endNs`, the end of the observation. Values of zero duration (several changes at one instant) are
 * dropped.
 */
export function getExpressionIntervals(
  expression: Expression,
  histories: SignalHistories,
  span: TimeSpan & { readonly endNs: number },
): readonly ValueInterval[] {
  const observedToNs = Math.min(span.toNs, span.endNs);
  const signalHistories = getSignalPaths(expression).map((path) => histories.get(path));
  const existingHistories = signalHistories.filter((history) => history !== undefined);
  const intervals: ValueInterval[] = [];
  const times = getChangeTimes(existingHistories, span.fromNs, observedToNs);
  const cursor = new HistoryCursor(existingHistories, expression);
  for (const [i, fromNs] of times.entries()) {
    const value = cursor.evaluateAt(fromNs);
    append(intervals, { fromNs, toNs: times[i + 1] ?? observedToNs, value });
  }
  if (span.toNs > observedToNs) {
    append(intervals, {
      fromNs: Math.max(span.fromNs, observedToNs),
      toNs: span.toNs,
      value: null,
    });
  }
  return intervals;
}

/** Returns the values of one signal in a span that was observed to its end. */
export function getSignalIntervals(path: string, histories: SignalHistories, span: TimeSpan): readonly ValueInterval[] {
  const signal: Expression = { type: 'signal', path, offset: 0, length: 0 };
  return getExpressionIntervals(signal, histories, { ...span, endNs: span.toNs });
}

/** Returns the value of an expression at a given time. */
export function evaluateExpressionAt(expression: Expression, histories: SignalHistories, atNs: number): SignalValue {
  return evaluate(expression, (path) => getSignalValueAt(histories.get(path), atNs));
}

/** Returns the coarsest resolution among an expression's signals, which is the timing precision of its changes. */
export function getResolutionNs(expression: Expression, histories: SignalHistories): number {
  const resolutions = getSignalPaths(expression).map((path) => histories.get(path)?.declared?.resolutionNs);
  return Math.max(0, maxOf(resolutions.map((resolutionNs) => resolutionNs ?? 0)));
}

/** Sampling intervals vary slightly. With this tolerance, a margin of one full interval still counts as certain. */
const SAMPLING_JITTER_RATIO = 0.01;

/** Returns whether a margin is so small that the change may have been on either side of the limit. */
export function isWithinResolution(marginNs: number, resolutionNs: number): boolean {
  return Math.abs(marginNs) < resolutionNs * (1 - SAMPLING_JITTER_RATIO);
}

/** Returns the periods whose value satisfies the predicate. Adjacent periods are merged. */
export function spansWhere(
  intervals: readonly ValueInterval[],
  predicate: (value: SignalValue) => boolean,
): readonly TimeSpan[] {
  const spans: TimeSpan[] = [];
  for (const { fromNs, toNs, value } of intervals) {
    if (!predicate(value)) continue;
    const last = spans.at(-1);
    if (last?.toNs === fromNs) spans[spans.length - 1] = { fromNs: last.fromNs, toNs };
    else spans.push({ fromNs, toNs });
  }
  return spans;
}

export function totalNs(spans: readonly TimeSpan[]): number {
  return sumBy(spans, ({ fromNs, toNs }) => toNs - fromNs);
}

export function longestNs(spans: readonly TimeSpan[]): number {
  return spans.reduce((longest, span) => Math.max(longest, span.toNs - span.fromNs), 0);
}

function append(intervals: ValueInterval[], next: ValueInterval): void {
  if (next.toNs <= next.fromNs) return;
  const last = intervals.at(-1);
  if (last?.value === next.value && last.toNs === next.fromNs) {
    intervals[intervals.length - 1] = { ...last, toNs: next.toNs };
  } else intervals.push(next);
}

/** Returns the start of the span, and every time inside it at which one of the signals changes. */
function getChangeTimes(histories: readonly SignalHistory[], fromNs: number, toNs: number): readonly number[] {
  const times = new Set<number>();
  if (toNs > fromNs) times.add(fromNs);
  for (const history of histories) {
    for (let i = findLastChangeIndex(history.fromNs, fromNs) + 1; i < history.fromNs.length; i += 1) {
      const at = history.fromNs[i] ?? Infinity;
      if (at >= toNs) break;
      times.add(at);
    }
  }
  return [...times].sort((a, b) => a - b);
}

/** Advances through all histories together, so that evaluation takes a single pass. */
class HistoryCursor {
  readonly #positions: readonly { readonly history: SignalHistory; index: number; nextNs: number }[];
  readonly #evaluator: IncrementalEvaluator;

  constructor(histories: readonly SignalHistory[], expression: Expression) {
    this.#positions = histories.map((history) => ({ history, index: -1, nextNs: -Infinity }));
    this.#evaluator = new IncrementalEvaluator(expression);
  }

  /** Returns the value of the expression. The time must not go back. */
  evaluateAt(atNs: number): SignalValue {
    for (const position of this.#positions) {
      if (position.nextNs > atNs) continue;
      const { name, fromNs, values } = position.history;
      while ((fromNs[position.index + 1] ?? Infinity) <= atNs) position.index += 1;
      position.nextNs = fromNs[position.index + 1] ?? Infinity;
      this.#evaluator.set(name, values[position.index] ?? null);
    }
    return this.#evaluator.evaluate();
  }
}
