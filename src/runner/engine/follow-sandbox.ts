import type { Plan } from '../../plan/plan.ts';
import type { EngineMessage } from '../../record/engine-message.ts';
import type { Sandbox, SandboxExit } from '../../kernel/sandbox.ts';
import type { RunFile } from '../../record/run-file.ts';
import type { Caller, Progress } from '../caller.ts';
import { RunHolds } from '../held-lab/run-holds.ts';
import { ClockWatch } from './clock-watch.ts';
import type { Footprint } from '../machine/fingerprint.ts';
import type { HostLog } from '../host-log.ts';
import type { InterruptSignal, Interrupts } from '../interrupts.ts';

/** How long the engine may take to end in good order once it has been asked. */
const GRACE_MS = 20_000;
const LOOK_EVERY_MS = 500;
const PROGRESS_EVERY_MS = 250;

/** Looking at every process of the machine takes its time: no more than a fiftieth of it all. */
const PAUSE_PER_LOOK = 50;

/** what set-up, tear-down and a slow machine may take on top of the lab time */
const SPARE_MS = 10 * 60_000;
/** Hundreds of routers that meet for the first time are minutes of work, and more beside others. */
const SPARE_PER_NODE_MS = 10_000;

/** A timer of Node that is set for longer (a week of lab time makes a limit of four) fires at once. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

export interface Following {
  /** of the run, as people know it */
  readonly directory: string;
  readonly run: RunFile;
  readonly environment: Caller['environment'];
  readonly sandbox: Sandbox;
  readonly footprint: Footprint;
  readonly hostLog: HostLog;
  readonly interrupts: Interrupts;
  readonly progress: Progress;
  /** it acts outside of its sandbox, and what it does there is undone by a watchdog */
  readonly hasWatchdog: boolean;
}

export interface SandboxEnd {
  readonly exit: SandboxExit;
  /** why we killed it; null: it ended by itself */
  readonly killed: string | null;
  /** it was asked to end before its time */
  readonly asked: boolean;
  /** the engine said that it was done */
  readonly done: Extract<EngineMessage, { type: 'done' }> | null;
}

/** Follow a sandbox to its end: messages to the terminal, wall-clock facts to host.ndjson, interrupts to the engine. */
export async function followSandbox(following: Following): Promise<SandboxEnd> {
  const { run, sandbox, footprint, hostLog, interrupts, progress } = following;
  let done: SandboxEnd['done'] = null;
  const killer = new Killer(following);
  const recordMessage = messageRecorder(hostLog, following.directory);
  using limits = new Limits(run.plan, killer);
  using holds = new RunHolds({
    ...following,
    onRelease(cause) {
      limits.resume();
      if (cause === 'pause') progress.say('resuming');
      else if (run.holdAtNs !== undefined) killer.expectEnd('released');
    },
  });
  sandbox.onLine((line) => {
    const message = parseMessage(line);
    if (message === undefined) return;
    limits.hear(message);
    if (holds.hear(message)) return;
    recordMessage(message);
    progress.message(message);
    if (message.type === 'done') done = message;
  });
  footprint.look();
  const clock = new ClockWatch();
  let nextLookMs = 0;
  const looking = setInterval(() => {
    const startMs = performance.now();
    if (startMs >= nextLookMs) {
      footprint.look();
      const endMs = performance.now();
      nextLookMs = endMs + PAUSE_PER_LOOK * (endMs - startMs);
    }
    const byMs = clock.look();
    if (byMs !== 0 && holds.cause !== 'end') hostLog.add({ type: 'clock-set', byMs });
  }, LOOK_EVERY_MS);
  const stopListening = interrupts.listen({
    // After the last event there is nothing left to interrupt.
    first: (signal) => (holds.cause === 'end' ? holds.release() : killer.interrupt(signal)),
    second: (signal) => killer.killNow(signal),
  });
  try {
    const exit = await sandbox.exited;
    if (exit.stall !== null) hostLog.add({ type: 'stall', ...exit.stall });
    hostLog.add({ type: 'engine-ended', code: exit.code, signal: exit.signal });
    return { exit, killed: killer.reason, asked: killer.asked, done };
  } finally {
    clearInterval(looking);
    killer.dispose();
    stopListening();
  }
}

/** Everything has a limit: the scenario's own, or four times what it can take at most. */
export function wallLimitMs(
  plan: Pick<Plan, 'ready' | 'longestNs' | 'wallLimitNs' | 'topology'>,
): number {
  const longestMs = (plan.ready.withinNs + plan.ready.holdNs + plan.longestNs) / 1e6;
  const spareMs = SPARE_MS + SPARE_PER_NODE_MS * plan.topology.nodes.length;
  const limitMs = plan.wallLimitNs === null ? 4 * longestMs + spareMs : plan.wallLimitNs / 1e6;
  return Math.min(limitMs, LONGEST_TIMER_MS);
}

/** The limits on wall time and lab time. The time in a hold does not count. */
class Limits implements Disposable {
  readonly #killer: Killer;
  #wallLeftMs: number;
  /** in warp an engine that forgot to end would run for years */
  #labLimitMs: number;
  #sinceMs = 0;
  /** undefined during a hold */
  #timer: NodeJS.Timeout | undefined;

  constructor(plan: Plan, killer: Killer) {
    this.#killer = killer;
    this.#wallLeftMs = wallLimitMs(plan);
    this.#labLimitMs = plan.longestNs / 1e6 + SPARE_MS;
    this.#start();
  }

  hear(message: EngineMessage): void {
    if (this.#timer === undefined) return;
    if (message.type === 'beat' && message.labMs > this.#labLimitMs) {
      this.#killer.kill('lab time ran far past the end of the timeline');
    } else if (message.type === 'held') {
      this[Symbol.dispose]();
      this.#wallLeftMs -= performance.now() - this.#sinceMs;
      this.#sinceMs = performance.now();
    }
  }

  resume(): void {
    this.#labLimitMs += performance.now() - this.#sinceMs;
    this.#start();
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  #start(): void {
    this.#sinceMs = performance.now();
    this.#timer = setTimeout(
      () => this.#killer.ask('wall-clock limit reached'),
      Math.max(0, this.#wallLeftMs),
    );
  }
}

function parseMessage(line: string): EngineMessage | undefined {
  try {
    return JSON.parse(line) as EngineMessage;
  } catch {
    return undefined; // cut off by a kill
  }
}

/** Progress is a beat per lab second, thousands a wall second in warp: a few of them say as much. */
function messageRecorder(hostLog: HostLog, directory: string): (message: EngineMessage) => void {
  let nextMs = 0;
  return (message) => {
    if (message.type === 'late') {
      hostLog.add({ type: 'late', count: message.count, maxMs: message.maxMs });
    } else if (message.type === 'stood-still') {
      hostLog.add({ type: 'stood-still', t: message.labMs * 1e6, ms: message.ms });
    } else if (message.type === 'log-failed') {
      hostLog.add({ type: 'log-failed', message: logFailure(message.code, directory) });
    }
    if (message.type !== 'beat' || performance.now() < nextMs) return;
    nextMs = performance.now() + PROGRESS_EVERY_MS;
    hostLog.add({ type: 'progress', t: Math.round(message.labMs * 1e6) });
  };
}

/** The engine knows the directory by another name. */
function logFailure(code: string, directory: string): string {
  if (code === 'ENOSPC') return `no space left in ${directory}`;
  if (code === 'EDQUOT') return `disk quota exceeded in ${directory}`;
  return `cannot write to events.ndjson in ${directory} (${code})`;
}

/** Asks the engine to end, waits its grace, kills it; a second interrupt kills at once. */
class Killer {
  readonly #following: Following;
  #grace: NodeJS.Timeout | undefined;
  #reason: string | null = null;

  constructor(following: Following) {
    this.#following = following;
  }

  get asked(): boolean {
    return this.#grace !== undefined || this.#reason !== null;
  }

  get reason(): string | null {
    return this.#reason;
  }

  interrupt(signal: InterruptSignal): void {
    this.#following.hostLog.add({ type: 'interrupt', signal, second: false });
    this.ask(signal === 'SIGINT' ? 'interrupted' : 'terminated');
  }

  ask(why: string): void {
    this.#following.progress.say(
      `${why}: clearing faults and stopping the lab (press Ctrl-C again to kill it)`,
    );
    this.#following.sandbox.send('interrupt');
    this.expectEnd(why);
  }

  expectEnd(why: string): void {
    this.#grace ??= setTimeout(
      () => this.kill(`${why}, and the engine did not stop within the grace period`),
      GRACE_MS,
    );
  }

  killNow(signal: InterruptSignal): void {
    this.#following.hostLog.add({ type: 'interrupt', signal, second: true });
    const { progress, hasWatchdog } = this.#following;
    const stays = hasWatchdog
      ? 'the watchdog will undo the changes outside the sandbox'
      : 'the lab is removed with its sandbox, so nothing remains on the host';
    progress.say(`killed: ${stays}; the run directory is incomplete`);
    this.kill('second interrupt');
  }

  dispose(): void {
    clearTimeout(this.#grace);
  }

  kill(reason: string): void {
    if (this.#reason !== null) return;
    this.#reason = reason;
    this.#following.hostLog.add({ type: 'killed', reason });
    this.#following.sandbox.kill();
  }
}
