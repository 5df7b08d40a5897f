import type { TimeSpan } from '../../base/collections/time-span.ts';
import type { SignalValue } from '../../model/signal/expression.ts';
import type { RoutingProtocol } from '../../model/events/routing-protocols.ts';

/**
 * One entry in the chain of events, which is the list that a report shows under a failed check. An entry states a fact
 * and never claims a cause.
 */
export interface ChainEvent {
  readonly atNs: number;
  /** Set if the event was only noticed at `atNs`, and may have happened at any time since this one. */
  readonly earliestNs?: number | undefined;
  /** The end time, for an event that has a duration. */
  readonly untilNs?: number;
  /** For example 'fw-b became master for VRID 51'. */
  readonly text: string;
  /** Set if the event affects only these nodes. */
  readonly nodes?: readonly string[];
}

/**
 * The time range in which a problem happened, for a signal that reports the problem only at the end of the run. A stale
 * read is an example.
 */
export interface SignalOrigin extends TimeSpan {
  /**
   * Events after this time cannot have contributed to the problem. Infinity means that any event up to the end of the
   * run may have contributed.
   */
  readonly causesUntilNs: number;
  /** The nodes that are involved. The chain prefers their events to those of other nodes. */
  readonly nodes?: readonly string[];
  /** A few events that the chain always shows. */
  readonly events: readonly ChainEvent[];
}

/** A change of a signal from one known value to another. */
export interface SignalChange {
  /** The instance keys, padded with ''. For `tree.state["sw3","eth3"]`, they are 'sw3' and 'eth3'. */
  readonly keys: readonly [string, string];
  readonly from: NonNullable<SignalValue>;
  readonly to: NonNullable<SignalValue>;
  /** Returns the value that another signal with the same keys had right after this change. */
  readonly getRelated: (name: string) => SignalValue;
}

/**
 * The events around a failed check. Each observer or probe has a chain function that reads this log. The log finds the
 * events, and the chain function provides their text.
 */
export interface ChainLog {
  /**
   * Returns the changes of `<id>.<name>` and of all its instances.
   * @param describe returns the text for a change, or undefined to skip it
   */
  changes(name: string, describe: (change: SignalChange) => string | undefined): readonly ChainEvent[];
  /**
   * Returns the messages of the observed routers about a neighbor that went down or came up, if no `state` signal shows
   * the change. Such a signal shows only the best of several parallel sessions, and only observed neighbors.
   */
  hiddenNeighborChanges(protocol: RoutingProtocol, upState: string): readonly ChainEvent[];
  /**
   * Returns one event for each series of consecutive control frames that a link dropped.
   * @param name maps a frame summary to a plural name for such frames, or to undefined if the frame is not relevant to
   * this observer
   */
  losses(protocol: string, name: (summary: string) => string | undefined): readonly ChainEvent[];
}
