/** The progress and CPU time of a kernel build at one point in time. */
export interface BuildSample {
  readonly atMs: number;
  /** The CPU time of the build and all its child processes. */
  readonly cpuMs: number;
  /** The completed fraction of the compilation, from 0 to 1. */
  readonly fraction: number;
}

/**
 * The window for measuring the current speed. A change in machine load is fully reflected in the estimate after this
 * time.
 */
const SPEED_WINDOW_MS = 60_000;

/** Below this fraction, there is too little data for an estimate. */
const MIN_FRACTION = 0.01;

/**
 * Estimates the remaining build time. It extrapolates the remaining CPU time from the CPU time used so far, which does
 * not depend on machine load. It then divides by the build's CPU usage in the last minute.
 */
export class BuildTimeEstimator {
  #firstSample: BuildSample | undefined;
  #recentSamples: readonly BuildSample[] = [];

  add(sample: BuildSample): void {
    // The fraction drops when the build restarts with another kernel version or other compiler flags.
    if (sample.fraction < (this.#recentSamples.at(-1)?.fraction ?? 0)) this.#firstSample = sample;
    this.#firstSample ??= sample;
    this.#recentSamples = [...this.#recentSamples, sample].filter(({ atMs }) => atMs >= sample.atMs - SPEED_WINDOW_MS);
  }

  /** Undefined if there is too little progress for an estimate. */
  get remainingMs(): number | undefined {
    const [oldest] = this.#recentSamples;
    const newest = this.#recentSamples.at(-1);
    if (this.#firstSample === undefined || oldest === undefined || newest === undefined) return undefined;
    const fraction = newest.fraction - this.#firstSample.fraction;
    const cpuPerMs = (newest.cpuMs - oldest.cpuMs) / (newest.atMs - oldest.atMs);
    if (fraction < MIN_FRACTION || !(cpuPerMs > 0)) return undefined;
    const cpuMs = ((newest.cpuMs - this.#firstSample.cpuMs) / fraction) * (1 - newest.fraction);
    return cpuMs / cpuPerMs;
  }
}

/** Formats the progress, as in `42 %, about 7 min left`. */
export function formatBuildProgress(fraction: number, leftMs?: number): string {
  const percent = `${Math.floor(fraction * 100)} %`;
  return leftMs === undefined ? percent : `${percent}, ${formatRemainingTime(leftMs)}`;
}

/** Rounds coarsely, because the time is only an estimate. */
function formatRemainingTime(leftMs: number): string {
  const seconds = leftMs / 1000;
  if (seconds >= 5400) return `about ${Math.round(seconds / 3600)} h left`;
  if (seconds >= 90) return `about ${Math.round(seconds / 60)} min left`;
  if (seconds >= 15) return `about ${Math.round(seconds / 10) * 10} s left`;
  return 'a few seconds left';
}
