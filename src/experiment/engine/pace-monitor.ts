import type { EngineMessage } from '../../model/events/engine-message.ts';
import type { LinkNamespaceReport } from '../../lab/wire/link-namespace.ts';

const SAMPLE_INTERVAL_MS = 100;
/** The shortest delay that counts as a stall. On a machine that is not overloaded, timer delays stay below this. */
const MIN_STALL_MS = 50;

export interface PaceMonitorContext {
  /** Returns lab time in ns. */
  readonly now: () => number;
  /** Returns the CPU time that this process has used. */
  readonly getCpuTimeMs: () => number;
  readonly send: (message: EngineMessage) => void;
}

/**
 * Detects when the machine cannot keep up with the real clock. If the engine is suspended or starved of CPU, it sends
 * packets and observes changes late. Time that the engine itself spends computing does not count as a stall. Monitoring
 * runs from ready to the end of the observation. The warp clock does not need it, because nothing can be late there.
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
    const { now, getCpuTimeMs } = this.#context;
    this.#originNs = originNs;
    this.#lastSampleNs = now();
    this.#lastCpuTimeMs = getCpuTimeMs();
    this.#timer = setInterval(() => this.sample(), SAMPLE_INTERVAL_MS);
  }

  onReport(report: LinkNamespaceReport): void {
    if (this.#originNs === null || report.type !== 'stream' || report.lateSends === 0) return;
    this.#lateSends.count += report.lateSends;
    this.#lateSends.maxNs = Math.max(this.#lateSends.maxNs, report.maxLateNs);
  }

  /** Reports the number of packets that were sent late since the previous report, if there were any. */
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
    const { now, getCpuTimeMs, send } = this.#context;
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
