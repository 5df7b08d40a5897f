import { setTimeout as sleep } from 'node:timers/promises';
import type { ContainerState } from '../../../model/topology/container/container-process.ts';
import type { ContainerStatus, StartedNode } from '../../../lab/drivers/lab.ts';
import { isSuspended } from '../../../base/linux/process/processes.ts';
import { NS_PER_MS } from '../../../input/scenario/units.ts';
import { markExactChange } from '../exact-change.ts';
import { instancePath } from '../signal-path.ts';
import type { WatchContext } from '../watch.ts';

export const POLL_MS = 100;
/** A result is overdue after twice the usual time between two results, plus this margin for a busy machine. */
const OVERDUE_MARGIN_MS = 1000;

interface Observation {
  readonly state: ContainerState;
  readonly isOk: boolean;
  /** When the last test began and ended, or when the container last started or resumed. */
  readonly fromMs: number;
  readonly toMs: number;
  /** The time since the observation before it. */
  readonly spacingMs: number;
}

/** Returns whether a state comes from the health check. The other states are known at every moment. */
const isTested = (state: ContainerState): boolean => ['starting', 'healthy', 'unhealthy'].includes(state);

/** Adds the pauses by faults to the status of a container, and dates the results of its health check. */
export class ObservedContainer {
  readonly name: string;
  readonly status: ContainerStatus;
  readonly okPath: string;
  readonly statePath: string;
  onChange: () => void = () => undefined;
  #pauseCount = 0;
  #pausedPid: number | undefined;
  #last: Observation | undefined;
  #lastTestedAtMs = -Infinity;
  readonly #node: StartedNode;
  readonly #context: WatchContext;

  constructor(node: StartedNode, status: ContainerStatus, context: WatchContext) {
    [this.#node, this.name, this.status] = [node, node.name, status];
    this.#context = context;
    this.okPath = instancePath(`${context.id}.ok`, node.name);
    this.statePath = instancePath(`${context.id}.state`, node.name);
    status.onChange(() => this.onChange());
    context.onPause(node.name, {
      onPause: () => {
        this.#pauseCount++;
        // A fault may pause only a child of the command.
        const pid = node.services[0]?.pid ?? null;
        if (pid !== null && isSuspended(pid)) this.#pausedPid = pid;
        this.onChange();
      },
      onResume: () => {
        if (--this.#pauseCount === 0) this.#pausedPid = undefined;
        this.onChange();
      },
    });
  }

  /**
   * Returns for how long a container has counted as ok only because its test was waiting. A test that fails during the
   * run makes the resolution coarser instead, so that the outage has a length.
   */
  getOverdueNs(hasRunEnded: boolean): number {
    const last = this.#last;
    if (last === undefined || !last.isOk || !isTested(last.state)) return 0;
    if (!hasRunEnded && isTested(this.state) && this.problem !== undefined) return 0;
    const [elapsedMs, intervalMs] = [performance.now() - last.toMs, this.status.check.intervalS * 1000];
    const isOverdue = elapsedMs > 2 * Math.max(intervalMs, last.spacingMs) + OVERDUE_MARGIN_MS;
    return isOverdue ? Math.round((elapsedMs - intervalMs) * NS_PER_MS) : 0;
  }

  /** Reports how precisely the current state is dated. Unless `isCounted`, a slow test does not affect the resolution. */
  reportTiming(nowNs: number, isCounted: boolean): void {
    const { state, status, okPath, statePath } = this;
    const { id } = this.#context;
    const last = this.#last;
    const { isOk, toMs, spacingMs } = this.#observe();
    if (last === undefined || !isCounted) return;
    const [paths, wasTested] = [[okPath, statePath, `${id}.ok`], isTested(last.state)];
    // A service may have stopped working before its container stopped, so `ok` is exact only after a certain outage.
    if (state !== last.state && !(wasTested && isTested(state))) {
      markExactChange(wasTested || last.isOk ? [statePath] : paths, nowNs, this.#context);
    }
    if (!wasTested && !isTested(state)) return;
    const changeMs = wasTested && isOk !== last.isOk ? toMs - last.fromMs : 0;
    // The interval starts when a test ends, so slow tests are further apart.
    const unseenMs = last.isOk && this.#last !== last ? spacingMs : 0;
    const resolutionMs = Math.max(status.check.intervalS * 1000, changeMs, unseenMs);
    this.#context.limitResolution(Math.round(resolutionMs) * NS_PER_MS, paths);
    if (!isOk || changeMs === 0) return;
    // The previous test may be more recent than the resolution implies, as in a start period.
    const since = nowNs - Math.ceil(changeMs * NS_PER_MS);
    for (const signal of paths) this.#context.emit(nowNs - 1, { type: 'polled', source: id, since, signal });
  }

  /** Returns the last observation again if there is neither a new result nor a new state. */
  #observe(): Observation {
    const { state } = this;
    const [nowMs, last, testedAtMs] = [performance.now(), this.#last, this.status.health?.testedAtMs ?? -Infinity];
    if (last?.state === state && testedAtMs === this.#lastTestedAtMs) return last;
    const previous = last !== undefined && isTested(last.state) ? last : { fromMs: nowMs, toMs: nowMs };
    const fromMs = Math.max(previous.fromMs, testedAtMs);
    this.#lastTestedAtMs = testedAtMs;
    this.#last = { state, isOk: this.problem === undefined, fromMs, toMs: nowMs, spacingMs: nowMs - previous.toMs };
    return this.#last;
  }

  /** Resolves when a test that started after this call has a result, or when no such test can come. */
  async waitForTest(signal: AbortSignal): Promise<void> {
    const [startMs, { health }] = [performance.now(), this.status];
    while (isTested(this.state) && this.status.health === health && (health?.testedAtMs ?? startMs) < startMs) {
      await sleep(POLL_MS, undefined, { signal });
    }
  }

  get state(): ContainerState {
    return this.#pausedPid === this.#node.services[0]?.pid ? 'paused' : this.status.state;
  }

  get problem(): string | undefined {
    const { state } = this;
    if (state === 'completed') return undefined;
    if (state === 'paused') return 'it is paused';
    return state === 'stopped' ? 'it is not running' : this.status.health?.problem;
  }
}
