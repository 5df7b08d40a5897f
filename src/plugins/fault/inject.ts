import type { StartedLab } from '../../lab/drivers/lab.ts';
import type { UndoScope } from '../../lab/undo/journal.ts';
import type { PlannedFault } from './planned-fault.ts';

/**
 * The reason why a fault had no effect. `idle` means that the fault worked, but met nothing to act on, which a step can
 * allow with `may-be-idle`. `partial` means that the target escaped from the fault, which counts even if it happened in
 * only one repetition. A plain text means that the fault did not work, or may not have.
 */
export type MissingEffect = string | { readonly idle: string } | { readonly partial: string };

/**
 * Returns undefined if the fault had an effect, or if the effect cannot be observed.
 * @param activeNs the time from the scheduled start of the fault to its scheduled end
 */
export type EffectCheck = (activeNs: number) => MissingEffect | undefined | Promise<MissingEffect | undefined>;

/** The context that the engine passes to a node fault. */
export interface NodeFaultContext {
  readonly fault: PlannedFault;
  /** All target nodes. The engine injects a fault into each node separately, so `fault` names only one. */
  readonly allNodes?: readonly string[];
  readonly lab: StartedLab;
  /**
   * The undo scope. Make every change to a node through `undo.step`, which records the change in the undo journal and
   * reverts it when the fault ends.
   */
  readonly undo: UndoScope;
  /**
   * Registers a check that runs just before the fault is undone. Use it if the injection can succeed without having any
   * effect. For the same problem, the check must always return the same message.
   */
  readonly verifyEffect: (check: EffectCheck) => void;
  /**
   * Reports that a process restarted by the fault exited immediately. This is an outcome of the fault, not an injection
   * failure.
   */
  readonly reportNotRecovered: (message: string) => void;
  /** Logs a notice about the node, which the reports show as a note. */
  readonly reportNotice: (key: string, message: string) => void;
  /** Reports that processes of the node are paused until the fault is undone. */
  readonly reportPause: () => void;
  /** Lets every probe send an extra request. Call it when a program that the fault stops has just gone down. */
  readonly sampleOutage: () => SampledOutage;
  /** Aborted when the run ends. The fault must then stop making changes and stop waiting. */
  readonly signal: AbortSignal;
  /** Returns the current lab time in nanoseconds, on the same clock as the link events. */
  readonly now: () => number;
}

/**
 * Injects a node fault. Resolves to a description of the observed result, such as 'r1: ospfd (pid 42) ended by
 * SIGKILL'. Rejects if the fault cannot be injected completely. The completed undo steps are then reverted.
 */
export type InjectNodeFault = (context: NodeFaultContext) => Promise<string>;

/** The outage of a program, at whose start the probes have sent an extra request. */
export interface SampledOutage {
  /** Resolves when these requests have had the time to reach the program. */
  waitForRequests(): Promise<void>;
  /** Reports that the program is back. */
  end(): void;
}
