import type { SignalValue } from '../scenario/expression/ast.ts';

/** One event in the chain of events under a failed check. It states a fact, and never a cause. */
export interface ChainEvent {
  readonly atNs: number;
  /** The end time, for an event that has a duration. */
  readonly untilNs?: number;
  /** For example 'fw-b became master for VRID 51'. */
  readonly text: string;
}

/** The time of the events that a signal reports only at the end of the run, such as a stale read. */
export interface SignalOrigin {
  readonly fromNs: number;
  readonly toNs: number;
  /** Later events cannot have contributed. Infinity means that any event up to the end of the run may have. */
  readonly causesUntilNs: number;
  /** A few events that the chain always shows. */
  readonly events: readonly ChainEvent[];
}

/** A change of a signal from one known value to another. */
export interface SignalChange {
  /** The instance keys, padded with ''. For `tree.state["sw3","eth3"]`, they are 'sw3' and 'eth3'. */
  readonly keys: readonly [string, string];
  readonly from: NonNullable<SignalValue>;
  readonly to: NonNullable<SignalValue>;
}

/**
 * The event log around a violation, as seen by the chain rule of one observer or probe. The log finds the events, and
 * the rule describes them.
 */
export interface ChainLog {
  /**
   * Returns the changes of `<id>.<name>` and of all its instances.
   * @param describe returns the text for a change, or undefined to skip it
   */
  changes(
    name: string,
    describe: (change: SignalChange) => string | undefined,
  ): readonly ChainEvent[];
  /**
   * Returns the series of consecutive control frames that entered a link and were dropped.
   * @param name maps a frame summary to the plural name of its series, or to undefined if the frame is not relevant to
   * this observer
   */
  losses(protocol: string, name: (summary: string) => string | undefined): readonly ChainEvent[];
}
