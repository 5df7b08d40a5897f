import type { TimeSpan } from '../../base/collections/time-span.ts';
import type { StartedLab } from '../../lab/drivers/lab.ts';
import type { Topology } from '../../model/topology/topology.ts';
import type { Watch } from '../observe/watch.ts';
import type { FaultVerificationEvent } from '../../model/events/events.ts';
import type { WireDirection } from '../../model/desired-state/desired-effect.ts';

/**
 * The result of a reaction check. `seen` is the number of nodes that received a fault's frames, and `hit` is the number
 * of nodes that reacted.
 */
export type ReactionCounts = Pick<FaultVerificationEvent, 'seen' | 'hit'>;

/**
 * Receives captured frames and kernel state updates from the nodes, to detect how the nodes react to injected frames.
 */
export type ReactionListener = Pick<Watch, 'onFrame' | 'onReport'> & {
  /** Called when the lab is ready, before any fault is active. `now` returns lab time in ns. */
  onReady?(lab: StartedLab, now: () => number): void;
};

/**
 * Returns the single instance of a listener class. All faults of a run share that instance, which starts listening
 * before the lab starts.
 */
export type GetReactionListener = <L extends ReactionListener>(listenerClass: new (topology: Topology) => L) => L;

/**
 * Measures how the nodes reacted. It is called when the fault ends, with the fault's active period in lab time. Returns
 * null if the reaction cannot be observed.
 */
export type MeasureReaction = (activePeriod: TimeSpan) => ReactionCounts | null;

/**
 * Starts checking whether nodes react to a fault's frames on one link direction. It is declared as a method so that its
 * parameters are bivariant, which makes a specific kind assignable to `FaultKind<unknown>`.
 */
export type StartReactionCheck<P> = {
  start(params: P, direction: WireDirection, getListener: GetReactionListener): MeasureReaction;
}['start'];
