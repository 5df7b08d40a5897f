/** Follows `previous(X)` through every order of changes that fits the samples. */
import { appendTo } from '../../../base/collections/maps.ts';
import { isAnonymous } from '../../../input/scenario/expression/anonymous.ts';
import type { Expression, SignalValue } from '../../../model/signal/expression.ts';
import { evaluate } from '../../../input/scenario/expression/evaluate.ts';
import type { IncrementalEvaluator } from '../../../input/scenario/expression/incremental-evaluator.ts';
import { toOneValue, type PartialValue } from '../../../input/scenario/expression/partial-value.ts';
import { remember, type Sample, type ValueMemory } from './assumptions.ts';

/** With more undated changes at one time, their combinations are not tried. Each signal is then a range of values. */
export const MAX_UNDATED_SAMPLES = 5;

export interface PreviousTerm {
  /** The signal that stands for `previous(of)`. */
  readonly path: string;
  readonly of: Expression;
  /** Each signal of `of`. It has a value if the window starts with a step that found that value. */
  readonly beforeStep: ReadonlyMap<string, SignalValue | undefined>;
  /** The last value that was known when the window started. */
  readonly lastKnown: SignalValue;
  /** Set if `none` and `several` are not remembered: a leader that returns after an election is not a new leader. */
  readonly skipsAnonymous: boolean;
}

/** Gives an evaluator the previous values of its expression. */
export class PreviousValues {
  readonly #evaluator: IncrementalEvaluator;
  readonly #trackers: readonly Tracker[];
  readonly #trackersBySignal = new Map<string, Tracker[]>();
  #hasStarted = false;

  constructor(terms: readonly PreviousTerm[], evaluator: IncrementalEvaluator) {
    this.#evaluator = evaluator;
    this.#trackers = terms.map((term) => new Tracker(term));
    for (const tracker of this.#trackers) {
      for (const signal of tracker.term.beforeStep.keys()) appendTo(this.#trackersBySignal, signal, tracker);
    }
  }

  /** Moves to the next time, from which the `opened` samples may have happened and the `certain` ones have. */
  advance(opened: readonly Sample[], certain: readonly Sample[]): void {
    if (this.#trackers.length === 0) return;
    const [openedOf, certainOf] = [this.#assign(opened), this.#assign(certain)];
    for (const tracker of this.#hasStarted ? new Set([...openedOf.keys(), ...certainOf.keys()]) : this.#trackers) {
      tracker[this.#hasStarted ? 'advance' : 'start'](openedOf.get(tracker) ?? [], certainOf.get(tracker) ?? []);
      this.#evaluator.set(tracker.term.path, tracker.get([]));
    }
    this.#hasStarted = true;
  }

  /** Sets the values for the case that `happened` are the undated samples that have happened. Undefined is any case. */
  assume(undated: readonly Sample[], happened: readonly Sample[] | undefined): void {
    if (this.#trackers.length === 0) return;
    for (const tracker of this.#assign(undated).keys()) this.#evaluator.set(tracker.term.path, tracker.get(happened));
  }

  #assign(samples: readonly Sample[]): ReadonlyMap<Tracker, readonly Sample[]> {
    const byTracker = new Map<Tracker, Sample[]>();
    for (const sample of samples) {
      const trackers = new Set(sample.changes.flatMap(({ path }) => this.#trackersBySignal.get(path) ?? []));
      for (const tracker of trackers) appendTo(byTracker, tracker, sample);
    }
    return byTracker;
  }
}

/** The value of X if some of the undated samples have happened, and the ways in which it can have got there. */
interface Case {
  readonly value: SignalValue;
  readonly memories: readonly ValueMemory[];
}

/** The changes of a sample by signal. Many trackers can share one large sample. */
const valuesOfSamples = new WeakMap<Sample, ReadonlyMap<string, PartialValue>>();

function getValues(sample: Sample): ReadonlyMap<string, PartialValue> {
  const values =
    valuesOfSamples.get(sample) ?? new Map(sample.changes.map((each) => [each.path, each.range ?? each.value]));
  valuesOfSamples.set(sample, values);
  return values;
}

class Tracker {
  readonly term: PreviousTerm;
  readonly #certainValues = new Map<string, PartialValue>();
  #undated: readonly Sample[] = [];
  /** Bit i of an index says whether `#undated[i]` has happened. Empty while there are too many undated samples. */
  #cases: readonly Case[] = [];

  constructor(term: PreviousTerm) {
    this.term = term;
  }

  /** A change before the window does not count, so any case can be the one in which the window starts. */
  start(opened: readonly Sample[], certain: readonly Sample[]): void {
    const { of, beforeStep, lastKnown } = this.term;
    this.#undated = opened;
    this.#settle(certain);
    this.#buildCases((index) => {
      const lookUp = this.#createLookup(index);
      const first = evaluate(of, (path) => beforeStep.get(path) ?? lookUp(path));
      // If the window starts in a gap, the change across that gap may or may not belong to it.
      const origins = first === null ? [lastKnown ?? undefined, undefined] : [first];
      return origins.map((last) => ({ last, previous: last ?? null }));
    });
  }

  advance(opened: readonly Sample[], certain: readonly Sample[]): void {
    // Samples that have an exact time happen together.
    const isCertain = new Set(certain);
    const exact = opened.filter((sample) => isCertain.has(sample));
    const joined = exact[0] === undefined ? [] : [{ ...exact[0], changes: exact.flatMap(({ changes }) => changes) }];
    const together = exact.length === 1 ? exact : joined;
    this.#undated = [...this.#undated, ...together, ...opened.filter((sample) => !isCertain.has(sample))];
    const known = this.#cases;
    if (known.length > 0 && opened.length > 0) this.#buildCases((index) => known[index]?.memories ?? []);
    const settled = [...certain, ...together];
    const mask = this.#toIndex(settled);
    this.#cases = this.#cases.filter((_, index) => (index & mask) === mask);
    this.#settle(settled);
    if (this.#cases.length === 0) this.#buildCases(() => [{ last: null, previous: null }]);
  }

  get(happened: readonly Sample[] | undefined): PartialValue {
    const cases = happened === undefined ? this.#cases : (this.#cases[this.#toIndex(happened)] ?? []);
    const values = [cases]
      .flat()
      .flatMap(({ value, memories }) => (value === null ? null : memories.map(({ previous }) => previous)));
    return toOneValue(values);
  }

  #toIndex(samples: readonly Sample[]): number {
    if (this.#cases.length === 0) return 0;
    return this.#undated.reduce((index, sample, i) => (samples.includes(sample) ? index | (1 << i) : index), 0);
  }

  #settle(samples: readonly Sample[]): void {
    for (const values of samples.map(getValues)) {
      const paths = values.size < this.term.beforeStep.size ? values.keys() : this.term.beforeStep.keys();
      for (const path of paths) if (values.has(path)) this.#certainValues.set(path, values.get(path) ?? null);
    }
    const settled = new Set(samples);
    this.#undated = this.#undated.filter((sample) => !settled.has(sample));
  }

  #createLookup(index: number): (path: string) => PartialValue {
    const happened = this.#undated
      .filter((_, i) => (index >> i) % 2 === 1)
      .sort((a, b) => a.atNs - b.atNs)
      .map(getValues);
    return (path) => (happened.findLast((values) => values.has(path)) ?? this.#certainValues).get(path) ?? null;
  }

  /** A case can follow any case that has only some of its samples. `getOrigins` gives the other ways to reach it. */
  #buildCases(getOrigins: (index: number) => readonly ValueMemory[]): void {
    const cases: Case[] = [];
    const count = this.#undated.length > MAX_UNDATED_SAMPLES ? 0 : 2 ** this.#undated.length;
    for (let index = 0; index < count; index++) {
      const value = evaluate(this.term.of, this.#createLookup(index));
      const before = cases.flatMap(({ memories }, other) => ((other & index) === other ? memories : []));
      const kept = this.term.skipsAnonymous && isAnonymous(value) ? null : value;
      const memories = [...getOrigins(index), ...before].map((memory) => remember(memory, kept));
      const distinct = new Map(memories.map((memory) => [JSON.stringify(memory), memory]));
      cases.push({ value, memories: [...distinct.values()] });
    }
    this.#cases = cases;
  }
}
