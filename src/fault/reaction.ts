import type { StartedLab } from '../lab/lab.ts';
import type { Topology } from '../lab/topology.ts';
import type { Watch } from '../observe/watch.ts';
import type { FaultVerificationEvent } from '../events/events.ts';
import type { WireDirection } from '../desired-state/desired-effect.ts';

/** `seen`: who was spoken to, `hit`: who did as told. */
export type ReactionCounts = Pick<FaultVerificationEvent, 'seen' | 'hit'>;

/** What tells of nodes and wires reaches it, as it does observers. */
export type ReactionListener = Pick<Watch, 'onFrame' | 'onReport'> & {
  /** The lab is ready, and no fault is in force yet. `now`: lab ns */
  onReady?(lab: StartedLab, now: () => number): void;
};

/** The listener of this class: one for all faults of a run, which hears everything from before the lab is raised. */
export type GetReactionListener = <L extends ReactionListener>(
  listenerClass: new (topology: Topology) => L,
) => L;

/** Asked when the fault ends, with when it was in force, lab ns. null: that cannot be seen. */
export type MeasureReaction = (activePeriod: {
  readonly fromNs: number;
  readonly toNs: number;
}) => ReactionCounts | null;

/**
 * Whether those to whom the frames of a fault speak, on one direction of a wire, do as these say. As of a method, so that
 * a kind with parameters of its own is one of all kinds.
 */
export type StartReactionCheck<P> = {
  start(params: P, at: WireDirection, getListener: GetReactionListener): MeasureReaction;
}['start'];
