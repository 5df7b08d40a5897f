import type { EngineMessage } from '../events/engine-message.ts';
import type { LinkNamespaceReport } from '../wire/link-namespace.ts';

const SAMPLE_INTERVAL_MS = 100;
/** On a machine that is not overloaded, timers are less late than this. */
const MIN_STALL_MS = 50;

export interface PaceMonitorContext {
  /** Returns lab time in ns. */
  readonly now: () => number;
  /** Returns the CPU time that this process has used. */
  readonly busyMs: () => number;
  readonly send: (message: EngineMessage) => void;
}

/**
 * Checks whether the machine keeps up with the real clock, from ready to the end of the observation. An engine that is
 * stopped or starved of CPU sends and observes late. The engine's own CPU time does not count as a stall. With the warp
 * clock, nothing can be late.
 */
export class PaceMonitor {
  readonly #context: PaceMonitorContext;
  #timer: NodeJS.Timeout | undefined;
  #originNs: number | null = null;
  #lastSampleNs = 0;
  #busyMs = 0;
  #late = { count: 0, maxNs: 0 };

  constructor(context: PaceMonitorContext) {
    this.#context = context;
  }

  /** Starts monitoring, with `originNs` as t = 0. */
  startAt(originNs: number): void {
    const { now, busyMs } = this.#context;
    this.#originNs = originNs;
    this.#lastSampleNs = now();
    this.#busyMs = busyMs();
    this.#timer = setInterval(() => {
      this.sample();
    }, SAMPLE_INTERVAL_MS);
  }

  report(report: LinkNamespaceReport): void {
    if (this.#originNs === null || report.type !== 'stream' || report.lateSends === 0) return;
    this.#late.count += report.lateSends;
    this.#late.maxNs = Math.max(this.#late.maxNs, report.maxLateNs);
  }

  /** Reports the late sends since the previous report, if there were any. */
  flush(): void {
    if (this.#late.count > 0) this.#sendLateCount();
  }

  /** Stops monitoring. Always sends a final report, so that a missing report means that the pace was not monitored. */
  end(): void {
    if (this.#originNs !== null) this.sample();
    clearInterval(this.#timer);
    this.#originNs = null;
    this.#sendLateCount();
  }

  sample(): void {
    const { now, busyMs, send } = this.#context;
    const [nowNs, busyNowMs] = [now(), busyMs()];
    const lateMs = (nowNs - this.#lastSampleNs) / 1e6 - SAMPLE_INTERVAL_MS;
    const ms = Math.round(lateMs - (busyNowMs - this.#busyMs));
    this.#lastSampleNs = nowNs;
    this.#busyMs = busyNowMs;
    if (ms < MIN_STALL_MS) return;
    const labMs = Math.round((nowNs - (this.#originNs ?? 0)) / 1e6);
    send({ type: 'stood-still', labMs, ms });
  }

  #sendLateCount(): void {
    const { count, maxNs } = this.#late;
    this.#late = { count: 0, maxNs: 0 };
    this.#context.send({ type: 'late', count, maxMs: Math.ceil(maxNs / 1e6) });
  }
}
