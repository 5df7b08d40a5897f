import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import { listStoppedNodes } from '../../../experiment/plan/steps/fault-scope.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import type { EngineMessage } from '../../../model/events/engine-message.ts';
import type { Computation } from '../../../model/events/host-events.ts';
import { setFairTimeout } from '../../../experiment/kernel/fair-timeout.ts';
import type { SandboxExit } from '../../../experiment/kernel/sandbox.ts';
import { LabHoldController, type HoldControllerContext } from '../held-lab/run-holds.ts';
import { ClockJumpDetector } from './clock-jump-detector.ts';
import type { SandboxProcessTracker } from '../machine/sandbox-processes.ts';
import type { HostLog } from '../directory/host-log.ts';
import type { InterruptSignal, Interrupts } from '../interrupts.ts';
import { readRunSecrets } from '../directory/read-run-secrets.ts';

/** The time that the engine gets to shut down cleanly after a stop request. */
const SHUTDOWN_GRACE_MS = 20_000;
const POLL_INTERVAL_MS = 500;
const PROGRESS_INTERVAL_MS = 250;

/** Scanning all processes is slow. The pause after a scan is this many times longer than the scan itself. */
const SCAN_PAUSE_FACTOR = 50;

/** The time allowed on top of the lab time for setup, teardown and a slow machine. */
const TIME_LIMIT_MARGIN_MS = 10 * 60_000;
/**
 * Extra time per node. The initial convergence of hundreds of routers takes minutes, and longer if other runs share the
 * machine.
 */
const TIME_LIMIT_MARGIN_PER_NODE_MS = 10_000;

/** Extra time to pull and boot vendor images. */
const DEPLOYMENT_MARGIN_MS = 60 * 60_000;

/**
 * The longest delay of a Node.js timer (about 25 days). A longer timer fires immediately. A scenario with one week of
 * lab time would exceed it.
 */
const MAX_TIMER_MS = 2 ** 31 - 1;

export interface SupervisionContext extends Omit<HoldControllerContext, 'onRelease'> {
  readonly processTracker: SandboxProcessTracker;
  readonly interrupts: Interrupts;
  /** True if the run makes changes outside its sandbox, which a watchdog undoes. */
  readonly hasWatchdog: boolean;
}

export interface SandboxEnd {
  readonly exit: SandboxExit;
  /** The reason why the runner killed the sandbox, or null if it ended by itself. */
  readonly killReason: string | null;
  /** True if the engine was asked to stop early. */
  readonly wasStopRequested: boolean;
  /** The engine's `done` message, if it sent one. */
  readonly done: Extract<EngineMessage, { type: 'done' }> | null;
}

/**
 * Supervises a sandbox until it ends. Passes its messages to the progress listener, records host events in host.ndjson,
 * and forwards interrupts to the engine.
 */
export async function superviseSandbox(context: SupervisionContext): Promise<SandboxEnd> {
  const { run, sandbox, processTracker, hostLog, interrupts, progress } = context;
  let done: SandboxEnd['done'] = null;
  const stopper = new EngineStopper(context);
  const recordMessage = createMessageRecorder(hostLog, context.directory);
  using limits = new RunTimeLimits(run.plan, stopper);
  using holds = new LabHoldController({
    ...context,
    onRelease(cause) {
      limits.resume();
      if (cause === 'pause') progress.print('resuming');
      else if (run.holdAtNs !== undefined) stopper.startGracePeriod('released');
    },
  });
  const secrets = readRunSecrets(run, context.directory);
  sandbox.onLine((line) => {
    const message = tryParseJson(line) as EngineMessage | Computation | undefined;
    // A kill may have truncated the line.
    if (message === undefined) return;
    if (message.type === 'computed') {
      hostLog.add(message);
      return;
    }
    limits.handleMessage(message);
    if (holds.handleMessage(message)) return;
    recordMessage(message);
    progress.handleMessage(['event', 'progress'].includes(message.type) ? secrets.maskData(message) : message);
    if (message.type === 'done') done = message;
  });
  processTracker.scan();
  const clock = new ClockJumpDetector();
  let nextScanMs = 0;
  const pollTimer = setInterval(() => {
    const startMs = performance.now();
    if (startMs >= nextScanMs) {
      processTracker.scan();
      const endMs = performance.now();
      nextScanMs = endMs + SCAN_PAUSE_FACTOR * (endMs - startMs);
    }
    const jumpMs = clock.poll();
    if (jumpMs !== 0 && holds.cause !== 'end') hostLog.add({ type: 'clock-set', byMs: jumpMs });
  }, POLL_INTERVAL_MS);
  using _listener = interrupts.listen({
    // If the lab is only kept up after the run has ended, an interrupt just releases the lab.
    onFirstInterrupt: (signal) => (holds.cause === 'end' ? holds.release() : stopper.interrupt(signal)),
    onSecondInterrupt: (signal) => stopper.killNow(signal),
  });
  try {
    const exit = await sandbox.exited;
    if (exit.stall !== null) hostLog.add({ type: 'stall', ...exit.stall });
    hostLog.add({ type: 'engine-ended', code: exit.code, signal: exit.signal });
    return {
      exit,
      killReason: stopper.killReason,
      wasStopRequested: stopper.wasStopRequested,
      done,
    };
  } finally {
    clearInterval(pollTimer);
    stopper.dispose();
  }
}

/**
 * Returns the wall-clock limit of a run: the scenario's limit, or four times its longest possible duration plus a
 * margin.
 */
export function computeWallLimitMs(
  plan: Pick<Plan, 'ready' | 'longestNs' | 'wallLimitNs' | 'topology' | 'steps'>,
): number {
  const longestMs = (plan.ready.withinNs + plan.ready.holdNs + plan.longestNs) / 1e6;
  const marginMs = getMarginMs(plan) + TIME_LIMIT_MARGIN_PER_NODE_MS * plan.topology.nodes.length;
  const limitMs = plan.wallLimitNs === null ? 4 * longestMs + marginMs : plan.wallLimitNs / 1e6;
  return Math.min(limitMs, MAX_TIMER_MS);
}

/** A vendor node takes as long to boot again as it takes to deploy. */
function getMarginMs({ topology: { attached }, steps }: Pick<Plan, 'topology' | 'steps'>): number {
  const hasReboot = attached !== undefined && listStoppedNodes(steps).length > 0;
  return TIME_LIMIT_MARGIN_MS + DEPLOYMENT_MARGIN_MS * (Number(attached?.deploy !== undefined) + Number(hasReboot));
}

/**
 * Enforces the limits on wall time and lab time. Time does not count while the lab is paused or kept up for the user.
 */
class RunTimeLimits implements Disposable {
  readonly #stopper: EngineStopper;
  #remainingWallMs: number;
  /**
   * The limit on lab time. With the warp clock (virtual time), an engine that fails to stop would run for years of lab
   * time.
   */
  #labLimitMs: number;
  #periodStartMs = 0;
  /** The timer for the wall-clock limit. Undefined while the lab is paused or kept up. */
  #timer: NodeJS.Timeout | undefined;

  constructor(plan: Plan, stopper: EngineStopper) {
    this.#stopper = stopper;
    this.#remainingWallMs = computeWallLimitMs(plan);
    this.#labLimitMs = Math.max(plan.ready.withinNs, plan.longestNs) / 1e6 + getMarginMs(plan);
    this.#start();
  }

  handleMessage(message: EngineMessage): void {
    if (this.#timer === undefined) return;
    if (message.type === 'beat' && message.labMs > this.#labLimitMs) {
      this.#stopper.kill('lab time ran far past the end of the timeline');
    } else if (message.type === 'hold-started') {
      this[Symbol.dispose]();
      this.#remainingWallMs -= performance.now() - this.#periodStartMs;
      this.#periodStartMs = performance.now();
    }
  }

  resume(): void {
    this.#labLimitMs += performance.now() - this.#periodStartMs;
    this.#start();
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  #start(): void {
    this.#periodStartMs = performance.now();
    this.#timer = setTimeout(() => this.#stopper.stopAtWallLimit(), Math.max(0, this.#remainingWallMs));
  }
}

/**
 * Returns a function that records engine messages in host.ndjson. Heartbeat messages (`beat`) are throttled, because
 * virtual time produces thousands per second.
 */
function createMessageRecorder(hostLog: HostLog, directory: string): (message: EngineMessage) => void {
  let nextRecordMs = 0;
  return (message) => {
    if (message.type === 'late') {
      hostLog.add({ type: 'late', count: message.count, maxMs: message.maxMs });
    } else if (message.type === 'stood-still') {
      hostLog.add({ type: 'stood-still', t: message.labMs * 1e6, ms: message.ms });
    } else if (message.type === 'log-failed') {
      hostLog.add({ type: 'log-failed', message: describeLogFailure(message.code, directory) });
    }
    if (message.type !== 'beat' || performance.now() < nextRecordMs) return;
    nextRecordMs = performance.now() + PROGRESS_INTERVAL_MS;
    hostLog.add({ type: 'progress', t: Math.round(message.labMs * 1e6) });
  };
}

/** The runner formats this message, because the engine sees the directory under a different path. */
function describeLogFailure(code: string, directory: string): string {
  if (code === 'ENOSPC') return `no space left in ${directory}`;
  if (code === 'EDQUOT') return `disk quota exceeded in ${directory}`;
  return `cannot write to events.ndjson in ${directory} (${code})`;
}

/** Asks the engine to stop, and kills it after the grace period. A second interrupt kills it immediately. */
class EngineStopper {
  readonly #context: SupervisionContext;
  #graceTimer: Disposable | undefined;
  #killReason: string | null = null;

  constructor(context: SupervisionContext) {
    this.#context = context;
  }

  get wasStopRequested(): boolean {
    return this.#graceTimer !== undefined || this.#killReason !== null;
  }

  get killReason(): string | null {
    return this.#killReason;
  }

  interrupt(signal: InterruptSignal): void {
    this.#context.hostLog.add({ type: 'interrupt', signal, second: false });
    this.#requestStop(signal === 'SIGINT' ? 'interrupted' : 'terminated');
  }

  stopAtWallLimit(): void {
    this.#context.hostLog.add({ type: 'wall-limit', limitMs: computeWallLimitMs(this.#context.run.plan) });
    this.#requestStop('wall-clock limit reached');
  }

  #requestStop(cause: string): void {
    this.#context.progress.print(`${cause}: clearing faults and stopping the lab (press Ctrl-C again to kill it)`);
    this.#context.sandbox.send('interrupt');
    this.startGracePeriod(cause);
  }

  startGracePeriod(cause: string): void {
    this.#graceTimer ??= setFairTimeout(this.#context.sandbox.pid, SHUTDOWN_GRACE_MS, () =>
      this.kill(`${cause}, and the engine did not stop within the grace period`),
    );
  }

  killNow(signal: InterruptSignal): void {
    this.#context.hostLog.add({ type: 'interrupt', signal, second: true });
    const { progress, hasWatchdog } = this.#context;
    const consequence = hasWatchdog
      ? 'the watchdog will undo the changes outside the sandbox'
      : 'the lab is removed with its sandbox, so nothing remains on the host';
    progress.print(`killed: ${consequence}; the run directory is incomplete`);
    this.kill('second interrupt');
  }

  dispose(): void {
    this.#graceTimer?.[Symbol.dispose]();
  }

  kill(reason: string): void {
    if (this.#killReason !== null) return;
    this.#killReason = reason;
    this.#context.hostLog.add({ type: 'killed', reason });
    this.#context.sandbox.kill();
  }
}
