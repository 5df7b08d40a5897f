import type { SignalValue } from '../scenario/expression/ast.ts';
import type { SetSignal } from './observations.ts';

/** A signal that needs the word of several daemons. That one is silent shows late, when others may have moved the signal. */
export class AggregateSignal {
  readonly #path: string;
  readonly #set: SetSignal;
  readonly #steps: { readonly value: SignalValue; readonly fromNs: number }[] = [];

  constructor(path: string, set: SetSignal) {
    this.#path = path;
    this.#set = set;
  }

  /** A step is placed no earlier than the one before it. */
  set(value: SignalValue, atNs: number, sinceNs: number): void {
    const last = this.#steps.at(-1);
    if (last?.value === value) return;
    const fromNs = Math.max(sinceNs, last?.fromNs ?? -Infinity);
    this.#steps.push({ value, fromNs });
    this.#set(this.#path, value, Math.max(atNs, fromNs), fromNs);
  }

  /** Makes it unknown from `sinceNs` on, except where it was false: one daemon is enough to prove that. */
  retract(atNs: number, sinceNs: number): void {
    const activeIndex = Math.max(
      0,
      this.#steps.findLastIndex(({ fromNs }) => fromNs <= sinceNs),
    );
    const firstUncertain = this.#steps
      .slice(activeIndex)
      .findIndex(({ value }) => value !== null && value !== false);
    if (firstUncertain < 0) return;
    const later = this.#steps.splice(activeIndex + firstUncertain + 1);
    this.set(null, atNs, sinceNs);
    for (const { value, fromNs } of later) this.set(value === false ? false : null, atNs, fromNs);
  }
}
