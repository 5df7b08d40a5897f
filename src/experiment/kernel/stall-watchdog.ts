import { setTimeout as sleep } from 'node:timers/promises';
import { increment } from '../../base/collections/maps.ts';
import { setFairTimeout } from './fair-timeout.ts';
import type { Stall } from './sandbox.ts';
import type { SandboxProcess } from './sandbox-process.ts';

const SAMPLE_COUNT = 5;
const SAMPLE_INTERVAL_MS = 100;
const REPLY_TIMEOUT_MS = 1000;
const MAX_STACK_LINES = 12;
/** The maximum number of links to report for a forwarding loop. */
const MAX_BUSIEST_LINKS = 6;

/**
 * Kills a sandbox whose lab time has stopped. With the warp clock, a busy loop without system calls stops lab time and
 * all timers in the guest, so the watchdog runs outside. If the engine is silent for `stallAfterMs` and lab time has
 * not advanced, the watchdog records the running process and kills the sandbox.
 * A clock that advances slowly is not a stall. Neither is a sandbox that the machine holds up, however long that lasts.
 */
export function watchForStall(sandbox: SandboxProcess, stallAfterMs: number): void {
  let inspection: AbortController | undefined;
  let sinceMs = performance.now();
  const silenceTimer = setTimeout(() => void inspect(), stallAfterMs / 2).unref();
  const noteProgress = (): void => {
    inspection?.abort();
    inspection = undefined;
    sinceMs = performance.now();
    silenceTimer.refresh();
  };
  async function inspect(): Promise<void> {
    inspection = new AbortController();
    const { signal } = inspection;
    const before = await sampleKernelStatus(sandbox, 1, signal);
    await waitFairly(sandbox, stallAfterMs / 2, signal);
    const after = await sampleKernelStatus(sandbox, SAMPLE_COUNT, signal);
    if (signal.aborted) return;
    // A kernel that was still booting has no earlier time.
    if ((after.clockMs.at(-1) ?? -1) > (before.clockMs.at(-1) ?? -1)) return noteProgress();
    sandbox.stall = { wallMs: Math.round(performance.now() - sinceMs), ...after.diagnose() };
    sandbox.kill();
  }
  sandbox.onMessage(noteProgress);
  void sandbox.exited.then(() => {
    clearTimeout(silenceTimer);
    inspection?.abort();
  });
}

/** Resolves when the sandbox has had this much time, or when the signal aborts. */
function waitFairly({ pid }: SandboxProcess, timeoutMs: number, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const timeout = setFairTimeout(pid, timeoutMs, resolve, Infinity);
    signal.addEventListener('abort', () => {
      timeout[Symbol.dispose]();
      resolve();
    });
  });
}

/**
 * Samples the kernel's status. On SIGUSR2, the kernel prints the running process, its code location, the clock and the
 * receive counters of all devices to standard error. This works even while it holds locks (kernel patch 0004).
 */
async function sampleKernelStatus(
  sandbox: SandboxProcess,
  samples: number,
  signal: AbortSignal,
): Promise<KernelStatusSamples> {
  const status = new KernelStatusSamples();
  let pendingReply = new AbortController();
  signal.addEventListener('abort', () => pendingReply.abort());
  const stopListening = sandbox.onDiagnostic((line) => {
    status.addLine(line);
    if (line === 'running-end') pendingReply.abort();
  });
  for (let sample = 0; sample < samples && !signal.aborted && sandbox.requestStatus(); sample++) {
    pendingReply = new AbortController();
    await waitFairly(sandbox, REPLY_TIMEOUT_MS, pendingReply.signal);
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
        const counter = this.#receiveCountersByDevice.getOrInsertComputed(device, () => ({
          first: frames,
          last: frames,
        }));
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
