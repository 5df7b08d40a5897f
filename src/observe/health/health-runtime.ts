import { setTimeout as sleep } from 'node:timers/promises';
import { STABLE_AFTER_S } from '../../lab/container-process.ts';
import type { ContainerStatus } from '../../lab/lab.ts';
import { instancePath } from '../signal-path.ts';
import type { StartWatch } from '../watch.ts';
import { getHealthNodes, type HealthParams } from './health.ts';

const POLL_MS = 100;

/** Starts the `health` observer. */
export const startHealth: StartWatch<HealthParams> = (params, { id, lab, linkNamespace, set, signal }) => {
  const containers = getHealthNodes(params, lab.topology).flatMap((node) => {
    const { status } = lab.node(node);
    return status === undefined ? [] : [{ node, status, okPath: instancePath(`${id}.ok`, node) }];
  });
  let hasEnded = false;
  for (const { node, status, okPath } of containers) {
    const publish = (): void => {
      if (hasEnded) return;
      const nowNs = linkNamespace.now();
      const areAllOk = containers.every((each) => findProblem(each.status) === undefined);
      set(okPath, findProblem(status) === undefined, nowNs);
      set(instancePath(`${id}.state`, node), status.state, nowNs);
      set(`${id}.ok`, areAllOk, nowNs);
      set(
        `${id}.stable`,
        containers.every((each) => each.status.isStable),
        nowNs,
      );
    };
    status.onChange(publish);
    publish();
  }
  return {
    explain: (path) =>
      containers.flatMap(({ node, status, okPath }) => {
        if (path === `${id}.stable`)
          return status.isStable ? [] : [`${node}: it has run for less than ${STABLE_AFTER_S} s since it last exited`];
        const problem = findProblem(status);
        return problem !== undefined && (path === okPath || path === `${id}.ok`) ? [`${node}: ${problem}`] : [];
      }),
    // The latest test may be older than the last fault. If the next one fails, the state at the end is unknown.
    async waitUntilKnown(toNs) {
      hasEnded = true;
      const endMs = performance.now();
      const passing = containers.filter(({ status }) => status.state === 'healthy' && !findProblem(status));
      const wereAllOk = containers.every(({ status }) => !findProblem(status));
      for (const { node, status, okPath } of passing) {
        while (status.state === 'healthy' && (status.health?.testedAtMs ?? endMs) < endMs) {
          await sleep(POLL_MS, undefined, { signal });
        }
        if (findProblem(status) === undefined) continue;
        const paths = [okPath, instancePath(`${id}.state`, node), ...(wereAllOk ? [`${id}.ok`] : [])];
        for (const path of paths) set(path, null, linkNamespace.now(), toNs - POLL_MS * 1e6);
      }
    },
    stop: () => Promise.resolve(),
  };
};

function findProblem({ state, health }: ContainerStatus): string | undefined {
  if (state === 'completed') return undefined;
  return state === 'stopped' ? 'it is not running' : health?.problem;
}
