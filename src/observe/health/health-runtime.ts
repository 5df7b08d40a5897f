import { setTimeout as sleep } from 'node:timers/promises';
import type { ContainerState } from '../../lab/container/container-process.ts';
import type { ContainerStatus, StartedNode } from '../../lab/lab.ts';
import { isSuspended } from '../../linux/process/processes.ts';
import { instancePath } from '../signal-path.ts';
import type { StartWatch, WatchContext } from '../watch.ts';
import { getHealthNodes, type HealthParams } from './health.ts';

const POLL_MS = 100;

/** Starts the `health` observer. */
export const startHealth: StartWatch<HealthParams> = (params, context) => {
  const { id, lab, linkNamespace, set, signal } = context;
  const containers = getHealthNodes(params, lab.topology)
    .map((name) => lab.node(name))
    .flatMap((node) => (node.status === undefined ? [] : [new ObservedContainer(node, node.status, context)]));
  const areAllOk = (): boolean => containers.every(({ problem }) => problem === undefined);
  let hasEnded = false;
  for (const container of containers) {
    const publish = (): void => {
      if (hasEnded) return;
      const nowNs = linkNamespace.now();
      const areAllStable = containers.every(({ status }) => status.isStable);
      set(container.okPath, container.problem === undefined, nowNs);
      set(container.statePath, container.state, nowNs);
      set(`${id}.ok`, areAllOk(), nowNs);
      set(`${id}.stable`, areAllStable, nowNs);
    };
    container.onChange = publish;
    publish();
  }
  return {
    explain: (path) =>
      containers.flatMap(({ name, status, okPath, problem }) => {
        if (path === `${id}.stable` && !status.isStable) {
          return `${name}: it has not run long enough since it last exited`;
        }
        return problem !== undefined && (path === okPath || path === `${id}.ok`) ? `${name}: ${problem}` : [];
      }),
    // The latest test may be older than the last fault. If the next one fails, the state at the end is unknown.
    async waitUntilKnown(toNs) {
      hasEnded = true;
      const [endMs, wereAllOk] = [performance.now(), areAllOk()];
      for (const container of containers.filter(({ state, problem }) => state === 'healthy' && !problem)) {
        const { name, status, okPath, statePath } = container;
        while (status.state === 'healthy' && (status.health?.testedAtMs ?? endMs) < endMs) {
          await sleep(POLL_MS, undefined, { signal });
        }
        if (container.problem === undefined) continue;
        const message = `${id}: ${name} was not ok at the first test after the end of the run, so its state at the end is unknown. Make the recovery longer than the interval of its health check`;
        context.emit(linkNamespace.now(), { type: 'notice', message });
        const paths = [okPath, statePath, ...(wereAllOk ? [`${id}.ok`] : [])];
        for (const path of paths) set(path, null, linkNamespace.now(), toNs - POLL_MS * 1e6);
      }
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
  readonly #node: StartedNode;

  constructor(node: StartedNode, status: ContainerStatus, context: WatchContext) {
    [this.#node, this.name, this.status] = [node, node.name, status];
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
