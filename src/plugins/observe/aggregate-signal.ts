import type { SignalValue } from '../../model/signal/expression.ts';
import { isSameValue, type ReportedValue } from '../../input/scenario/expression/incomplete-value.ts';
import type { SetSignal } from './observations.ts';

/**
 * A signal that combines the responses of several daemons. It takes time to detect that one daemon is unresponsive, and
 * the other daemons may change the signal in the meantime. Published values can therefore be retracted.
 */
export class AggregateSignal {
  readonly #signalPath: string;
  readonly #set: SetSignal;
  readonly #changes: { readonly value: ReportedValue; readonly fromNs: number }[] = [];
  #lastChangeNs = -Infinity;

  constructor(path: string, set: SetSignal) {
    this.#signalPath = path;
    this.#set = set;
  }

  /** Sets the value. A change is never dated earlier than the previous one, even if that was retracted. */
  set(value: ReportedValue, atNs: number, sinceNs: number): void {
    this.#write(value, atNs, Math.max(sinceNs, this.#lastChangeNs));
    this.#lastChangeNs = Math.max(this.#lastChangeNs, this.#changes.at(-1)!.fromNs);
  }

  #write(value: ReportedValue, atNs: number, sinceNs: number): void {
    const last = this.#changes.at(-1);
    if (isSameValue(last?.value, value)) return;
    const fromNs = Math.max(sinceNs, last?.fromNs ?? -Infinity);
    this.#changes.push({ value, fromNs });
    this.#set(this.#signalPath, value, Math.max(atNs, fromNs), fromNs);
  }

  /**
   * Makes the signal unknown from `sinceNs` on. Periods with the value false are kept, because the response of a single
   * daemon is enough to prove false.
   */
  retract(atNs: number, sinceNs: number): void {
    const activeIndex = Math.max(
      0,
      this.#changes.findLastIndex(({ fromNs }) => fromNs <= sinceNs),
    );
    const firstUncertain = this.#changes.slice(activeIndex).findIndex(({ value }) => value !== null && value !== false);
    if (firstUncertain < 0) return;
    const later = this.#changes.splice(activeIndex + firstUncertain + 1);
    this.#write(null, atNs, sinceNs);
    for (const { value, fromNs } of later) this.#write(value === false ? false : null, atNs, fromNs);
  }
}

/** Reduces a list of names to one signal value: the only name, 'none' or 'several'. */
export function summarizeNames(names: readonly string[]): string {
  return new Set(names).size > 1 ? 'several' : (names[0] ?? 'none');
}

/** Returns the value that all entries share, or null if they differ or the list is empty. */
export function getCommonValue<T extends SignalValue>(values: readonly T[]): T | null {
  return values.every((value) => value === values[0]) ? (values[0] ?? null) : null;
}
