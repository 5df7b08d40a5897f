import { once } from 'node:events';
import { MessageChannel, type MessagePort, type Worker } from 'node:worker_threads';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { openEventFd, signalEventFd } from '../../../base/linux/syscall/epoll.ts';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { startWorker } from '../../../base/linux/process/start-worker.ts';
import type {
  StreamSpec,
  LinkNamespace,
  QdiscSupport,
  ScheduledBoundary,
  LinkNamespaceOptions,
  LinkNamespaceReport,
  WatchedLogs,
  WireSpec,
} from '../link-namespace.ts';
import type { LinkWorkerCall, LinkWorkerCommand, LinkWorkerMessage, LinkWorkerData } from './protocol.ts';
import type { DesiredEffect } from '../../../model/desired-state/desired-effect.ts';

/**
 * Starts the worker in the calling thread's network namespace, which a new thread inherits. Call it before the first
 * node starts. Commands are queued until the worker is ready, so nodes can start in the meantime.
 * @param origin the CLOCK_MONOTONIC time (`process.hrtime.bigint()`) that corresponds to lab time 0
 */
export function startLinkNamespace(origin: bigint, options: LinkNamespaceOptions): LinkNamespace {
  return new LinkNamespaceClient(Number(origin), options);
}

let preloadedWorker: Worker | undefined;

/**
 * Loads the worker for the next `startLinkNamespace`, so that a checkpoint can include it. Call both functions in the
 * same network namespace.
 */
export async function preloadLinkWorker(): Promise<void> {
  preloadedWorker = createWorker();
  await once(preloadedWorker, 'message');
}

function createWorker(): Worker {
  return startWorker('./worker', import.meta.url, {});
}

type WithoutCallId<C> = C extends LinkWorkerCall ? Omit<C, 'callId'> : never;

/** Implements `LinkNamespace` on the main thread by sending commands to the worker thread. */
class LinkNamespaceClient implements LinkNamespace {
  readonly #start = Promise.withResolvers<QdiscSupport>();
  readonly started: Promise<QdiscSupport> = this.#start.promise;
  readonly #originNs: number;
  readonly #worker: Worker;
  readonly #port: MessagePort;
  readonly #eventFd: number;
  readonly #stopFlag = new SharedArrayBuffer(4);
  readonly #pendingCalls = new Map<number, PromiseWithResolvers<void>>();
  readonly #listeners: ((reports: readonly LinkNamespaceReport[]) => void)[] = [];
  #failure: Error | undefined;
  #lastCallId = 0;
  #closed = false;

  constructor(originNs: number, options: LinkNamespaceOptions) {
    this.#originNs = originNs;
    this.#eventFd = openEventFd();
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    const start: LinkWorkerData = { originNs, eventFd: this.#eventFd, stop: this.#stopFlag, options };
    this.#worker = preloadedWorker ?? createWorker();
    preloadedWorker = undefined;
    this.#worker.postMessage({ start, port: port2 }, [port2]);
    // A caller that does not await `started` gets the error from its first call.
    this.started.catch(() => undefined);
    port1.on('message', (message: LinkWorkerMessage) => {
      this.#receive(message);
    });
    this.#worker.on('error', (error) => {
      this.#fail(error instanceof Error ? error : new Error(String(error)));
    });
    this.#worker.on('exit', () => {
      if (!this.#closed) this.#fail(new Error('the worker thread exited unexpectedly'));
    });
    process.on('exit', this.#onProcessExit);
  }

  now(): number {
    const [seconds, ns] = process.hrtime();
    return seconds * 1e9 + ns - this.#originNs;
  }

  watchNode(node: string, netnsFd: number): Promise<void> {
    return this.#call({ type: 'watch-node', node, netnsFd });
  }

  addWires(wires: readonly WireSpec[]): Promise<void> {
    return this.#call({ type: 'add-wires', wires });
  }

  replaceInterfaces(node: string, netnsFd: number): Promise<void> {
    return this.#call({ type: 'replace-interfaces', node, netnsFd });
  }

  setNodeAlive(node: string, alive: boolean): void {
    this.#send({ type: 'set-node-alive', node, alive });
  }

  schedule(boundary: ScheduledBoundary): void {
    this.#send({ type: 'schedule', boundary });
  }

  replaceBoundaries(boundaries: readonly ScheduledBoundary[]): void {
    this.#send({ type: 'replace-boundaries', boundaries });
  }

  warmUp(effects: readonly DesiredEffect[]): void {
    this.#send({ type: 'warm-up', effects });
  }

  startStream(stream: StreamSpec): void {
    this.#send({ type: 'start-stream', stream });
  }

  sendExtraPacket(id: string): void {
    this.#send({ type: 'send-extra-packet', id });
  }

  stopStream(id: string): void {
    this.#send({ type: 'stop-stream', id });
  }

  watchTraffic(everyNs: number): void {
    this.#send({ type: 'watch-traffic', everyNs });
  }

  watchRoutes(scope: 'all' | 'announced' = 'all'): Promise<void> {
    return this.#call({ type: 'watch-routes', pollsSettings: scope === 'all' });
  }

  watchLogs(logs: WatchedLogs): void {
    this.#send({ type: 'watch-logs', ...logs });
  }

  watchNetlink(id: string, fd: number): void {
    this.#send({ type: 'watch-netlink', id, fd });
  }

  drainNetlink(fd: number): Promise<void> {
    return this.#call({ type: 'drain-netlink', fd });
  }

  closeNetlink(fd: number): void {
    this.#send({ type: 'close-netlink', fd });
  }

  flush(isLast: boolean = false): Promise<void> {
    return this.#call({ type: 'flush', isLast });
  }

  onReport(listener: (reports: readonly LinkNamespaceReport[]) => void): void {
    this.#listeners.push(listener);
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    const exited = new Promise((resolve) => this.#worker.once('exit', resolve));
    const replied = this.#call({ type: 'close' });
    this.#closed = true;
    await replied;
    await exited;
    process.off('exit', this.#onProcessExit);
    this.#port.close();
    libc.close(this.#eventFd);
  }

  /** Wakes the worker. An exiting process waits for its threads, and the worker is blocked in a system call. */
  readonly #onProcessExit = (): void => {
    Atomics.store(new Int32Array(this.#stopFlag), 0, 1);
    signalEventFd(this.#eventFd);
  };

  #call(command: WithoutCallId<LinkWorkerCommand>): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    const callId = ++this.#lastCallId;
    const call = Promise.withResolvers<void>();
    this.#pendingCalls.set(callId, call);
    this.#send({ ...command, callId });
    return call.promise;
  }

  #send(command: LinkWorkerCommand): void {
    if (this.#closed) return;
    this.#port.postMessage(command);
    signalEventFd(this.#eventFd);
  }

  #receive(message: LinkWorkerMessage): void {
    switch (message.type) {
      case 'started':
        this.#start.resolve(message.qdiscSupport);
        return;
      case 'reports':
        for (const listener of this.#listeners) listener(message.reports);
        return;
      case 'returned':
        this.#takePendingCall(message.callId)?.resolve();
        return;
      case 'failed': {
        const cause = new Error(message.stack);
        const error = new ChaosError('lab-failed', `link namespace: ${message.message}`, { cause });
        this.#takePendingCall(message.callId)?.reject(error);
        return;
      }
      default:
        message satisfies never;
    }
  }

  #takePendingCall(callId: number): PromiseWithResolvers<void> | undefined {
    const pending = this.#pendingCalls.get(callId);
    this.#pendingCalls.delete(callId);
    return pending;
  }

  /** Handles the death of the worker. */
  #fail(cause: Error): void {
    const error = new ChaosError('bug', `link namespace: ${cause.message}`, { cause });
    this.#failure = error;
    this.#start.reject(error);
    for (const call of this.#pendingCalls.values()) call.reject(error);
    this.#pendingCalls.clear();
    const report: LinkNamespaceReport = { type: 'error', message: error.message };
    for (const listener of this.#listeners) listener([report]);
  }
}
