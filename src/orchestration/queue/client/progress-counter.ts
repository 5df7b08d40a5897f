import type { BatchResult } from '../../batch/events.ts';
import type { BatchRecord } from '../registry.ts';

/** The rate comes from this many recent results, so that it follows workers that come and go. */
const RATE_WINDOW = 200;

/** Counts the results of a batch for `chaos queue status`. */
export class ProgressCounter {
  total: number | null = null;
  readonly #now: () => number;
  readonly #startMs: number;
  /** The times of the recent results, after the time of the result before them. */
  readonly #timesMs: number[];
  #done = 0;
  #notPassed = 0;

  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
    this.#startMs = now();
    this.#timesMs = [this.#startMs];
  }

  add(result: BatchResult): void {
    this.#done += 1;
    if (result.type !== 'finished' || result.report.verdict.outcome !== 'pass') this.#notPassed += 1;
    if (result.type !== 'finished' || result.isReused) return;
    this.#timesMs.push(this.#now());
    if (this.#timesMs.length > RATE_WINDOW + 1) this.#timesMs.shift();
  }

  read(): Omit<BatchRecord, 'id' | 'name' | 'version' | 'build'> {
    const { total } = this;
    const nowMs = this.#now();
    const [firstMs = nowMs, ...recent] = this.#timesMs;
    const msPerRun = recent.length === 0 ? null : Math.max(1, nowMs - firstMs) / recent.length;
    return {
      total,
      done: this.#done,
      notPassed: this.#notPassed,
      elapsedMs: Math.round(nowMs - this.#startMs),
      runsPerHour: msPerRun === null ? null : Math.round(3600_000 / msPerRun),
      remainingMs: msPerRun === null || total === null ? null : Math.round(msPerRun * (total - this.#done)),
    };
  }
}
