import { catchError } from '../../../base/errors/catch-error.ts';
import { ChaosError, errorMessage } from '../../../base/errors/chaos-error.ts';
import { receiveMessageOnPort, type MessagePort } from 'node:worker_threads';
import { TimestampConverter, monotonicNs } from '../../../base/linux/syscall/clock.ts';
import { DeadlineTimer, EPOLL, Epoll, clearEventFd } from '../../../base/linux/syscall/epoll.ts';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { createComponents, type LinkNamespaceComponents } from './components.ts';
import { tryCreateRingWaiter, type RingWaiter } from './ring-waiter.ts';
import type { LinkNamespaceReport } from '../link-namespace.ts';
import type { LinkWorkerCommand, LinkWorkerMessage, LinkWorkerData } from './protocol.ts';
import { createCommandHandler } from './command-handler.ts';

const PR_SET_TIMERSLACK = 29;
const SCHED_FIFO = 1;
/** How often to remeasure the offset between the real-time and monotonic clocks. */
const CLOCK_SYNC_INTERVAL_NS = 10e9;
/**
 * Work that has failed is still due, as when the end of the lab removes a device whose queue is being polled. Without
 * this pause, the loop would never sleep, and the warp clock would stand still.
 */
const RETRY_DELAY_NS = 10e6;

/**
 * The synchronous event loop of the worker thread in the link namespace. One epoll instance waits for commands, link
 * events of all namespaces and captured frames. One timer serves fault changes, probe packets and all other deadlines.
 */
export class LinkNamespaceLoop {
  readonly #workerData: LinkWorkerData;
  readonly #port: MessagePort;
  readonly #stopFlag: Int32Array;
  readonly #epoll = new Epoll();
  readonly #timer = new DeadlineTimer();
  readonly #waiter: RingWaiter | undefined;
  readonly #clock: TimestampConverter;
  readonly #components: LinkNamespaceComponents;
  readonly #handleCommand: (command: LinkWorkerCommand) => void;
  #reports: LinkNamespaceReport[] = [];
  #nextClockSyncNs: number;
  /** When the timer fires, or Infinity if it is disarmed. */
  #armedNs = Infinity;
  #retryNs = -Infinity;
  #isOpen = true;

  constructor(start: LinkWorkerData, port: MessagePort) {
    this.#workerData = start;
    this.#port = port;
    this.#stopFlag = new Int32Array(start.stop);
    this.#clock = new TimestampConverter(start.originNs);
    this.#nextClockSyncNs = this.#now() + CLOCK_SYNC_INTERVAL_NS;
    this.#waiter = start.options.sendAhead ? tryCreateRingWaiter(this.#epoll) : undefined;
    const shared = { epoll: this.#epoll, now: this.#now, report: this.#report };
    this.#components = createComponents({
      ...shared,
      clock: this.#clock,
      waiter: this.#waiter,
      originNs: start.originNs,
      options: start.options,
    });
    this.#handleCommand = createCommandHandler({
      ...shared,
      components: this.#components,
      post: this.#post,
      close: () => {
        this.#isOpen = false;
        this.#drainCapture(this.#now());
      },
    });
    raiseThreadPriority();
    this.#post({ type: 'started', qdiscSupport: this.#components.qdiscSupport });
  }

  /** Runs until the link namespace is closed or the process exits. */
  run(): void {
    const { network, logTimes } = this.#components;
    this.#epoll.add(this.#workerData.eventFd, EPOLL.IN);
    this.#epoll.add(network.fd, EPOLL.IN);
    if (logTimes.fd !== undefined) this.#epoll.add(logTimes.fd, EPOLL.IN + EPOLL.EDGE);
    this.#epoll.add(this.#timer.fd, EPOLL.IN + EPOLL.EDGE);
    while (this.#isOpen && Atomics.load(this.#stopFlag, 0) === 0) {
      this.#wait();
      this.#runAndReportErrors(this.#runDueWork);
      this.#flushReports();
    }
    this.#components.close();
    this.#waiter?.close();
    this.#timer.close();
    this.#epoll.close();
  }

  readonly #now = (): number => monotonicNs() - this.#workerData.originNs;

  readonly #report = (report: LinkNamespaceReport): void => {
    this.#reports.push(report);
  };

  /** Turns an exception into an error report. The loop continues, and the engine decides how to react. */
  #runAndReportErrors(body: () => void): void {
    try {
      body();
    } catch (error) {
      const { code, hint } = error instanceof ChaosError ? error : {};
      const message = [errorMessage(error), ...(hint === undefined ? [] : [hint])].join('\n');
      this.#report({ type: 'error', message, isLimit: code === 'cannot-run-here' });
      this.#retryNs = this.#now() + RETRY_DELAY_NS;
    }
  }

  readonly #onReady = (fd: number): void => {
    const { network, capture, rejecter, logTimes, subscriptions } = this.#components;
    if (fd === this.#timer.fd) this.#armedNs = Infinity;
    else if (capture.ownsFd(fd)) capture.onReadable(this.#now());
    else if (rejecter.ownsFd(fd)) this.#runAndReportErrors(this.#sendRejectReplies);
    else if (network.ownsFd(fd)) this.#runAndReportErrors(this.#drainNetworkEvents);
    else if (subscriptions.ownsFd(fd)) subscriptions.drain(fd);
    else if (fd === logTimes.fd) logTimes.onReadable(this.#now());
    else if (fd === this.#workerData.eventFd) this.#drainCommands();
  };

  readonly #drainNetworkEvents = (): void => {
    this.#components.network.drain();
    this.#components.carrierWait.poll(this.#now());
  };

  readonly #sendRejectReplies = (): void => {
    this.#components.rejecter.sendReplies();
  };

  /** Runs all work whose deadline has passed. */
  readonly #runDueWork = (): void => {
    const { boundaries, applier, streams, capture, carrierWait, injector, traffic, meter } = this.#components;
    const { announcer, logTimes, fullCapture, network, directCarrier } = this.#components;
    let nowNs = this.#now();
    for (;;) {
      const boundary = boundaries.takeDue(nowNs);
      if (boundary === undefined) break;
      this.#reports.push(...applier.apply(boundary));
      nowNs = this.#now();
    }
    if (network.dueNs <= nowNs) network.drain();
    if (injector.dueNs <= nowNs) injector.tick(nowNs);
    if (announcer.dueNs <= nowNs) announcer.tick(nowNs);
    if (traffic.dueNs <= nowNs) traffic.tick(nowNs, this.#report);
    if (streams.isDue(nowNs)) streams.tick(nowNs, this.#report);
    if (applier.dueNs <= nowNs) applier.cleanUpDrained();
    if (meter.dueNs <= nowNs) meter.tick(nowNs);
    if (capture.dueNs <= nowNs) this.#drainCapture(nowNs);
    if (carrierWait.dueNs <= nowNs) carrierWait.poll(nowNs);
    if (directCarrier.dueNs <= nowNs) directCarrier.tick();
    if (logTimes.dueNs <= nowNs) logTimes.poll();
    fullCapture?.drainIfDue(nowNs);
    if (this.#nextClockSyncNs <= nowNs) {
      this.#clock.synchronize();
      this.#nextClockSyncNs = nowNs + CLOCK_SYNC_INTERVAL_NS;
    }
  };

  #drainCapture(nowNs: number): void {
    this.#components.capture.drain(nowNs, this.#report);
  }

  #wait(): void {
    const { boundaries, applier, streams, capture, carrierWait, injector, traffic, meter, logTimes } = this.#components;
    const earliestNs = Math.min(
      streams.nextNs,
      boundaries.nextNs,
      applier.dueNs,
      capture.dueNs,
      carrierWait.dueNs,
      injector.dueNs,
      this.#components.announcer.dueNs,
      traffic.dueNs,
      meter.dueNs,
      logTimes.dueNs,
      this.#components.network.dueNs,
      this.#components.directCarrier.dueNs,
    );
    const nextDueNs = Math.max(earliestNs, this.#retryNs);
    const waiter = this.#waiter;
    // A timeout saves two system calls. With the real clock, any delay before the call would be added to it.
    if (waiter && this.#workerData.options.isWarpClock) return waiter.wait(this.#onReady, nextDueNs - this.#now());
    this.#armTimer(nextDueNs);
    (waiter ?? this.#epoll).wait(this.#onReady);
  }

  #armTimer(nextDueNs: number): void {
    if (this.#armedNs === nextDueNs) return;
    this.#armedNs = nextDueNs;
    if (nextDueNs === Infinity) this.#timer.disarm();
    else this.#timer.arm(nextDueNs + this.#workerData.originNs);
  }

  #drainCommands(): void {
    clearEventFd(this.#workerData.eventFd);
    for (;;) {
      const received = receiveMessageOnPort(this.#port) as { message: LinkWorkerCommand } | undefined;
      if (received === undefined) return;
      this.#runAndReportErrors(() => {
        this.#handleCommand(received.message);
      });
    }
  }

  #flushReports(): void {
    if (this.#reports.length === 0) return;
    const reports = this.#reports;
    this.#reports = [];
    const message: LinkWorkerMessage = { type: 'reports', reports };
    // The buffers are small, so copying them costs less than transferring them.
    this.#port.postMessage(message);
  }

  /** Flushes pending reports first, so that a reply arrives after the events that led to it. */
  readonly #post = (message: LinkWorkerMessage): void => {
    this.#flushReports();
    this.#port.postMessage(message);
  };
}

/**
 * Makes this mostly idle thread wake up on time. Otherwise it is 50 us late, or waits for the engine's main thread (8
 * ms was observed with the warp clock). Without permission for SCHED_FIFO, it is occasionally late.
 */
function raiseThreadPriority(): void {
  libc.prctl(PR_SET_TIMERSLACK, 1, 0, 0, 0);
  const lowestPriority = Buffer.from([1, 0, 0, 0]);
  catchError('EPERM', () => libc.sched_setscheduler(0, SCHED_FIFO, lowestPriority));
}
