import type { RestartPolicy } from '../../../model/topology/topology.ts';

/** Docker's back-off (moby, restartmanager/restartmanager.go). */
const FIRST_DELAY_MS = 100;
const MAX_DELAY_MS = 60_000;
const RESET_UPTIME_MS = 10_000;

/** This many short runs in a row are a crash loop. */
const CRASH_LOOP_EXITS = 5;

export interface ScheduledRestart {
  /** The number of this restart, from 1. It starts again when the node boots. */
  readonly count: number;
  /** The back-off before it. A fault may have delayed the restart further. */
  readonly delayMs: number;
}

export interface RestartCallbacks {
  /** Called when a restart can be taken with `take`. */
  onDue(): void;
  /** Called at most once. */
  onCrashLoop(message: string): void;
}

/** Decides whether and when a restart policy starts a service again. */
export class RestartScheduler {
  readonly #policy: RestartPolicy;
  readonly #callbacks: RestartCallbacks;
  #delayMs = 0;
  #count = 0;
  #shortRuns = 0;
  #hasReportedLoop = false;
  #holds = 0;
  #timer: NodeJS.Timeout | undefined;
  /** The back-off is over, and the service has not been started since. */
  #isDue = false;

  constructor(policy: RestartPolicy, callbacks: RestartCallbacks) {
    this.#policy = policy;
    this.#callbacks = callbacks;
  }

  get isHeld(): boolean {
    return this.#holds > 0;
  }

  /** Whether the service has exited and will be restarted. */
  get isPending(): boolean {
    return this.#timer !== undefined || this.#isDue;
  }

  /** Schedules a restart if the policy asks for one. */
  onExit({ hasFailed, uptimeMs }: { readonly hasFailed: boolean; readonly uptimeMs: number }): void {
    this.cancel();
    if (this.#policy === 'on-failure' && !hasFailed) return;
    const isShort = uptimeMs < RESET_UPTIME_MS;
    this.#delayMs = isShort && this.#delayMs > 0 ? Math.min(2 * this.#delayMs, MAX_DELAY_MS) : FIRST_DELAY_MS;
    // An exit while a fault holds the restart is not part of a crash loop.
    if (!this.isHeld) this.#shortRuns = isShort ? this.#shortRuns + 1 : 0;
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#isDue = true;
      this.#restartIfDue();
    }, this.#delayMs).unref();
    if (this.#shortRuns < CRASH_LOOP_EXITS || this.#hasReportedLoop) return;
    this.#hasReportedLoop = true;
    this.#callbacks.onCrashLoop(
      `is in a crash loop: it exited ${CRASH_LOOP_EXITS} times in a row within ${RESET_UPTIME_MS / 1000} s of its start. ` +
        `The delay before each restart doubles, up to ${MAX_DELAY_MS / 1000} s`,
    );
  }

  /** Drops the pending restart. Call it whenever the service is started. */
  cancel(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#isDue = false;
  }

  /** Delays restarts until the returned function is called. */
  hold(): () => void {
    let isReleased = false;
    this.#holds++;
    return () => {
      if (isReleased) return;
      isReleased = true;
      this.#holds--;
      this.#restartIfDue();
    };
  }

  /** Returns the restart that is due and not held, and counts it as done. */
  take(): ScheduledRestart | undefined {
    if (!this.#isDue || this.isHeld) return undefined;
    this.#isDue = false;
    return { count: ++this.#count, delayMs: this.#delayMs };
  }

  #restartIfDue(): void {
    if (this.#isDue && !this.isHeld) this.#callbacks.onDue();
  }
}
