import type { StartedLab } from '../lab/lab.ts';
import type { UndoScope } from '../undo/journal.ts';
import type { PlannedFault } from './planned-fault.ts';

/** Returns the reason why a fault had no effect, or undefined if it had one or the effect cannot be observed. */
export type EffectCheck = () => string | undefined | Promise<string | undefined>;

/** The context that the engine passes to a node fault. */
export interface NodeFaultContext {
  readonly fault: PlannedFault;
  readonly lab: StartedLab;
  /** Every change to a node must be a step of this scope, which journals it and undoes it later. */
  readonly undo: UndoScope;
  /**
   * Registers a check that runs just before the fault is undone. Use it for faults that can be injected without any
   * effect. The check must use the same wording each time.
   */
  readonly verifyEffect: (check: EffectCheck) => void;
  /**
   * Reports that a process restarted by the fault exited immediately. This is an outcome of the fault, not an injection
   * failure.
   */
  readonly reportNotRecovered: (message: string) => void;
  /** Reports a side effect of the fault in a node. The report shows it as a note. */
  readonly notice?: (node: string, message: string) => void;
  /** Aborted when the run ends. The fault must then stop making changes and stop waiting. */
  readonly signal: AbortSignal;
  /** Returns lab time in ns, on the clock of the link namespace. */
  readonly now: () => number;
}

/**
 * Injects a node fault. Returns a description of the state read back from the nodes, such as 'r1: ospfd (pid 42) ended
 * by SIGKILL'. Rejects if the fault cannot be injected completely. The completed steps are then undone.
 */
export type InjectNodeFault = (context: NodeFaultContext) => Promise<string>;
