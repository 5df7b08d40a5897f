import assert from 'node:assert/strict';
import { arp } from '../../../../../src/plugins/observe/arp/arp.ts';
import { NeighborCacheReducer } from '../../../../../src/plugins/observe/arp/neighbor-cache-reducer.ts';
import { MacTablesReducer } from '../../../../../src/plugins/observe/arp/mac-tables-reducer.ts';
import { createAddressObservation, SignalRecorder, lab, createLinkObservation, S } from '../two-site-lab.ts';

const address = '10.0.0.1';
const [MAC_A, MAC_B, VIRTUAL_MAC] = ['02:00:00:00:00:0a', '02:00:00:00:00:0b', '00:00:5e:00:01:33'];

describe('arp', () => {
  it('rejects an invalid MAC address, hosts without an address, and a lab with nothing to observe', () => {
    assert.equal(arp.validate({ mac: 'fw-a:eht1' }, lab).near, 'fw-a:eth1');
    assert.deepEqual(arp.validate({ nodes: ['r1'] }, lab).path, ['nodes']);
    assert.match(arp.validate({}, { ...lab, nodes: lab.nodes.slice(2) }).message, /nothing to observe/);
  });
});

describe('NeighborCacheReducer', () => {
  let recorder, reducer;
  /** Sets the neighbor entry of a host for the address. An empty MAC address removes the entry. */
  const learn = (host, mac) => reducer.onEntry(host, { key: 'k', address, mac, index: 2, present: mac !== '' }, S);
  const setAddress = (end, present = true) =>
    reducer.onAddress(createAddressObservation(1, end, `${address}/24`, present));
  const readSignals = () => ['owner["r1"]', 'conflict', 'misled', 'moves'].map((name) => recorder.get(`gw.${name}`));

  beforeEach(() => {
    const nodes = ['r1', 'r2'];
    recorder = new SignalRecorder(arp.signals('gw', { address, nodes }, lab));
    reducer = new NeighborCacheReducer('gw', address, nodes, recorder.set);
    reducer.onLink(createLinkObservation(0, 'fw-a:eth1', { mac: MAC_A }));
    reducer.onLink(createLinkObservation(0, 'fw-b:eth1', { mac: MAC_B }));
    setAddress('fw-a:eth1');
    for (const node of nodes) reducer.onSynced(node, 0);
    learn('r1', MAC_A);
  });

  it('counts a host as misled until its entry is removed, and counts the later move', () => {
    assert.deepEqual(readSignals(), ['fw-a', false, 0, 0]);
    reducer.onLink(createLinkObservation(1, 'fw-a:eth1', { mac: MAC_A, gone: true }));
    assert.deepEqual(readSignals(), ['fw-a', false, 1, 0]);
    setAddress('fw-b:eth1');
    assert.deepEqual(readSignals(), ['fw-a', true, 1, 0]);
    learn('r1', '');
    assert.deepEqual(readSignals(), ['none', false, 0, 0]);
    learn('r1', MAC_B);
    assert.deepEqual(readSignals(), ['fw-b', false, 0, 1]);
  });

  it('reports a conflict when all hosts have cached the same spoofed MAC address', () => {
    for (const host of ['r1', 'r2']) learn(host, '02:ca:06:00:00:01');
    assert.deepEqual(readSignals(), ['other', true, 2, 1]);
  });

  it('attributes a virtual MAC address to the nodes that hold the IP address', () => {
    for (const end of ['fw-a:vrrp', 'fw-b:vrrp']) reducer.onLink(createLinkObservation(1, end, { mac: VIRTUAL_MAC }));
    learn('r1', VIRTUAL_MAC);
    setAddress('fw-b:vrrp');
    assert.deepEqual(readSignals(), ['several', true, 0, 1]);
    setAddress('fw-a:eth1', false);
    assert.deepEqual(readSignals(), ['fw-b', false, 0, 1]);
  });

  it('reports unknown totals while a cache is lost, and keeps the move count unknown afterward', () => {
    reducer.onOutOfSync('r2', S);
    learn('r1', MAC_B);
    assert.deepEqual(readSignals(), ['fw-b', null, null, null]);
    reducer.onSynced('r2', S);
    assert.deepEqual(readSignals(), ['fw-b', true, 1, null]);
  });
});

describe('MacTablesReducer', () => {
  it('distinguishes VLANs, and reports unknown for a switch that is not a Linux bridge', () => {
    const recorder = new SignalRecorder(arp.signals('l2', { mac: MAC_A }, lab));
    const reducer = new MacTablesReducer('l2', { mac: MAC_A }, lab, recorder.set);
    const learn = (key, index) =>
      reducer.onEntry(
        'sw-a',
        { key, address: null, mac: MAC_A, index, bridge: 5, vlan: Number(key.slice(5)), present: true },
        S,
      );
    const readSignals = (node) => ['port', 'macs', 'mac-moves'].map((name) => recorder.get(`l2.${name}["${node}"]`));
    reducer.onLink(createLinkObservation(0, 'sw-a:eth1', { ifindex: 1, portState: 3 }));
    reducer.onLink(createLinkObservation(0, 'sw-a:vxlan0', { ifindex: 9, portState: 3 }));
    reducer.onLink(createLinkObservation(0, 'sw-b:eth1', { ifindex: 1, bridge: 'ovs-system' }));
    for (const node of ['sw-a', 'sw-b']) reducer.onSynced(node, 0);
    reducer.onBridge('sw-a', { index: 5, filtersVlans: true, present: true }, 0);
    learn('vlan 10', 1);
    learn('vlan 20', 9);
    assert.deepEqual(readSignals('sw-a'), ['several', 1, 0]);
    learn('vlan 10', 9);
    assert.deepEqual(readSignals('sw-a'), ['other', 1, 1]);
    assert.deepEqual(readSignals('sw-b'), [null, null, null]);
  });

  it('uses only the entries that the bridge looks up, with and without VLAN filtering', () => {
    const recorder = new SignalRecorder(arp.signals('l2', { mac: MAC_A }, lab));
    const reducer = new MacTablesReducer('l2', { mac: MAC_A }, lab, recorder.set);
    const learn = (vlan, index) =>
      reducer.onEntry('sw-a', { key: `${vlan}`, address: null, mac: MAC_A, index, bridge: 5, vlan, present: true }, S);
    const readSignals = () => ['port', 'mac-moves'].map((name) => recorder.get(`l2.${name}["sw-a"]`));
    for (const ifindex of [1, 2])
      reducer.onLink(createLinkObservation(0, `sw-a:eth${ifindex}`, { ifindex, portState: 3 }));
    reducer.onSynced('sw-a', 0);
    learn(0, 1);
    learn(1, 1);
    learn(0, 2);
    assert.deepEqual(readSignals(), ['eth2', 1]);
    reducer.onBridge('sw-a', { index: 5, filtersVlans: true, present: true }, 2 * S);
    learn(0, 1);
    assert.deepEqual(readSignals(), ['eth1', 1]);
  });
});
