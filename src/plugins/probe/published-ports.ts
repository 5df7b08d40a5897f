import {
  getHostNode,
  listPublishedPorts,
  type PublishedPort,
} from '../../model/topology/container/container-networks.ts';
import type { Topology } from '../../model/topology/topology.ts';
import type { ParamRejection } from '../../input/scenario/rejection.ts';

interface PortEndpoints {
  readonly from: string;
  readonly to: string;
}

/** Checks whether a probe goes from the host node of a lab with published ports to that node itself. */
export function isHostLoopback({ from, to }: PortEndpoints, topology: Topology): boolean {
  if (from !== getHostNode(topology)) return false;
  return to === from || to === '127.0.0.1' || (to === 'localhost' && topology.nodes.every(({ name }) => name !== to));
}

/** Rejects a probe that confuses a host port with a container port. No connection of such a probe could succeed. */
export function validatePublishedPort(
  endpoints: PortEndpoints,
  { port, protocol }: Pick<PublishedPort, 'port' | 'protocol'>,
  topology: Topology,
): ParamRejection | undefined {
  const { from, to } = endpoints;
  const published = listPublishedPorts(topology).filter((each) => each.protocol === protocol);
  const matches = published.filter(({ hostPort }) => hostPort === port);
  if (to === getHostNode(topology) || isHostLoopback(endpoints, topology)) {
    const addresses = matches.map(({ hostAddress }) => hostAddress);
    if (matches.length === 0) {
      const ports = published.slice(0, 20).map(({ hostPort, node }) => `${hostPort} (${node})`);
      const message = `no service publishes the port ${port}/${protocol}`;
      return { message, ...(ports.length > 0 && { expected: `one of ${ports.join(', ')}` }), path: ['port'] };
    }
    if (!isHostLoopback(endpoints, topology) || addresses.some((each) => (each ?? '127.0.0.1') === '127.0.0.1'))
      return undefined;
    return {
      message: `the port ${port} is published only on ${addresses.join(', ')}`,
      hint: "use that address as 'to'",
      path: ['to'],
    };
  }
  const confused = matches.find(({ node, host }) => node === to && host === from);
  if (confused === undefined || published.some((each) => each.node === to && each.port === port)) return undefined;
  return {
    message: `${port} is a port of ${from}, which forwards it to the port ${confused.port} of ${to}`,
    hint: `use 'to: ${from}' for the published port, or 'port: ${confused.port}' to connect directly`,
    path: ['port'],
  };
}
