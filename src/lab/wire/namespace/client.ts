import { once } from 'node:events';
import { MessageChannel, type MessagePort, type Worker } from 'node:worker_threads';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { openEventFd, signalEventFd } from '../../../base/linux/syscall/epoll.ts';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { startWorker } from '../../../base/linux/process/start-worker.ts';
import type { LinkNamespace, QdiscSupport, LinkNamespaceOptions, LinkNamespaceReport } from '../link-namespace.ts';
import type { CallMethod, LinkWorkerCommand, LinkWorkerData, LinkWorkerMessage, OneWayMethod } from './protocol.ts';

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

  readonly watchNode = this.#defineCall('watchNode');
  readonly addWires = this.#defineCall('addWires');
  readonly replaceInterfaces = this.#defineCall('replaceInterfaces');
  readonly watchRoutes = this.#defineCall('watchRoutes');
  readonly drainNetlink = this.#defineCall('drainNetlink');
  readonly flush = this.#defineCall('flush');

  readonly setNodeAlive = this.#defineOneWay('setNodeAlive');
  readonly schedule = this.#defineOneWay('schedule');
  readonly replaceBoundaries = this.#defineOneWay('replaceBoundaries');
  readonly warmUp = this.#defineOneWay('warmUp');
  readonly startStream = this.#defineOneWay('startStream');
  readonly sendExtraPacket = this.#defineOneWay('sendExtraPacket');
  readonly stopStream = this.#defineOneWay('stopStream');
  readonly watchTraffic = this.#defineOneWay('watchTraffic');
  readonly watchLogs = this.#defineOneWay('watchLogs');
  readonly watchNetlink = this.#defineOneWay('watchNetlink');
  readonly closeNetlink = this.#defineOneWay('closeNetlink');

  onReport(listener: (reports: readonly LinkNamespaceReport[]) => void): void {
    this.#listeners.push(listener);
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    const exited = new Promise((resolve) => this.#worker.once('exit', resolve));
    const replied = this.#call('close', []);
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

  #defineCall<Name extends CallMethod>(method: Name): (...args: Parameters<LinkNamespace[Name]>) => Promise<void> {
    return (...args) => this.#call(method, args);
  }

  #defineOneWay<Name extends OneWayMethod>(method: Name): (...args: Parameters<LinkNamespace[Name]>) => void {
    return (...args) => this.#send({ method, args });
  }

  #call(method: CallMethod, args: readonly unknown[]): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    const callId = ++this.#lastCallId;
    const call = Promise.withResolvers<void>();
    this.#pendingCalls.set(callId, call);
    this.#send({ method, args, callId });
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
