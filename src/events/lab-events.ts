import type { ProgramExited } from './exit-events.ts';

/** What becomes of a lab by itself: its driver says it, and it is in events.ndjson. */
export type LabEvent =
  | { readonly type: 'node-up'; readonly node: string; readonly level: NodeLevel }
  /** `end`: its first process ended by itself, or by somebody else's hand; absent where we turned it off */
  | { readonly type: 'node-down'; readonly node: string; readonly end?: NodeInitExit }
  | { readonly type: 'service-started'; readonly node: string; readonly service: string }
  | {
      readonly type: 'service-exited';
      readonly node: string;
      readonly service: string;
      readonly code: number | null;
      readonly signal: string | null;
    }
  | ProgramExited
  /** something that the lab asks for and that is not as it asks */
  | {
      readonly type: 'notice';
      readonly node?: string;
      readonly key?: string;
      readonly message: string;
      /** a part of the lab does not work here, and may elsewhere: a run tells nothing of the lab that was meant */
      readonly otherLab?: true;
    };

/** What the first process of a node ended by. */
export interface NodeInitExit {
  /** exit code; null where a signal ended it */
  readonly code: number | null;
  readonly signal: string | null;
  /** the kernel has killed processes of the node, for want of memory */
  readonly outOfMemory: boolean;
}

/** net: a network namespace, no process; files: private directories too; pid: also an init. */
export type NodeLevel = 'net' | 'files' | 'pid';
