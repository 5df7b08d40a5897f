import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import type { StartedLab } from '../../lab/drivers/lab.ts';
import type { SetupInput } from '../run-file/engine-input.ts';
import { KEEP_LAB_FILE, type HoldCause } from '../../model/events/engine-message.ts';
import type { RunEndReason } from '../../model/events/events.ts';
import { serveLabViaRunner } from './lab-server.ts';
import { disableConsoleEcho, type RunnerChannel } from './runner-channel.ts';

/**
 * The sysfs directory with the parameters that kernel patch 0018 adds. They work only with the warp clock, and not from
 * inside a node.
 */
const KERNEL_TIME_PARAMETERS = '/sys/module/um_time/parameters';

/**
 * Switches a run from the warp clock to real time, or back. In real time, the kernel sleeps while the lab is idle
 * instead of skipping ahead, and input from the runner wakes it up.
 */
function setRealTime(isEnabled: boolean): void {
  writeFileSync(`${KERNEL_TIME_PARAMETERS}/real_time`, isEnabled ? 'Y' : 'N');
}

/**
 * Tells the kernel when the lab became ready. If the runner has requested a hold at some time after ready, the kernel
 * switches to real time at that moment and sends SIGUSR2 to this process.
 * @param monotonicNs a value of `process.hrtime`
 */
function setKernelTimeOrigin(monotonicNs: number): void {
  writeFileSync(`${KERNEL_TIME_PARAMETERS}/origin_ns`, String(Math.round(monotonicNs)));
}

export interface LabHoldContext {
  readonly file: SetupInput;
  readonly directory: string;
  readonly runner: RunnerChannel;
  /** Stops the timeline permanently. */
  readonly freezeTimeline: () => void;
  readonly flushEvents: () => void;
  /** Ends the run with this error. */
  readonly end: (reason: unknown) => void;
}

/** How long to wait before flushing, because the event log buffers events for 500 ms to sort them. */
const FLUSH_AFTER_MS = 550;

/**
 * Keeps a lab running in real time so that the user can inspect it and open shells in it. This is called a hold, and it
 * implements `--pause-at`, `--keep-on-failure` and `chaos debug`.
 * With the warp clock, a replay must execute exactly the same operations as the original run. Therefore only the kernel
 * knows the hold time of `chaos debug`, and the engine checks for a request to keep the lab only after its last event.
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

  /**
   * Holds the lab for `--pause-at`, and resolves when the hold ends. If the user runs `chaos lab down` instead of
   * resuming, the run is interrupted.
   */
  async pause(lab: StartedLab): Promise<void> {
    if ((await this.#holdInRealTime(lab, 'pause')) !== 'resume') this.#end();
  }

  /** Holds the lab before its teardown, if that was requested. Call it after the last event. */
  async holdAfterRun(lab: StartedLab, reason: RunEndReason): Promise<void> {
    if (reason === 'interrupted' || reason === 'bug') return;
    if (existsSync(join(this.#context.directory, KEEP_LAB_FILE))) {
      await this.#holdInRealTime(lab, 'end');
    } else if (reason === 'never-ready' && !this.#isScheduled) {
      // The lab never became ready, so use the boot time as the origin. A hold that was requested for time 0 is then
      // due immediately.
      const delayNs = this.#context.file.holdAtNs === undefined ? undefined : 0;
      this.#scheduleDebugHold(lab, Number(process.hrtime.bigint()), delayNs, 'end');
      await sleep(5);
      await this.#released;
    }
  }

  /** Waits until a hold of `chaos debug` has ended. Resolves immediately if there is none. */
  async released(): Promise<void> {
    await this.#released;
  }

  #scheduleDebugHold(lab: StartedLab, sinceOriginNs: number, delayNs: number | undefined, cause: HoldCause): void {
    const hold = (): void => {
      this.#released ??= this.#holdForDebug(lab, cause).then(() => this.#end(), this.#context.end);
    };
    this.#isScheduled = true;
    if (this.#context.file.clock === 'warp') {
      process.on('SIGUSR2', hold);
      setKernelTimeOrigin(Math.max(0, Number(process.hrtime.bigint()) - sinceOriginNs));
    } else if (delayNs !== undefined) setTimeout(hold, Math.max(0, Math.ceil(delayNs / 1e6)));
  }

  /** Holds the lab for `chaos debug`. With the warp clock, the kernel has already switched to real time. */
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
    if (file.kernel === 'embedded') disableConsoleEcho();
    if (this.#isInterrupted) return 'end';
    // Keep a timer running, because the stall watchdog needs lab time to advance even when the lab is idle.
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
      runner.send({ type: 'hold-started', cause });
    });
  }

  #end(): void {
    this.#context.end(new ChaosError('interrupted', 'interrupted'));
  }
}
