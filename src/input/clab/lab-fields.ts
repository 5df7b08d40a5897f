import { mapValues } from '../../base/collections/map-values.ts';
import { nodeKeys } from './node-keys.ts';
import { textMap } from './shape.ts';
import type { FieldShapes, ValueShape } from './shape.ts';

/** The schema of a node, a kind, a group or `defaults` in a lab file. */
export const nodeShape: ValueShape = { fields: mapValues(nodeKeys, ({ shape }) => shape) };

export const topologyFields: FieldShapes = {
  defaults: nodeShape,
  kinds: { map: nodeShape },
  groups: { map: nodeShape },
  nodes: { map: nodeShape },
  links: { list: 'link' },
};

const mgmt: ValueShape = {
  fields: {
    network: 'text',
    bridge: 'text',
    'ipv4-subnet': 'text',
    'ipv4-gw': 'text',
    'ipv4-range': 'text',
    'ipv6-subnet': 'text',
    'ipv6-gw': 'text',
    'ipv6-range': 'text',
    // containerlab still accepts these deprecated keys.
    ipv4_subnet: 'text',
    ipv6_subnet: 'text',
    mtu: 'integer',
    'external-access': 'flag',
    'skip-when-unused': 'flag',
    'driver-opts': textMap,
    driver: 'text',
    ipam: { fields: { provider: 'text', dad: 'flag' } },
    'macvlan-parent': 'text',
    'macvlan-mode': 'text',
    'macvlan-aux': 'flag',
    tailscale: { fields: { 'auth-key': 'text', 'auth-mode': 'text' } },
  },
  allowsList: true,
};

const settings: ValueShape = {
  fields: {
    'certificate-authority': {
      fields: { cert: 'text', key: 'text', 'key-size': 'integer', 'validity-duration': 'duration' },
    },
  },
};

/** The top-level fields of a lab file (containerlab's core/config.go). */
export const labFields: FieldShapes = {
  name: 'text',
  prefix: 'text',
  mgmt,
  settings,
  topology: { fields: topologyFields },
  debug: 'flag',
};
