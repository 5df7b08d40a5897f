import { unique } from '../../base/collections/lists.ts';
import { partitionPoint } from '../../base/collections/partition-point.ts';
import type { DerivedSignalSpec } from '../../plugins/observe/derived-signals.ts';
import type { SignalValue } from '../../model/signal/expression.ts';
import { evaluate, getSignalPaths } from '../../input/scenario/expression/evaluate.ts';
import { IncrementalEvaluator } from '../../input/scenario/expression/incremental-evaluator.ts';

interface ValueChange {
  readonly value: SignalValue;
  readonly fromNs: number;
}

/** The changes of one signal, as a reader of the event log sees them: a backdated value replaces all later values. */
class ValueChanges {
  readonly #changes: ValueChange[] = [];

  set(value: SignalValue, fromNs: number): void {
    while ((this.#changes.at(-1)?.fromNs ?? -Infinity) >= fromNs) this.#changes.pop();
    if ((this.#changes.at(-1)?.value ?? null) !== value) this.#changes.push({ value, fromNs });
  }

  getValueAt(atNs: number): SignalValue {
    return this.#changes[this.#countUntil(atNs) - 1]?.value ?? null;
  }

  getTimesAfter(atNs: number): readonly number[] {
    return this.#changes.slice(this.#countUntil(atNs)).map(({ fromNs }) => fromNs);
  }

  #countUntil(atNs: number): number {
    const isLatest = (this.#changes.at(-1)?.fromNs ?? -Infinity) <= atNs;
    return isLatest ? this.#changes.length : partitionPoint(this.#changes, ({ fromNs }) => fromNs > atNs);
  }
}

interface TrackedSignal extends Pick<DerivedSignalSpec, 'path' | 'definition'> {
  readonly inputs: ReadonlyMap<string, ValueChanges>;
  readonly logged: ValueChanges;
  /** Has the latest value of each input. */
  readonly latest: IncrementalEvaluator;
  /** No input has changed after this time. */
  latestNs: number;
}

/**
 * Computes the values of derived signals for the event log. An input may be backdated or retracted, so the tracker
 * keeps the history of the inputs and corrects the derived signal from the earliest change on.
 */
export class DerivedSignalTracker {
  readonly #inputs = new Map<string, { readonly changes: ValueChanges; readonly readers: TrackedSignal[] }>();
  /** The time from which each signal must be computed again. */
  readonly #outdatedFromNs = new Map<TrackedSignal, number>();

  constructor(specs: readonly DerivedSignalSpec[]) {
    for (const { path, definition } of specs) {
      const inputs = new Map<string, ValueChanges>();
      const signal = {
        path,
        definition,
        inputs,
        logged: new ValueChanges(),
        latest: new IncrementalEvaluator(definition),
        latestNs: -Infinity,
      };
      for (const inputPath of getSignalPaths(definition)) {
        const input = this.#inputs.getOrInsertComputed(inputPath, () => ({ changes: new ValueChanges(), readers: [] }));
        input.readers.push(signal);
        inputs.set(inputPath, input.changes);
      }
    }
  }

  recordInput(path: string, value: SignalValue, fromNs: number): void {
    const input = this.#inputs.get(path);
    if (input === undefined) return;
    input.changes.set(value, fromNs);
    for (const signal of input.readers) {
      signal.latest.set(path, value);
      signal.latestNs = Math.max(signal.latestNs, fromNs);
      this.#outdatedFromNs.set(signal, Math.min(fromNs, this.#outdatedFromNs.get(signal) ?? Infinity));
    }
  }

  /** Returns the changes to log since the last call, in order. */
  takeChanges(): readonly (ValueChange & { readonly path: string })[] {
    const changes = [...this.#outdatedFromNs].flatMap(([signal, fromNs]) =>
      recompute(signal, fromNs).map((change) => ({ ...change, path: signal.path })),
    );
    this.#outdatedFromNs.clear();
    return changes;
  }
}

function recompute(signal: TrackedSignal, outdatedFromNs: number): readonly ValueChange[] {
  const { definition, inputs, logged, latest, latestNs } = signal;
  const laterTimes =
    outdatedFromNs >= latestNs
      ? []
      : [logged, ...inputs.values()].flatMap((changes) => changes.getTimesAfter(outdatedFromNs));
  const corrections: ValueChange[] = [];
  for (const fromNs of [outdatedFromNs, ...unique(laterTimes).sort((a, b) => a - b)]) {
    const value =
      fromNs >= latestNs
        ? latest.evaluate()
        : evaluate(definition, (path) => inputs.get(path)?.getValueAt(fromNs) ?? null);
    if (value === logged.getValueAt(fromNs)) continue;
    logged.set(value, fromNs);
    corrections.push({ value, fromNs });
  }
  return corrections;
}
