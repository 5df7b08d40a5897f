import type { LinkNamespace, LinkNamespaceOptions, LinkNamespaceReport, QdiscSupport } from '../link-namespace.ts';

/**
 * The messages between the main thread and the link namespace worker. They are structured clones on one MessagePort.
 */

/** The worker's startup data. */
export interface LinkWorkerData {
  /** The CLOCK_MONOTONIC time that corresponds to lab time 0. */
  readonly originNs: number;
  /** Signaled after each command, because the worker blocks in epoll and does not see port events. */
  readonly eventFd: number;
  /** One Int32. A non-zero value means that the process is exiting and the worker must stop immediately. */
  readonly stop: SharedArrayBuffer;
  readonly options: LinkNamespaceOptions;
}

/** The methods of `LinkNamespace` that the worker executes. */
type WorkerMethod = Exclude<keyof LinkNamespace, 'started' | 'now' | 'onReport'>;

/** The methods whose caller waits for the worker. */
export type CallMethod = {
  [Name in WorkerMethod]: LinkNamespace[Name] extends (...args: never) => Promise<void> ? Name : never;
}[WorkerMethod];

export type OneWayMethod = Exclude<WorkerMethod, CallMethod>;

/** A command from the main thread. A command with `callId` gets exactly one `returned` or `failed` reply. */
export type LinkWorkerCommand =
  | { readonly method: OneWayMethod; readonly args: readonly unknown[] }
  | { readonly method: CallMethod; readonly args: readonly unknown[]; readonly callId: number };

/** A message from the worker. */
export type LinkWorkerMessage =
  | { readonly type: 'started'; readonly qdiscSupport: QdiscSupport }
  | { readonly type: 'reports'; readonly reports: readonly LinkNamespaceReport[] }
  | { readonly type: 'returned'; readonly callId: number }
  | { readonly type: 'failed'; readonly callId: number; readonly message: string; readonly stack: string };
