import { setTimeout as sleep } from 'node:timers/promises';
import type { ContainerState } from '../../lab/container/container-process.ts';
import type { ContainerStatus, StartedNode } from '../../lab/lab.ts';
import { isSuspended } from '../../linux/process/processes.ts';
import { NS_PER_MS } from '../../scenario/units.ts';
import { markExactChange } from '../exact-change.ts';
import { instancePath } from '../signal-path.ts';
import type { StartWatch, WatchContext } from '../watch.ts';
import { getHealthNodes, type HealthParams } from './health.ts';

const POLL_MS = 100;

/** Returns whether a state comes from the health check. The other states are known at every moment. */
const isTested = (state: ContainerState): boolean => ['starting', 'healthy', 'unhealthy'].includes(state);

/** Starts the `health` observer. */
export const startHealth: StartWatch<HealthParams> = (params, context) => {
  const { id, lab, linkNamespace, set, signal } = context;
  const containers = getHealthNodes(params, lab.topology)
    .map((name) => lab.node(name))
    .flatMap((node) => (node.status === undefined ? [] : [new ObservedContainer(node, node.status, context)]));
  const areAllOk = (): boolean => containers.every(({ problem }) => problem === undefined);
  let [isReady, hasEnded] = [false, false];
  for (const container of containers) {
    const publish = (): void => {
      if (hasEnded) return;
      const nowNs = linkNamespace.now();
      container.reportTiming(nowNs, isReady);
      const areAllStable = containers.every(({ status }) => status.isStable);
      set(container.okPath, container.problem === undefined, nowNs);
      set(container.statePath, container.state, nowNs);
      set(`${id}.ok`, areAllOk(), nowNs);
      set(`${id}.stable`, areAllStable, nowNs);
    };
    container.onChange = publish;
    publish();
  }
  context.beforeTimeline(() => {
    isReady = true;
    for (const container of containers) container.onChange();
  });
  return {
    explain: (path) =>
      containers.flatMap(({ name, status, okPath, problem }) => {
        if (path === `${id}.stable` && !status.isStable) {
          return `${name}: it has not run long enough since it last exited`;
        }
        return problem !== undefined && (path === okPath || path === `${id}.ok`) ? `${name}: ${problem}` : [];
      }),
    // The latest test may be older than the last fault. If the next one disagrees, the state at the end is unknown.
    async waitUntilKnown(toNs) {
      hasEnded = true;
      const wereAllOk = areAllOk();
      const confirm = async (container: ObservedContainer): Promise<boolean> => {
        const { name, okPath, statePath } = container;
        const wasOk = container.problem === undefined;
        await container.waitForTest(signal);
        const isOk = container.problem === undefined;
        if (isOk === wasOk) return isOk;
        const message = `${id}: ${name} was ${isOk ? 'ok only' : 'not ok'} at the first test after the end of the run, so its state at the end is unknown. Make the recovery longer than the interval of its health check`;
        context.emit(linkNamespace.now(), { type: 'notice', message });
        for (const path of [okPath, statePath]) retract(path);
        return isOk;
      };
      const retract = (path: string): void => set(path, null, linkNamespace.now(), toNs - POLL_MS * NS_PER_MS);
      const results = await Promise.all(containers.map(confirm));
      if (results.every(Boolean) !== wereAllOk) retract(`${id}.ok`);
      context.emit(linkNamespace.now(), { type: 'polled', source: id, since: toNs });
    },
    stop: () => Promise.resolve(),
  };
};

/** Adds the pauses by faults to the status of a container. */
class ObservedContainer {
  readonly name: string;
  readonly status: ContainerStatus;
  readonly okPath: string;
  readonly statePath: string;
  onChange: () => void = () => undefined;
  #pauseCount = 0;
  #pausedPid: number | undefined;
  /** `sampledAtMs` is when the last test began, or when the container last started or resumed. */
  #last: { readonly state: ContainerState; readonly isOk: boolean; readonly sampledAtMs: number } | undefined;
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

  /** Reports how precisely the current state is dated. Programs are often slow while the lab starts, which is ignored. */
  reportTiming(nowNs: number, isReady: boolean): void {
    const { state, status, okPath, statePath } = this;
    const [nowMs, isOk, last] = [performance.now(), this.problem === undefined, this.#last];
    const paths = [okPath, statePath, `${this.#context.id}.ok`];
    const wasTested = last !== undefined && isTested(last.state);
    const previousMs = wasTested ? last.sampledAtMs : nowMs;
    this.#last = { state, isOk, sampledAtMs: Math.max(previousMs, status.health?.testedAtMs ?? -Infinity) };
    if (last === undefined || !isReady) return;
    // A service may have stopped working before its container stopped, so `ok` is exact only after a certain outage.
    if (state !== last.state && !(wasTested && isTested(state))) {
      markExactChange(wasTested || last.isOk ? [statePath] : paths, nowNs, this.#context);
    }
    if (!isTested(state)) return;
    // The interval starts when a test ends, so slow tests are further apart.
    const resolutionMs = Math.max(status.check.intervalS * 1000, isOk === last.isOk ? 0 : nowMs - previousMs);
    this.#context.limitResolution(Math.round(resolutionMs) * NS_PER_MS, paths);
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
