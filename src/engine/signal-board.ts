import type { SignalSpec } from '../observe/observer.ts';
import type { SignalValue } from '../scenario/expression/ast.ts';
import { formatSignalValue } from '../scenario/format-signal-value.ts';
import type { EventLog } from './event-log.ts';

/** The signals of a run: their last values, a declaration before the first one, an event per change. */
export class SignalBoard {
  readonly #log: EventLog;
  readonly #specs: ReadonlyMap<string, SignalSpec>;
  /** since when each signal has had its value */
  readonly #fromNs = new Map<string, number>();
  readonly #values = new Map<string, SignalValue>();
  readonly #listeners: ((labNs: number) => void)[] = [];
  readonly #settledListeners: ((labNs: number) => void)[] = [];
  /** since when the values are as they are, and whether that has been said */
  #lastNs = -Infinity;
  #isSettled = true;

  constructor(log: EventLog, specs: readonly SignalSpec[]) {
    this.#log = log;
    this.#specs = new Map(specs.map((spec) => [spec.path, spec]));
  }

  /** Declare every signal; all are unknown until they are set. */
  declareAll(atNs: number): void {
    for (const spec of this.#specs.values()) this.#declare(spec, atNs);
  }

  /** Declares those signals of an observer again that claim a finer resolution. The last declaration counts. */
  limitResolution(id: string, resolutionNs: number, atNs: number): void {
    for (const spec of this.#specs.values()) {
      if (!spec.path.startsWith(`${id}.`) || spec.resolutionNs >= resolutionNs) continue;
      this.#declare({ ...spec, resolutionNs }, atNs);
    }
  }

  set(path: string, value: SignalValue, atNs: number, sinceNs?: number): void {
    const fromNs = sinceNs ?? atNs;
    const isUnknownLonger = value === null && fromNs < (this.#fromNs.get(path) ?? -Infinity);
    if (this.#values.get(path) === value && !isUnknownLonger) return;
    if (!this.#specs.has(path)) throw new Error(`signal '${path}' was never declared`);
    // what lasted no time at all (several changes at one instant) was not
    if (atNs > this.#lastNs) this.#notifySettled();
    this.#values.set(path, value);
    this.#fromNs.set(path, fromNs);
    this.#log.add(atNs, {
      type: 'signal',
      signal: path,
      value,
      ...(sinceNs !== undefined && sinceNs !== atNs && { since: sinceNs }),
    });
    for (const listener of this.#listeners) listener(atNs);
    this.#lastNs = Math.max(this.#lastNs, atNs);
    if (!this.#isSettled) return;
    this.#isSettled = false;
    queueMicrotask(() => {
      this.#notifySettled();
    });
  }

  #notifySettled(): void {
    if (this.#isSettled) return;
    this.#isSettled = true;
    for (const listener of this.#settledListeners) listener(this.#lastNs);
  }

  /** null while it is not known */
  get(path: string): SignalValue {
    return this.#values.get(path) ?? null;
  }

  /** a value of this signal as people read it */
  formatValue(path: string, value: SignalValue): string {
    return formatSignalValue(value, this.#specs.get(path)?.valueType);
  }

  onChange(listener: (labNs: number) => void): void {
    this.#listeners.push(listener);
  }

  /** The values have been as they are now since the moment that is given. */
  onSettled(listener: (labNs: number) => void): void {
    this.#settledListeners.push(listener);
  }

  #declare(spec: SignalSpec, atNs: number): void {
    this.#log.add(atNs, {
      type: 'signal-declared',
      signal: spec.path,
      about: spec.about,
      valueType: spec.valueType,
      unit: spec.unit,
      resolutionNs: spec.resolutionNs,
    });
  }
}
