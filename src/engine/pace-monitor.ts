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
  #lastCpuTimeMs = 0;
  #lateSends = { count: 0, maxNs: 0 };

  constructor(context: PaceMonitorContext) {
    this.#context = context;
  }

  /** Starts monitoring, with `originNs` as t = 0. */
  startAt(originNs: number): void {
    const { now, busyMs: getCpuTimeMs } = this.#context;
    this.#originNs = originNs;
    this.#lastSampleNs = now();
    this.#lastCpuTimeMs = getCpuTimeMs();
    this.#timer = setInterval(() => {
      this.sample();
    }, SAMPLE_INTERVAL_MS);
  }

  onReport(report: LinkNamespaceReport): void {
    if (this.#originNs === null || report.type !== 'stream' || report.lateSends === 0) return;
    this.#lateSends.count += report.lateSends;
    this.#lateSends.maxNs = Math.max(this.#lateSends.maxNs, report.maxLateNs);
  }

  /** Reports the late sends since the previous report, if there were any. */
  flush(): void {
    if (this.#lateSends.count > 0) this.#sendLateCount();
  }

  /** Stops monitoring. Always sends a final report, so that a missing report means that the pace was not monitored. */
  stop(): void {
    if (this.#originNs !== null) this.sample();
    clearInterval(this.#timer);
    this.#originNs = null;
    this.#sendLateCount();
  }

  sample(): void {
    const { now, busyMs: getCpuTimeMs, send } = this.#context;
    const [nowNs, cpuTimeMs] = [now(), getCpuTimeMs()];
    const lateMs = (nowNs - this.#lastSampleNs) / 1e6 - SAMPLE_INTERVAL_MS;
    const stallMs = Math.round(lateMs - (cpuTimeMs - this.#lastCpuTimeMs));
    this.#lastSampleNs = nowNs;
    this.#lastCpuTimeMs = cpuTimeMs;
    if (stallMs < MIN_STALL_MS) return;
    const labMs = Math.round((nowNs - (this.#originNs ?? 0)) / 1e6);
    send({ type: 'stood-still', labMs, ms: stallMs });
  }

  #sendLateCount(): void {
    const { count, maxNs } = this.#lateSends;
    this.#lateSends = { count: 0, maxNs: 0 };
    this.#context.send({ type: 'late', count, maxMs: Math.ceil(maxNs / 1e6) });
  }
}
