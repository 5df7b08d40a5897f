import { setTimeout as sleep } from 'node:timers/promises';
import { processTreeCpuMs, isTreeRunnable } from '../linux/process/processes.ts';
import type { Stall } from './sandbox.ts';
import type { SandboxProcess } from './sandbox-process.ts';

const SAMPLES = 5;
const SAMPLE_INTERVAL_MS = 100;
const STACK_LINES = 12;
/** of wires that frames went round on */
const MAX_BUSIEST_WIRES = 6;

/**
 * In the warp clock a loop without a system call stops lab time for ever, and with it every timer inside. So somebody
 * outside watches: when the engine has said nothing for so long, and the clock inside does not move, the culprit is
 * asked for, and the sandbox ends. A clock that moves is slow, by the lab's work or by the machine's: no stall. Nor is it
 * one as long as the sandbox did not get its time of a busy machine: a large lab has much to do in one moment.
 */
export function watchForStall(sandbox: SandboxProcess, stallAfterMs: number): void {
  let messageCount = 0;
  /** the clock inside, as it was when the silence had lasted for a while */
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
    const status = await sampleKernelStatus(sandbox, SAMPLES);
    // it was we who did not listen: this process was stopped, or the machine slept
    if (messageCount !== before) return;
    const nowMs = status.clockMs.at(-1);
    if (nowMs !== undefined && clockMs !== undefined && nowMs > clockMs) {
      restartTimers();
      return;
    }
    const silentMs = performance.now() - sinceMs;
    const usedMs = processTreeCpuMs(sandbox.pid) - cpuMs;
    if (isStarved({ usedMs, wantsCpu: isTreeRunnable(sandbox.pid) }, silentMs, stallAfterMs)) {
      stallTimer.refresh();
      return;
    }
    sandbox.stall = { wallMs: Math.round(silentMs), ...status.culprit() };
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

/** What had less than this share of a CPU, and wants none, waits for something that does not come. */
const IDLE_CPU_RATIO = 0.01;

/**
 * Has it work to do, and did not get the time for it?
 * @param cpu its time since half of `stallAfterMs` had passed in silence, and whether it waits for more
 */
export function isStarved(
  { usedMs, wantsCpu }: { readonly usedMs: number; readonly wantsCpu: boolean },
  silentMs: number,
  stallAfterMs: number,
): boolean {
  const isIdle = !wantsCpu && usedMs < IDLE_CPU_RATIO * (silentMs - stallAfterMs / 2);
  return !isIdle && usedMs < 0.45 * stallAfterMs;
}

/**
 * The kernel answers SIGUSR2 on its standard error with who runs and where, its clock, and what each network device has
 * received (recipe patch 4), whatever it holds.
 */
async function sampleKernelStatus(
  sandbox: SandboxProcess,
  samples: number,
): Promise<KernelStatusSamples> {
  const status = new KernelStatusSamples();
  const stopListening = sandbox.onDiagnostic((line) => status.addLine(line));
  for (let sample = 0; sample < samples; sample++) {
    if (!sandbox.requestStatus()) break;
    await sleep(SAMPLE_INTERVAL_MS);
  }
  stopListening();
  return status;
}

/** What a few samples say together. */
export class KernelStatusSamples {
  /** lab time at each sample */
  readonly clockMs: number[] = [];
  readonly #processCounts = new Map<string, number>();
  readonly #received = new Map<string, { readonly first: number; last: number }>();
  #stack: string[] = [];
  #location = '';

  addLine(line: string): void {
    const [word, ...rest] = line.split(' ');
    switch (word) {
      case 'running:': {
        const running = /^running: (comm=.* pid=\d+) tgid=\d+ (.*)$/.exec(line);
        if (running?.[1] === undefined) return;
        this.#processCounts.set(running[1], (this.#processCounts.get(running[1]) ?? 0) + 1);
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
        const known = this.#received.get(device);
        if (known === undefined)
          this.#received.set(device, { first: Number(count), last: Number(count) });
        else known.last = Number(count);
        return;
      }
      default:
    }
  }

  /** The most frequent process first; its kernel stack from the last sample; the wires that frames went round on. */
  culprit(): Pick<Stall, 'culprit' | 'busiest'> {
    const names = [...this.#processCounts]
      .sort((a, b) => b[1] - a[1])
      .map(([name, n]) => `${name} (${n} of ${SAMPLES})`);
    if (names.length === 0)
      return { culprit: 'the guest did not respond, so the kernel itself is stuck', busiest: [] };
    const stack = this.#stack.slice(0, STACK_LINES).join(' < ');
    return {
      culprit: `${names.join(', ')}; ${this.#location}; stack: ${stack}`,
      busiest: this.#busiest(),
    };
  }

  /** The room's devices are `w1a` and `w1b`, of the first link of the lab. */
  #busiest(): Stall['busiest'] {
    const frames = new Map<number, number>();
    for (const [device, { first, last }] of this.#received) {
      const wire = /^w(\d+)[ab]$/.exec(device)?.[1];
      if (wire === undefined || last === first) continue;
      frames.set(Number(wire), (frames.get(Number(wire)) ?? 0) + last - first);
    }
    const wires = [...frames].sort((a, b) => b[1] - a[1] || a[0] - b[0]);
    return wires.slice(0, MAX_BUSIEST_WIRES).map(([wire]) => wire);
  }
}
