import assert from 'node:assert/strict';
import { listAnnouncedInterfaces } from '../../../../../src/lab/wire/send/announced-interfaces.ts';

const createInterface = (index, fields = {}) => ({
  index,
  name: `if${index}`,
  mac: `if${index}`,
  adminUp: true,
  carrier: true,
  masterIndex: 0,
  portState: null,
  stack: { lower: 0, vlan: null },
  ...fields,
});
const vlan = (id, fields = {}) => ({
  first: id,
  last: id,
  isPvid: false,
  isUntagged: false,
  forwards: true,
  ...fields,
});

/** Returns each announced interface as its name, followed by its VLAN IDs. Interface 1 moves. */
function list(interfaces, bridgeVlans = undefined) {
  const node = {
    interfaces,
    getAddresses: () => [],
    forwardsIpv6: () => false,
    getBridgeVlans: () => bridgeVlans && { protocol: 0x8100, ...bridgeVlans },
  };
  return listAnnouncedInterfaces(node, 1).map(({ mac, vlans }) => [mac, ...vlans.map(({ id }) => id)].join('.'));
}

describe('the announced interfaces of a moved node', () => {
  const bridged = [
    createInterface(1, { masterIndex: 2, portState: 3 }),
    createInterface(2),
    createInterface(3, { stack: { lower: 2, vlan: 10 } }),
  ];
  const bridge = [vlan(1, { isPvid: true, isUntagged: true }), vlan(10)];

  it('have their tags from the outermost to the innermost', () => {
    const stacked = [2, 3].map((index) => createInterface(index, { stack: { lower: index - 1, vlan: index * 10 } }));
    assert.deepEqual(list([createInterface(1), ...stacked]), ['if1', 'if2.20', 'if3.20.30']);
  });

  it('do not include a macvlan without carrier', () => {
    const macvlan = (index, carrier) => createInterface(index, { carrier, stack: { lower: 1, vlan: null } });
    assert.deepEqual(list([createInterface(1), macvlan(2, false), macvlan(3, true)]), ['if1', 'if3']);
  });

  it('keep their tags behind a bridge that does not filter VLANs', () => {
    assert.deepEqual(list(bridged), ['if1', 'if2', 'if3.10']);
  });

  it('get the tags that a VLAN-aware bridge gives them', () => {
    assert.deepEqual(list(bridged, { bridge, port: [vlan(1), vlan(10, { isUntagged: true })] }), [
      'if1',
      'if2.1',
      'if3',
    ]);
  });

  it('get an outer tag from an 802.1ad bridge, which treats 802.1Q frames as untagged', () => {
    assert.deepEqual(list(bridged, { protocol: 0x88a8, bridge, port: [vlan(1)] }), ['if1', 'if2.1', 'if3.1.10']);
  });

  it('do not include a VLAN that the port does not carry', () => {
    assert.deepEqual(list(bridged, { bridge, port: [vlan(10)] }), ['if1', 'if3.10']);
  });
});
