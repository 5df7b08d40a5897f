import type { AnyAssertionEvent } from './assertion-events.ts';
import type { ProgramExited } from './exit-events.ts';

/** A lifecycle event that the lab's driver reports. It is stored in events.ndjson. */
export type LabEvent =
  | { readonly type: 'node-up'; readonly node: string; readonly level: NodeLevel }
  /** `end` is set if the init process exited or was killed from outside. It is absent if chaos powered off the node. */
  | { readonly type: 'node-down'; readonly node: string; readonly end?: NodeInitExit }
  | { readonly type: 'service-started'; readonly node: string; readonly service: string }
  | {
      readonly type: 'service-exited';
      readonly node: string;
      readonly service: string;
      readonly code: number | null;
      readonly signal: string | null;
      /** Set if the node's restart policy will start the service again. */
      readonly willRestart?: true;
      /** Set for an application container: chaos stopped it, it is a job that has succeeded, or it ended unexpectedly. */
      readonly outcome?: 'stopped' | 'completed' | 'crashed';
      /** Set for an application container that others may need to keep running. */
      readonly isNeeded?: true;
    }
  /** The node's restart policy starts a service again. `count` starts at 1 in each boot, and `delayMs` is the back-off. */
  | {
      readonly type: 'service-restarted';
      readonly node: string;
      readonly service: string;
      readonly count: number;
      readonly delayMs: number;
    }
  /** At the end of a run: a program that a node's `exec` lines or `cmd` have started, and that has run most of the time. */
  | { readonly type: 'program-running'; readonly node: string; readonly program: string }
  | ProgramExited
  | AnyAssertionEvent
  /** A setting of the lab that was not applied as configured. */
  | {
      readonly type: 'notice';
      readonly node?: string;
      readonly key?: string;
      readonly message: string;
      /**
       * True if part of the lab does not work in this environment, although it may work elsewhere. The run then tests a
       * different lab than the one intended.
       */
      readonly otherLab?: true;
      /** True if a source of signals delivered unusable data. The run can then fail, but it cannot pass. */
      readonly inconclusive?: true;
    };

/** How the init process of a node exited. */
export interface NodeInitExit {
  /** The exit code, or null if a signal killed the process. */
  readonly code: number | null;
  readonly signal: string | null;
  /** The kernel's OOM killer has killed processes of the node. */
  readonly outOfMemory: boolean;
}

/**
 * The isolation level of a node. 'net' is only a network namespace, 'files' adds private directories, and 'pid' adds a
 * PID namespace with an init process.
 */
export type NodeLevel = 'net' | 'files' | 'pid';
