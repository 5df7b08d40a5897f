import type { Topology } from '../../../../src/model/topology/topology.ts';

const position = { file: 'lab.clab.yml', line: 1, column: 1 };
const octet = (n: number): string => n.toString(16).padStart(2, '0');

/**
 * Builds a topology from node names and links. Names that start with `sw` are switches. The link `a b` gets the ID
 * `a~b`. Port n (from 1) of node m (from 0) has the address 02:00:00:00:<m>:<n>.
 */
export function createFaultTopology(names: readonly string[], links: readonly string[]): Topology {
  const portCountByNode = new Map<string, number>();
  const createEndpoint = (node: string): { node: string; interface: string; mac: string } => {
    const port = (portCountByNode.get(node) ?? 0) + 1;
    portCountByNode.set(node, port);
    const mac = `02:00:00:00:${octet(names.indexOf(node))}:${octet(port)}`;
    return { node, interface: `eth${String(port)}`, mac };
  };
  return {
    name: 'lab',
    file: 'lab.clab.yml',
    nodes: names.map((name) => ({
      name,
      kind: 'linux',
      image: '',
      mappedImage: name.startsWith('sw') ? 'bridge' : 'linux',
      binds: [],
      exec: [],
      env: {},
      labels: {},
      sysctls: {},
      position,
    })),
    links: links.map((text) => {
      const [a = '', b = ''] = text.split(' ');
      return {
        id: `${a}~${b}`,
        a: createEndpoint(a),
        b: createEndpoint(b),
        mtu: 1500,
        rateBitPerSec: 2e6,
        queueLimitPackets: 100,
        position,
      };
    }),
    notHonoured: [],
  };
}

const star = createFaultTopology(['n1', 'n2', 'n3', 'sw'], ['n1 sw', 'n2 sw', 'n3 sw']);

/** Shared test topologies. `star` has three nodes on one switch. */
export const faultLab: { readonly star: Topology } = { star };
