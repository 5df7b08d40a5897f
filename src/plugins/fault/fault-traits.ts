/** The facts about a fault kind that checks and hunts rely on. */
export interface FaultTraits {
  /**
   * - removal: takes away a link, a node or a program, so traffic can move to another path
   * - exhaustion: denies a resource, so a program may exit on purpose
   * - edit: applies a text from the scenario, such as a command, so each setting matters and none is only a strength
   * - disturbance: any other fault
   */
  readonly impact: 'removal' | 'exhaustion' | 'edit' | 'disturbance';
  /** True if the lab notices the fault only when a timer expires. */
  readonly isSilent: boolean;
  /** True if the verification needs a reaction of the lab, such as a matching frame or a read of the clock. */
  readonly needsReaction: boolean;
}

/**
 * The length of a fault, relative to the lab's timers.
 * - instant: so brief that a daemon can read its start and its end together
 * - short: over before the lab can fail over
 * - long: lasts until the lab has failed over
 * - refresh: starts after one refresh of the slowest state, such as OSPF LSAs, and lasts beyond the next one
 * - expiry: lasts until that state has expired
 */
export type FaultLength = 'instant' | 'short' | 'long' | 'refresh' | 'expiry';

/** How a hunt uses a fault kind. */
export interface HuntUsage {
  /**
   * - single: the hunt derives the targets from the lab
   * - groups: it also hits several nodes at once, as a power failure or a bad deployment does
   * - timeline: it copies the scenario's own faults, because they need settings such as a command or a prefix
   */
  readonly targets: 'single' | 'groups' | 'timeline';
  /**
   * The lengths to try, each with how likely it is to show a bug. A short fault matters if the lab notices it at once,
   * and a silent fault matters if it lasts. Crashes and stalls run the most recovery code.
   */
  readonly lengths: Readonly<Partial<Record<FaultLength, number>>>;
  /** A shorter fault usually has no effect that chaos can verify. */
  readonly minMs: number;
  /** Limits a fault that acts once, or whose frames or periods each take real time. */
  readonly maxMs?: number;
  /** Set if a step takes much CPU time, for example because it starts programs. */
  readonly isCostly?: true;
}
