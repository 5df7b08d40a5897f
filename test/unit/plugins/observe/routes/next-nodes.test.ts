import assert from 'node:assert/strict';
import { macKey, neighborKey } from '../../../../../src/plugins/observe/tables/neighbor-entries.ts';
import {
  BRIDGE_IFINDEX,
  routeVia,
  DEFAULT_IP_SETTINGS,
  getEndpointMac,
  FORWARDING_BRIDGE_PORT,
  createRoutedLab,
  DESTINATION,
} from './routed-lab.ts';

const entry = (key, mac, index, overrides) => ({
  key,
  mac,
  index,
  isPermanent: false,
  present: true,
  ...overrides,
});
const vlan = (id, overrides) => ({
  first: id,
  last: id,
  isPvid: false,
  isUntagged: false,
  forwards: true,
  ...overrides,
});
/** Returns the VLAN list of an access port. */
const accessVlans = (id) => [vlan(id, { isPvid: true, isUntagged: true })];

/** Creates a lab in which r2 reaches r1 over a bond of the links `core` and `spare`. */
function createBondedLab(sharing, isSpareActive) {
  const lab = createRoutedLab();
  for (const node of ['r1', 'r2']) {
    const addresses = node === 'r1' ? ['10.0.2.1/24'] : [];
    lab.device(`${node}:bond0`, {
      index: 40,
      mac: getEndpointMac(`${node}:eth2`),
      type: { kind: 'bond', sharing },
      addresses,
    });
    lab.device(`${node}:eth2`, {
      master: 40,
      addresses: [],
      bondMember: { sends: true, receives: true },
    });
    lab.device(`${node}:eth3`, { master: 40, bondMember: { sends: isSpareActive, receives: isSpareActive } });
  }
  lab.table('r2', { [`${DESTINATION}/32`]: routeVia([40, '10.0.2.1']) });
  assert.equal(lab.outcome(), 'delivered');
  return lab;
}

describe('the path to a next hop', () => {
  for (const [description, direction, match, expected] of [
    ["frames from the sender's MAC address", 'a>b', { sourceMacs: [getEndpointMac('client-a:eth1')] }, 'black-hole'],
    ['frames from another MAC address', 'a>b', { sourceMacs: [getEndpointMac('fw-a:eth1')] }, 'delivered'],
    ['frames from the sender, whatever their address', 'a>b', { senders: ['client-a'], sourceMacs: [] }, 'black-hole'],
    [
      'frames from another node',
      'a>b',
      { senders: ['fw-a'], sourceMacs: [getEndpointMac('client-a:eth1')] },
      'delivered',
    ],
    ['IPv4', 'a>b', { protocol: 'ipv4' }, 'black-hole'],
    ['IPv4 in the other direction', 'b>a', { protocol: 'ipv4' }, 'delivered'],
    ['IPv6', 'a>b', { protocol: 'ipv6' }, 'delivered'],
    ['OSPF', 'a>b', { protocol: 'ospf' }, 'delivered'],
    ['TCP', 'a>b', { protocol: 'tcp' }, null],
    ['large packets', 'a>b', { largerThanBytes: 1000 }, null],
    ['one flow', 'a>b', { flow: { destination: DESTINATION } }, null],
    ['a protocol that is unknown', 'a>b', { protocol: 'future' }, null],
    ['ARP requests', 'a>b', { protocol: 'arp-request' }, null],
    ['all frames in the other direction, including ARP replies', 'b>a', {}, null],
  ]) {
    it(`is ${expected ?? 'unknown'} when a link between switches loses ${description}`, () => {
      const { setLosses, viaAndOutcome } = createRoutedLab();
      setLosses(['dci', direction, match]);
      assert.deepEqual(viaAndOutcome('client-a'), ['fw-b', expected]);
    });
  }

  it('is not affected by a fault on another port of the switch', () => {
    const { setLosses, outcome } = createRoutedLab();
    setLosses(['fw-a~sw-a', 'b>a', { protocol: 'tcp' }]);
    assert.equal(outcome(), 'delivered');
  });

  for (const [description, sharing, isSpareActive, link, expected] of [
    ['the active member of an active-backup bond', 'by-mac', false, 'core', 'black-hole'],
    ['the backup member of an active-backup bond', 'by-mac', false, 'spare', 'delivered'],
    ['one member of a bond that spreads flows', 'spread', true, 'spare', 'black-hole'],
    ['one member of a bond that hashes by MAC address', 'by-mac', true, 'spare', null],
    ['one member of a broadcast bond', 'copy', true, 'spare', 'delivered'],
  ]) {
    it(`is ${expected ?? 'unknown'} when ${description} is cut`, () => {
      const { setLosses, outcome } = createBondedLab(sharing, isSpareActive);
      setLosses([link, 'a>b'], [link, 'b>a']);
      assert.equal(outcome(), expected);
    });
  }

  it('ends at a port that spanning tree blocks, and between isolated ports', () => {
    const { device, outcome } = createRoutedLab();
    device('sw-b:eth1', { bridgePort: { ...FORWARDING_BRIDGE_PORT, forwards: false } });
    assert.equal(outcome(), 'black-hole');
    device('sw-b:eth1', { bridgePort: { ...FORWARDING_BRIDGE_PORT, isIsolated: true } });
    assert.equal(outcome(), 'delivered');
    device('sw-b:eth2', { bridgePort: { ...FORWARDING_BRIDGE_PORT, isIsolated: true } });
    assert.equal(outcome(), 'black-hole');
  });

  it('stays in its VLAN', () => {
    const { device, outcome } = createRoutedLab();
    device('sw-a:br0', { type: { kind: 'bridge', filtersVlans: true } });
    device('sw-a:eth3', { vlans: accessVlans(10) });
    device('sw-a:eth1', { vlans: accessVlans(20) });
    assert.equal(outcome(), 'black-hole');
    device('sw-a:eth1', { vlans: [vlan(10)] });
    assert.equal(outcome(), 'black-hole');
    device('fw-b:eth1.10', {
      index: 50,
      mac: getEndpointMac('fw-b:eth1'),
      type: { kind: 'vlan', lower: 1, tag: 10 },
    });
    assert.equal(outcome(), 'delivered');
  });

  it('is unknown while the neighbor cache has a MAC address that the gateway no longer has', () => {
    const { reducer, notices, outcome } = createRoutedLab();
    const key = neighborKey(1, '10.0.0.2');
    reducer.onEntry('client-a', entry(key, getEndpointMac('fw-a:eth1'), 1), 0);
    assert.equal(outcome(), null);
    assert.match(notices[0], /an outdated neighbor entry for 10\.0\.0\.2 \(client-a:eth1\)/u);
    reducer.onEntry('client-a', entry(key, getEndpointMac('fw-b:eth1'), 1), 0);
    assert.equal(outcome(), 'delivered');
    reducer.onOutOfSync('client-a', 0);
    assert.equal(outcome(), null);
  });

  it('follows a permanent neighbor entry', () => {
    const { reducer, viaAndOutcome } = createRoutedLab();
    reducer.onEntry(
      'client-a',
      entry(neighborKey(1, '10.0.0.2'), getEndpointMac('fw-a:eth1'), 1, { isPermanent: true }),
      0,
    );
    assert.deepEqual(viaAndOutcome('client-a'), ['fw-a', 'black-hole']);
  });

  it("is unknown while a switch has the gateway's MAC address on the wrong port", () => {
    const { reducer, outcome } = createRoutedLab();
    const mac = getEndpointMac('fw-b:eth1');
    reducer.onEntry('client-a', entry(neighborKey(1, '10.0.0.2'), mac, 1), 0);
    reducer.onEntry('sw-a', entry(macKey(BRIDGE_IFINDEX, 0, mac), mac, 2), 0);
    assert.equal(outcome(), null);
    reducer.onEntry('sw-a', entry(macKey(BRIDGE_IFINDEX, 0, mac), mac, 1), 0);
    assert.equal(outcome(), 'delivered');
  });

  it('is unknown in a layer 2 loop', () => {
    const { reducer, notices, outcome } = createRoutedLab();
    const copiedTo = [{ link: 'client-a~sw-a', direction: 'a>b' }];
    reducer.onObstacles([{ link: 'fw-b~sw-b', direction: 'b>a', lost: [], mayBeLost: [], copiedTo }], 0);
    assert.equal(outcome(), null);
    assert.match(notices[0], /a layer 2 loop through sw-a:br0/u);
  });

  it('is unknown if only a proxy could answer for the gateway', () => {
    const { device, outcome } = createRoutedLab();
    device('fw-b:eth1', {
      addresses: [],
      ip: { ...DEFAULT_IP_SETTINGS, proxies: { ipv4: true, ipv6: false } },
    });
    assert.equal(outcome(), null);
  });
});
