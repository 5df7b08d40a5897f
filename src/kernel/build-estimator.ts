/** How far a kernel build is at a moment, and what it has cost until then. */
export interface BuildSample {
  readonly atMs: number;
  /** of the build and everything that it has started */
  readonly cpuMs: number;
  /** of the compiling, 0 to 1 */
  readonly fraction: number;
}

/** How long the machine's present speed is looked at: a neighbour that comes or goes is in the estimate a minute later. */
const SPEED_WINDOW_MS = 60_000;

/** Before so much is compiled, what a share costs is a guess. */
const MIN_FRACTION = 0.01;

/**
 * How long a build will take, from what this machine has needed so far. A share costs CPU time, which is the same whatever
 * else the machine does; how much of it a second gives is what the last minute gave.
 */
export class BuildTimeEstimator {
  #first: BuildSample | undefined;
  #latest: readonly BuildSample[] = [];

  add(sample: BuildSample): void {
    // The share drops when the build starts again with another series or other flags.
    if (sample.fraction < (this.#latest.at(-1)?.fraction ?? 0)) this.#first = sample;
    this.#first ??= sample;
    this.#latest = [...this.#latest, sample].filter(
      ({ atMs }) => atMs >= sample.atMs - SPEED_WINDOW_MS,
    );
  }

  /** undefined: too little is done to say */
  get remainingMs(): number | undefined {
    const [from] = this.#latest;
    const now = this.#latest.at(-1);
    if (this.#first === undefined || from === undefined || now === undefined) return undefined;
    const fraction = now.fraction - this.#first.fraction;
    const cpuPerMs = (now.cpuMs - from.cpuMs) / (now.atMs - from.atMs);
    if (fraction < MIN_FRACTION || !(cpuPerMs > 0)) return undefined;
    const cpuMs = ((now.cpuMs - this.#first.cpuMs) / fraction) * (1 - now.fraction);
    return cpuMs / cpuPerMs;
  }
}

/** `42 %, about 7 min left` */
export function formatBuildProgress(fraction: number, leftMs?: number): string {
  const percent = `${Math.floor(fraction * 100).toString()} %`;
  return leftMs === undefined ? percent : `${percent}, ${formatRemainingTime(leftMs)}`;
}

/** As exact as an estimate is. */
function formatRemainingTime(leftMs: number): string {
  const seconds = leftMs / 1000;
  if (seconds >= 5400) return `about ${Math.round(seconds / 3600).toString()} h left`;
  if (seconds >= 90) return `about ${Math.round(seconds / 60).toString()} min left`;
  if (seconds >= 15) return `about ${(Math.round(seconds / 10) * 10).toString()} s left`;
  return 'a few seconds left';
}
