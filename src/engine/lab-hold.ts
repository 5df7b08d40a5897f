import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ChaosError } from '../errors/chaos-error.ts';
import type { StartedLab } from '../lab/lab.ts';
import type { EngineFile } from '../events/engine-file.ts';
import { KEEP_LAB_FILE, type HoldCause } from '../events/engine-message.ts';
import type { RunEndReason } from '../events/events.ts';
import { serveLabViaRunner } from './lab-server.ts';
import type { RunnerChannel } from './runner-channel.ts';

/** The settings of kernel patch 0018. They work only on the warp clock, and not from inside a node. */
const KERNEL_TIME_PARAMETERS = '/sys/module/um_time/parameters';

/**
 * Switches a run on the warp clock to real time, or back. In real time the kernel waits while the lab is idle, and input from
 * the runner wakes it up.
 */
function setRealTime(isEnabled: boolean): void {
  writeFileSync(`${KERNEL_TIME_PARAMETERS}/real_time`, isEnabled ? 'Y' : 'N');
}

/**
 * Tells the kernel when the lab became ready. If the runner has requested a hold, the kernel switches to real time at
 * that offset from this origin, and sends SIGUSR2 to this process.
 * @param monotonicNs a time of `process.hrtime`
 */
function setKernelTimeOrigin(monotonicNs: number): void {
  writeFileSync(`${KERNEL_TIME_PARAMETERS}/origin_ns`, String(Math.round(monotonicNs)));
}

export interface LabHoldContext {
  readonly file: EngineFile;
  readonly directory: string;
  readonly runner: RunnerChannel;
  /** Stops the timeline permanently. */
  readonly freezeTimeline: () => void;
  readonly flushEvents: () => void;
  readonly end: (reason: unknown) => void;
}

/** The event log keeps events for 500 ms to put them in order. */
const FLUSH_AFTER_MS = 550;

/**
 * Holds the lab in real time and serves shells in it, for `--pause-at`, `--keep-on-failure` and `chaos debug`.
 *
 * On the warp clock a replay must do exactly the same as the original run. Therefore only the kernel knows the hold time
 * of `chaos debug`, and the engine checks for a request to keep the lab only after its last event.
 */
export class LabHold {
  readonly #context: LabHoldContext;
  #isScheduled = false;
  #isInterrupted = false;
  #released: Promise<void> | undefined;

  constructor(context: LabHoldContext) {
    this.#context = context;
    context.runner.onInterrupt(() => (this.#isInterrupted = true));
  }

  /** Schedules the hold that `chaos debug` requests. Call it when the lab is ready. */
  scheduleDebugHold(lab: StartedLab, sinceReadyNs: number): void {
    const { holdAtNs } = this.#context.file;
    const delayNs = holdAtNs === undefined ? undefined : holdAtNs - sinceReadyNs;
    this.#scheduleDebugHold(lab, sinceReadyNs, delayNs, 'request');
  }

  /** Resolves when the run may continue. `chaos lab down` interrupts the run instead. */
  async pause(lab: StartedLab): Promise<void> {
    if ((await this.#holdInRealTime(lab, 'pause')) !== 'resume') this.#end();
  }

  /** Holds the lab before its teardown, if that was requested. Call it after the last event. */
  async holdAfterRun(lab: StartedLab, reason: RunEndReason): Promise<void> {
    if (reason === 'interrupted' || reason === 'bug') return;
    if (existsSync(join(this.#context.directory, KEEP_LAB_FILE))) {
      await this.#holdInRealTime(lab, 'end');
    } else if (reason === 'never-ready' && !this.#isScheduled) {
      // With the boot time as the origin, a request for time 0 is due immediately.
      const delayNs = this.#context.file.holdAtNs === undefined ? undefined : 0;
      this.#scheduleDebugHold(lab, Number(process.hrtime.bigint()), delayNs, 'end');
      await sleep(5);
      await this.#released;
    }
  }

  /** Resolves immediately unless `chaos debug` holds the lab. */
  async released(): Promise<void> {
    await this.#released;
  }

  #scheduleDebugHold(
    lab: StartedLab,
    sinceOriginNs: number,
    delayNs: number | undefined,
    cause: HoldCause,
  ): void {
    const hold = (): void => {
      this.#released ??= this.#holdForDebug(lab, cause).then(() => this.#end(), this.#context.end);
    };
    this.#isScheduled = true;
    if (this.#context.file.clock === 'warp') {
      process.on('SIGUSR2', hold);
      setKernelTimeOrigin(Math.max(0, Number(process.hrtime.bigint()) - sinceOriginNs));
    } else if (delayNs !== undefined) setTimeout(hold, Math.max(0, Math.ceil(delayNs / 1e6)));
  }

  /** The kernel has already switched to real time. */
  async #holdForDebug(lab: StartedLab, cause: HoldCause): Promise<void> {
    if (cause === 'request') {
      this.#context.freezeTimeline();
      await sleep(FLUSH_AFTER_MS);
      this.#context.flushEvents();
    }
    await this.#hold(lab, cause);
  }

  async #holdInRealTime(lab: StartedLab, cause: HoldCause): Promise<'resume' | 'end'> {
    const isWarp = this.#context.file.clock === 'warp';
    if (isWarp) setRealTime(true);
    try {
      return await this.#hold(lab, cause);
    } finally {
      if (isWarp) setRealTime(false);
    }
  }

  async #hold(lab: StartedLab, cause: HoldCause): Promise<'resume' | 'end'> {
    const { file, runner } = this.#context;
    // The console would echo the runner's lines into the engine's messages.
    if (file.kernel === 'embedded') {
      execFileSync('stty', ['-echo'], { stdio: ['inherit', 'ignore', 'inherit'] });
    }
    if (this.#isInterrupted) return 'end';
    // The stall watchdog needs a clock that moves, even when the lab is idle.
    const keepClockMovingTimer = setInterval(() => undefined, 1000);
    return new Promise((resolve) => {
      const release = (outcome: 'resume' | 'end'): void => {
        clearInterval(keepClockMovingTimer);
        stopServing();
        resolve(outcome);
      };
      const stopServing = serveLabViaRunner(lab, runner, () => release('end'));
      runner.onResume(() => release('resume'));
      runner.onInterrupt(() => release('end'));
      runner.send({ type: 'held', cause });
    });
  }

  #end(): void {
    this.#context.end(new ChaosError('interrupted', 'interrupted'));
  }
}
