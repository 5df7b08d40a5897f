import type { LabSyncWatch } from './lab.ts';

/** By default, the kernel writes a file 30 to 35 s after it became dirty. An older sync saved nothing extra. */
const WRITEBACK_MS = 35_000;
const POLL_MS = 1000;

/**
 * Detects sync(2). Nodes share one kernel, so this call in any node also saves the unsynced data of all other nodes,
 * and a power failure then loses too little.
 */
export class SyncWatch implements LabSyncWatch {
  readonly #readSyncCount: () => number;
  readonly #now: () => number;
  #count: number | undefined;
  #lastSyncMs = -Infinity;
  #timer: NodeJS.Timeout | undefined;

  /** @param readSyncCount returns a number that grows with each sync(2) */
  constructor(readSyncCount: () => number, now = (): number => performance.now()) {
    this.#readSyncCount = readSyncCount;
    this.#now = now;
  }

  start(): void {
    this.#count = this.#readSyncCount();
    this.#timer = setInterval(() => this.#poll(), POLL_MS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  assertNoRecentSync(): void {
    this.#poll();
    if (this.#now() - this.#lastSyncMs > WRITEBACK_MS) return;
    throw new Error(
      `a program in the lab called sync less than ${WRITEBACK_MS / 1000} s before the power failure. ` +
        'Nodes share one kernel, so this saved the unsynced data of all nodes. ' +
        "Use fsync, 'sync FILE' or 'sync -f DIR' instead",
    );
  }

  #poll(): void {
    if (this.#count === undefined) return;
    const count = this.#readSyncCount();
    if (count !== this.#count) this.#lastSyncMs = this.#now();
    this.#count = count;
  }
}
