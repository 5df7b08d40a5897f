import type { StartedLab } from '../lab/lab.ts';
import type { UndoScope } from '../undo/journal.ts';
import type { PlannedFault } from './planned-fault.ts';

/** Why nobody took notice of a fault; undefined: somebody did, or that cannot be seen. */
export type EffectCheck = () => string | undefined | Promise<string | undefined>;

/** What a fault that acts in nodes gets from the engine. */
export interface NodeFaultContext {
  readonly fault: PlannedFault;
  readonly lab: StartedLab;
  /** whatever it does to a node is a step of this: journaled, and undone from there */
  readonly undo: UndoScope;
  /**
   * Look, just before the fault is undone, whether anybody took notice of it: the reason why nobody did, or undefined.
   * For what can be done without having an effect; the same words each time.
   */
  readonly heeded: (check: EffectCheck) => void;
  /** What the fault itself has started again ended at once: that is no failure of the fault, but what came of it. */
  readonly notBack: (message: string) => void;
  /** Reports a side effect of the fault in a node. The report shows it as a note. */
  readonly notice?: (node: string, message: string) => void;
  /** the run is over: no more acts, no more waiting */
  readonly signal: AbortSignal;
  /** lab ns, on the clock of the room */
  readonly now: () => number;
}

/**
 * Bring the fault into force. Gives what the nodes show then, as read back from them, for people:
 * 'r1: ospfd (pid 42) ended by SIGKILL'. Rejects when it cannot be done whole; what was done is then undone.
 */
export type InjectNodeFault = (context: NodeFaultContext) => Promise<string>;
