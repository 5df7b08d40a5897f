import type {
  StreamSpec,
  WatchedLogs,
  QdiscSupport,
  ScheduledBoundary,
  LinkNamespaceOptions,
  LinkNamespaceReport,
  WireSpec,
} from '../link-namespace.ts';
import type { DesiredEffect } from '../../desired-state/desired-effect.ts';

/** What the room's two halves say to each other: structured clones over one MessagePort. */

/** Given to the worker at its start. */
export interface LinkWorkerData {
  /** CLOCK_MONOTONIC ns that are lab ns 0 */
  readonly originNs: number;
  /** rung after each command; the worker sleeps in epoll and hears nothing else */
  readonly eventFd: number;
  /** one Int32: not 0 means that the process ends, so leave at once */
  readonly stop: SharedArrayBuffer;
  readonly options: LinkNamespaceOptions;
}

/** Main thread to worker. Those with `call` are answered by `returned` or `failed`, once. */
export type LinkWorkerCommand =
  | {
      readonly type: 'watch-node';
      readonly call: number;
      readonly node: string;
      readonly netnsFd: number;
    }
  | { readonly type: 'add-wires'; readonly call: number; readonly wires: readonly WireSpec[] }
  | { readonly type: 'set-node-alive'; readonly node: string; readonly alive: boolean }
  | { readonly type: 'schedule'; readonly edge: ScheduledBoundary }
  | { readonly type: 'replace-edges'; readonly edges: readonly ScheduledBoundary[] }
  | { readonly type: 'warm-up'; readonly wants: readonly DesiredEffect[] }
  | { readonly type: 'start-stream'; readonly stream: StreamSpec }
  | { readonly type: 'watch-traffic'; readonly everyNs: number }
  | { readonly type: 'watch-routes'; readonly call: number }
  | ({ readonly type: 'watch-logs' } & WatchedLogs)
  | { readonly type: 'stop-stream'; readonly id: string }
  | { readonly type: 'watch-netlink'; readonly id: string; readonly fd: number }
  | { readonly type: 'drain-netlink'; readonly call: number; readonly fd: number }
  | { readonly type: 'close-netlink'; readonly fd: number }
  | { readonly type: 'close'; readonly call: number };

export type LinkWorkerCall = Extract<LinkWorkerCommand, { call: number }>;

/** Worker to main thread. */
export type LinkWorkerMessage =
  | { readonly type: 'started'; readonly abilities: QdiscSupport }
  | { readonly type: 'reports'; readonly reports: readonly LinkNamespaceReport[] }
  | { readonly type: 'returned'; readonly call: number }
  | {
      readonly type: 'failed';
      readonly call: number;
      readonly message: string;
      readonly stack: string;
    };
