import type { TimeSpan } from '../../../base/collections/time-span.ts';
import type { Expression, Moment, SignalValue } from '../../../model/signal/expression.ts';
import { evaluate } from '../../../input/scenario/expression/evaluate.ts';
import type { PartialValue } from '../../../input/scenario/expression/partial-value.ts';
import { findLastIndexAtOrBefore } from '../../../base/collections/partition-point.ts';
import { resolveBoundary } from '../windows.ts';
import { findValueBeforeStep, toExactChange } from './assumptions.ts';
import { getSampledPaths, splitEarlierTerms, type EarlierTerm } from './earlier-terms.ts';
import type { PreviousTerm } from './previous-values.ts';
import { toPossibleValue, toSamples, toSegments, type BoundExpression, type Segment } from './segments.ts';
import { readChangesAt } from './signal-changes.ts';
import { getSignalTiming, type SignalLog } from './signal-log.ts';

/** Reads the earlier values of an expression, for a window that starts at `fromNs`. */
export function bindEarlierValues(source: Expression, fromNs: number, log: SignalLog): BoundExpression {
  const { expression, terms } = splitEarlierTerms(source);
  if (terms.size === 0) return { expression };
  const constants = new Map<string, Record<'seen' | 'possible', PartialValue>>();
  const previous: PreviousTerm[] = [];
  for (const [path, term] of terms) {
    if (term.at !== undefined) {
      const value = readValueAt(term.of, term.at, log);
      constants.set(path, { seen: value.seen, possible: toPossibleValue(value) });
    } else if (!readsAverage(term.of, log)) previous.push(toPreviousTerm(path, term, fromNs, log));
  }
  return { expression, constants, previous };
}

/** Returns the possible values of `X at MOMENT`. */
export function readValueAt(expression: Expression, at: Moment, log: SignalLog): Omit<Segment, keyof TimeSpan> {
  const unknown = { seen: null, possible: [null] };
  const boundary = resolveBoundary(at, log.times);
  if (!boundary.found || boundary.atNs > log.times.endNs) return unknown;
  const { atNs } = boundary;
  const changes = getSampledPaths(expression).flatMap((path) => {
    const before = findValueBeforeStep(path, atNs, log);
    return before === undefined ? readChangesAt(path, expression, atNs, log) : toExactChange(path, before, atNs);
  });
  const moment = { fromNs: atNs, toNs: atNs + 1 };
  return toSegments({ expression }, toSamples(changes, log.histories), moment, moment.toNs)[0] ?? unknown;
}

/** An average over a period has no previous value, because the periods are arbitrary. */
function readsAverage(expression: Expression, log: SignalLog): boolean {
  return getSampledPaths(expression).some((path) => getSignalTiming(path, log).average !== undefined);
}

function toPreviousTerm(path: string, term: EarlierTerm, fromNs: number, log: SignalLog): PreviousTerm {
  const { of } = term;
  const findLastKnown = (signal: string): SignalValue => {
    const { fromNs: times = [], values = [] } = log.histories.get(signal) ?? {};
    let index = findLastIndexAtOrBefore(times, fromNs);
    while (values[index] === null) index -= 1;
    return values[index] ?? null;
  };
  return {
    path,
    of,
    beforeStep: new Map(getSampledPaths(of).map((signal) => [signal, findValueBeforeStep(signal, fromNs, log)])),
    lastKnown: evaluate(of, findLastKnown),
    skipsAnonymous: term.isMatched,
  };
}
