import { z } from 'zod';
import {
  CONTAINER_STATES,
  MAX_STABLE_AFTER_S,
  STABLE_AFTER_S,
} from '../../../model/topology/container/container-process.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { ObserverKind } from '../observer.ts';
import { nameListParam } from '../parameters.ts';
import { eventSignal } from '../signal-builder.ts';
import { instancePath } from '../signal-path.ts';
import { validateNodeNames } from '../topology-queries.ts';
import { describeSignals } from '../describe-signals.ts';

const schema = z.strictObject({
  nodes: nameListParam.describe('nodes to observe (default: all containers of the Compose file)'),
});

export type HealthParams = Readonly<z.output<typeof schema>>;

/**
 * Observes application containers. It runs no tests of its own, so the interval of a health check limits its resolution.
 * That interval may come from the image, so only the running observer knows it.
 */
export const health: ObserverKind<HealthParams> = {
  name: 'health',
  about: 'tracks whether the containers of a Compose file run and pass their health checks',
  schema,
  example: 'services: { health: {} }',
  title: 'Containers',
  ...describeSignals({
    ok: { text: 'health', true: 'healthy', false: 'not healthy', better: 'higher' },
    stable: { text: 'stability', true: 'stable', false: 'not stable', better: 'higher' },
    state: { text: 'state', better: { bad: ['stopped', 'paused', 'starting', 'unhealthy'] } },
  }),
  signals: (id, params, topology) => [
    eventSignal.boolean(
      `${id}.ok`,
      'all observed containers are ok; with health checks, the resolution is their longest interval',
    ),
    eventSignal.boolean(
      `${id}.stable`,
      `each container has run for ${STABLE_AFTER_S} s since its last restart, and longer than before any crash, up to ${MAX_STABLE_AFTER_S} s`,
    ),
    ...getHealthNodes(params, topology).flatMap((node) => [
      eventSignal.boolean(
        instancePath(`${id}.ok`, node),
        `${node} runs and has passed the latest test of its health check, if it has one, or is a job that has completed; the interval of the check replaces the resolution`,
      ),
      eventSignal.state(
        instancePath(`${id}.state`, node),
        CONTAINER_STATES,
        `the state of ${node}; a health check limits its resolution in the same way`,
      ),
    ]),
  ],
  validate({ nodes }, topology) {
    const containers = getHealthNodes({}, topology);
    if (containers.length === 0) return { message: 'this observer needs a lab from a Compose file' };
    const other = nodes?.find((name) => !containers.includes(name));
    if (other === undefined) return undefined;
    return (
      validateNodeNames(nodes, topology, ['nodes']) ?? { message: `'${other}' is not a container`, path: ['nodes'] }
    );
  },
  getKernelNodes: (params, topology) => ({ nodes: getHealthNodes(params, topology) }),
  load: async () => (await import('./health-runtime.ts')).startHealth,
};

export function getHealthNodes({ nodes }: Partial<HealthParams>, topology: Topology): readonly string[] {
  return nodes ?? topology.nodes.filter(({ process }) => process !== undefined).map(({ name }) => name);
}
