import { readTopology } from '../../../../src/input/clab/read-topology.ts';
import type { Topology } from '../../../../src/model/topology/topology.ts';

const LAB = `name: mixed
topology:
  defaults: { kind: linux, image: example/host }
  nodes:
    srl: { kind: nokia_srlinux, image: srlinux }
    xr: { kind: cisco_xrv9k, image: vrnetlab/cisco_xrv9k }
    frr: {}
    h1: {}
    h2: {}
  links:
    - endpoints: ['h1:eth1', 'srl:ethernet-1/1']
    - endpoints: ['srl:ethernet-1/2', 'xr:Gi0/0/0/1']
    - endpoints: ['xr:Gi0/0/0/2', 'frr:eth1']
    - endpoints: ['frr:eth2', 'h2:eth1']
`;

const topology = readTopology(LAB, '/srv/mixed.clab.yml', { environment: {}, isRunning: true });

/** h1 - srl (a vendor container) - xr (a VM) - frr - h2 */
export const vendorLab: Topology = {
  ...topology,
  nodes: topology.nodes.map((node) => (node.name === 'frr' ? { ...node, mappedImage: 'frr' } : node)),
  attached: {
    lab: 'mixed',
    socket: '/run/docker.sock',
    nodes: topology.nodes.map(({ name }) => ({ name, container: `id-${name}`, programs: [] })),
    limits: [],
  },
};
