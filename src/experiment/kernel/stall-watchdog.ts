import { setTimeout as sleep } from 'node:timers/promises';
import { getOrCreate, increment } from '../../base/collections/maps.ts';
import { processTreeCpuMs, isTreeRunnable } from '../../base/linux/process/processes.ts';
import type { Stall } from './sandbox.ts';
import type { SandboxProcess } from './sandbox-process.ts';

const SAMPLE_COUNT = 5;
const SAMPLE_INTERVAL_MS = 100;
const MAX_STACK_LINES = 12;
/** The maximum number of links to report for a forwarding loop. */
const MAX_BUSIEST_LINKS = 6;

/**
 * Kills a sandbox whose lab time has stopped. With the warp clock, a busy loop without system calls stops lab time and
 * all timers in the guest, so the watchdog runs outside. If the engine is silent for `stallAfterMs` and lab time has
 * not advanced, the watchdog records the running process and kills the sandbox.
 * A clock that advances slowly is not a stall. Neither is a sandbox that gets too little CPU time on a busy machine,
 * because a large lab can need a lot of CPU time while lab time stands still.
 */
export function watchForStall(sandbox: SandboxProcess, stallAfterMs: number): void {
  let messageCount = 0;
  /** The lab time at the midpoint of the silent period. */
  let clockMs: number | undefined;
  let cpuMs = 0;
  let sinceMs = performance.now();
  const baselineTimer = setTimeout(() => void sampleBaseline(), stallAfterMs / 2);
  const stallTimer = setTimeout(() => void handleSilence(), stallAfterMs);
  const restartTimers = (): void => {
    sinceMs = performance.now();
    baselineTimer.refresh();
    stallTimer.refresh();
  };
  async function sampleBaseline(): Promise<void> {
    cpuMs = processTreeCpuMs(sandbox.pid);
    clockMs = (await sampleKernelStatus(sandbox, 1)).clockMs.at(-1);
  }
  async function handleSilence(): Promise<void> {
    const before = messageCount;
    const status = await sampleKernelStatus(sandbox, SAMPLE_COUNT);
    // Messages arrived after all: this process was stopped, or the machine was suspended.
    if (messageCount !== before) return;
    const nowMs = status.clockMs.at(-1);
    if (nowMs !== undefined && clockMs !== undefined && nowMs > clockMs) {
      restartTimers();
      return;
    }
    const silentMs = performance.now() - sinceMs;
    const usedMs = processTreeCpuMs(sandbox.pid) - cpuMs;
    if (isStarved({ usedMs, isRunnable: isTreeRunnable(sandbox.pid) }, silentMs, stallAfterMs)) {
      stallTimer.refresh();
      return;
    }
    sandbox.stall = { wallMs: Math.round(silentMs), ...status.diagnose() };
    sandbox.kill();
  }
  sandbox.onMessage(() => {
    messageCount++;
    restartTimers();
  });
  void sandbox.exited.then(() => {
    clearTimeout(baselineTimer);
    clearTimeout(stallTimer);
  });
  baselineTimer.unref();
  stallTimer.unref();
}

/** A sandbox that used less than this fraction of a CPU and is not runnable is blocked, not starved. */
const IDLE_CPU_RATIO = 0.01;
/** A busy loop that has a whole CPU uses about half of the stall timeout after the baseline sample. */
const BUSY_CPU_RATIO = 0.45;

/**
 * Returns whether the sandbox has work to do but did not get enough CPU time. `usedMs` is its CPU time since the
 * baseline sample, which is taken after `stallAfterMs / 2` of silence.
 */
export function isStarved(
  { usedMs, isRunnable }: { readonly usedMs: number; readonly isRunnable: boolean },
  silentMs: number,
  stallAfterMs: number,
): boolean {
  const isIdle = !isRunnable && usedMs < IDLE_CPU_RATIO * (silentMs - stallAfterMs / 2);
  return !isIdle && usedMs < BUSY_CPU_RATIO * stallAfterMs;
}

/**
 * Samples the kernel's status. On SIGUSR2, the kernel prints the running process, its code location, the clock and the
 * receive counters of all devices to standard error. This works even while it holds locks (kernel patch 0004).
 */
async function sampleKernelStatus(sandbox: SandboxProcess, samples: number): Promise<KernelStatusSamples> {
  const status = new KernelStatusSamples();
  const stopListening = sandbox.onDiagnostic((line) => status.addLine(line));
  for (let sample = 0; sample < samples; sample++) {
    if (!sandbox.requestStatus()) break;
    await sleep(SAMPLE_INTERVAL_MS);
  }
  stopListening();
  return status;
}

/** Combines several status reports of the kernel. */
export class KernelStatusSamples {
  /** The lab time of each sample. */
  readonly clockMs: number[] = [];
  readonly #processCounts = new Map<string, number>();
  readonly #receiveCountersByDevice = new Map<string, { readonly first: number; last: number }>();
  #stack: string[] = [];
  #location = '';

  addLine(line: string): void {
    const [word, ...rest] = line.split(' ');
    switch (word) {
      case 'running:': {
        const running = /^running: (comm=.* pid=\d+) tgid=\d+ (.*)$/.exec(line);
        if (running?.[1] === undefined) return;
        increment(this.#processCounts, running[1]);
        this.#location = running[2] ?? '';
        this.#stack = [];
        return;
      }
      case 'running-stack:':
        this.#stack.push(rest.join(' '));
        return;
      case 'running-clock:':
        this.clockMs.push(Number(rest[0]));
        return;
      case 'running-frames:': {
        const [device = '', count = '0'] = rest;
        const frames = Number(count);
        const counter = getOrCreate(this.#receiveCountersByDevice, device, () => ({ first: frames, last: frames }));
        counter.last = frames;
        return;
      }
      default:
    }
  }

  /**
   * Lists the sampled processes, most frequent first, with the kernel stack of the last sample and the links on which
   * frames circulated.
   */
  diagnose(): Pick<Stall, 'culprit' | 'busiest'> {
    const names = [...this.#processCounts]
      .sort((a, b) => b[1] - a[1])
      .map(([name, n]) => `${name} (${n} of ${SAMPLE_COUNT})`);
    if (names.length === 0) return { culprit: 'the guest did not respond, so the kernel itself is stuck', busiest: [] };
    const stack = this.#stack.slice(0, MAX_STACK_LINES).join(' < ');
    return { culprit: `${names.join(', ')}; ${this.#location}; stack: ${stack}`, busiest: this.#findBusiestLinks() };
  }

  /** Finds the links by device name. For example, the devices of the first link are `w1a` and `w1b`. */
  #findBusiestLinks(): Stall['busiest'] {
    const frames = new Map<number, number>();
    for (const [device, { first, last }] of this.#receiveCountersByDevice) {
      const linkNumber = /^w(\d+)[ab]$/.exec(device)?.[1];
      if (linkNumber === undefined || last === first) continue;
      increment(frames, Number(linkNumber), last - first);
    }
    const links = [...frames].sort((a, b) => b[1] - a[1] || a[0] - b[0]);
    return links.slice(0, MAX_BUSIEST_LINKS).map(([linkNumber]) => linkNumber);
  }
}
