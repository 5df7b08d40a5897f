import type { LinkType } from './shape.ts';

const NO_PEER_DESCRIPTION =
  'the node gets a dummy interface that is up and has no peer. chaos prints a note that suggests adding a node';

/** The behavior of each link type, for docs/reference/lab-keys.md. */
export const linkTypeDescriptions: Readonly<Record<LinkType, string>> = {
  brief:
    'a link that you can inject faults into; if one endpoint is `host:`, `macvlan:` or `mgmt-net:`, see that type below',
  veth: 'a link that you can inject faults into',
  'veth-stitch': 'a link that you can inject faults into',
  dummy: 'a dummy interface that is up',
  macvlan:
    'in bridge mode, nodes with the same parent interface are connected through a switch (`macvlan-<parent>`), and you can inject faults into its links. Hosts outside the lab are unreachable, and chaos prints a note. In other modes, or with only one node, ' +
    NO_PEER_DESCRIPTION,
  'mgmt-net':
    'the nodes are connected through a switch (`mgmt-lan`), and you can inject faults into its links. Hosts outside the lab are unreachable, and chaos prints a note. With only one node, ' +
    NO_PEER_DESCRIPTION,
  host: NO_PEER_DESCRIPTION,
  vxlan: NO_PEER_DESCRIPTION,
  'vxlan-stitch': NO_PEER_DESCRIPTION,
};
