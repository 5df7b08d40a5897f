import assert from 'node:assert/strict';
import { isis } from '../../../../src/plugins/observe/isis/isis.ts';
import { IsisReducer } from '../../../../src/plugins/observe/isis/isis-reducer.ts';
import { ospf } from '../../../../src/plugins/observe/ospf/ospf.ts';
import { OspfReducer } from '../../../../src/plugins/observe/ospf/ospf-reducer.ts';
import { vrrp } from '../../../../src/plugins/observe/vrrp/vrrp.ts';
import { VrrpReducer } from '../../../../src/plugins/observe/vrrp/vrrp-reducer.ts';
import {
  createAddressObservation,
  createFrame,
  createLinkObservation,
  createNode,
  lab,
  S,
  SignalRecorder,
} from './two-site-lab.ts';

/** fw-a - r1 - r2 - fw-b. All four run FRR, and the lab file does not show that r1 and r2 are switches. */
const line = {
  ...lab,
  nodes: ['fw-a', 'r1', 'r2', 'fw-b'].map((name) => createNode(name, 'frr')),
  links: lab.links.filter(({ id }) => ['fw-a~r1', 'core', 'fw-b~r2'].includes(id)),
};
const SIDES = [
  { router: 'fw-a', peer: 'fw-b', id: '1.1.1.1', peerId: '2.2.2.2', near: 'fw-a~r1', far: 'fw-b~r2' },
  { router: 'fw-b', peer: 'fw-a', id: '2.2.2.2', peerId: '1.1.1.1', near: 'fw-b~r2', far: 'fw-a~r1' },
];
const UPLINKS = {
  'a VLAN trunk': { lower: 2, vlan: 10 },
  VXLAN: { vni: 10 },
};
const getAddress = (version, id) => (version === 2 ? `10.0.0.${id[0]}` : `fe80::${id[0]}`);

function start(kind, Reducer, params, uplink) {
  const recorder = new SignalRecorder(kind.signals('x', params, line));
  const reasons = [];
  const reducer = new Reducer('x', params, line, recorder.set, (_key, reason) => reason && reasons.push(reason));
  for (const { router } of SIDES) reducer.onLink(createLinkObservation(0, `${router}:eth2`, { ifindex: 2 }));
  for (const node of uplink === undefined ? [] : ['r1', 'r2']) {
    const port = { bridge: 'br0', portState: 3 };
    reducer.onLink(createLinkObservation(0, `${node}:eth2`, { ifindex: 2 }));
    reducer.onLink(createLinkObservation(0, `${node}:br0`, { ifindex: 3 }));
    reducer.onLink(createLinkObservation(0, `${node}:eth1`, { ifindex: 1, ...port }));
    reducer.onLink(createLinkObservation(0, `${node}:uplink`, { ifindex: 4, ...port, ...uplink }));
  }
  return { reducer, reasons, read: (...names) => names.map((name) => recorder.get(`x.${name}`)) };
}

/** Sends a packet from a router, and repeats it where the other switch forwards it. */
function send(reducer, { near, far }, body) {
  reducer.onFrame(createFrame(1, [near, 'a>b', 'in'], body));
  reducer.onFrame(createFrame(1, [far, 'b>a', 'in'], body));
}

for (const [name, uplink] of Object.entries(UPLINKS)) {
  describe(`routers behind switches that are connected by ${name}`, () => {
    for (const version of [2, 3]) {
      it(`expects one OSPFv${version} adjacency between the routers, and none with a switch`, () => {
        const { reducer, read } = start(ospf, OspfReducer, { poll: S, version }, uplink);
        for (const side of SIDES) {
          const source = getAddress(version, side.id);
          reducer.onAddress(createAddressObservation(0, `${side.router}:eth2`, `${source}/24`));
          const hello = { protocol: 'ospf', version, packetType: 'hello', routerId: side.id, area: '0', source };
          send(reducer, side, hello);
        }
        for (const { name: node } of line.nodes) reducer.onResponse(node, [], S);
        for (const { router, id, peerId } of SIDES) {
          const [localAddress, address] = [id, peerId].map((each) => (version === 2 ? getAddress(2, each) : ''));
          reducer.onResponse(
            router,
            [{ routerId: peerId, interface: 'eth2', localAddress, address, state: 'full' }],
            S,
          );
          const isUp = router === 'fw-b';
          assert.deepEqual(read('neighbors', 'full', 'state["fw-a","r1"]'), [Number(isUp), isUp, 'down']);
        }
      });
    }

    it('counts one point-to-point IS-IS adjacency', () => {
      const { reducer, read } = start(isis, IsisReducer, { poll: S }, uplink);
      for (const node of ['r1', 'r2']) reducer.onResponse(node, [], S);
      for (const { router, peer } of SIDES) {
        reducer.onResponse(router, [{ name: 'eth2', interface: 'eth2', system: peer, state: 'up' }], S);
      }
      assert.deepEqual(read('neighbors', 'up', 'state["fw-a","r1"]'), [1, true, 'down']);
    });

    it('does not take a switch for a VRRP master', () => {
      const { reducer, read } = start(vrrp, VrrpReducer, { group: 7 }, uplink);
      for (const address of ['10.0.0.1/24', '10.0.0.9/24']) {
        reducer.onAddress(createAddressObservation(0, 'fw-a:eth2', address));
      }
      const advert = { protocol: 'vrrp', family: 'ipv4', vrid: 7, priority: 100, advertIntervalMs: 1000 };
      send(reducer, SIDES[0], { ...advert, source: '10.0.0.1', addresses: ['10.0.0.9'] });
      assert.deepEqual(read('master', 'claimants', 'advertising["fw-a"]', 'advertising["r2"]'), [
        'fw-a',
        1,
        true,
        false,
      ]);
    });
  });
}

describe('OSPFv3 inside a tunnel', () => {
  it('is unknown until the router IDs identify the neighbors', () => {
    const { reducer, reasons, read } = start(ospf, OspfReducer, { poll: S, version: 3, nodes: ['fw-a', 'fw-b'] });
    const respond = () => {
      for (const { router, peerId } of SIDES) {
        reducer.onResponse(
          router,
          [{ routerId: peerId, interface: 'gre1', localAddress: '', address: '', state: 'full' }],
          S,
        );
      }
    };
    respond();
    assert.deepEqual(read('neighbors', 'full'), [null, null]);
    assert.match(reasons[0], /^neighbor 2\.2\.2\.2 of fw-a cannot be identified/);
    for (const { router, id } of SIDES) reducer.onAddress(createAddressObservation(1, `${router}:lo`, `${id}/32`));
    respond();
    assert.deepEqual(read('neighbors', 'full'), [1, true]);
  });
});

describe('a switch with a bridge for each VLAN', () => {
  /** r1 has two access ports on the switch, and r2 has a port in the first VLAN. */
  const [link] = lab.links;
  const ends = ['r1:eth1', 'r2:eth1', 'r1:eth2'].map((end) => end.split(':'));
  const topology = {
    ...lab,
    nodes: [createNode('r1', 'frr'), createNode('r2', 'frr'), { ...createNode('sw', 'linux'), role: 'switch' }],
    links: ends.map(([node, name], i) => ({
      ...link,
      id: `l${i}`,
      a: { node, interface: name },
      b: { node: 'sw', interface: `eth${i}` },
    })),
  };

  it('expects an adjacency in the shared VLAN, but not in a stub VLAN', () => {
    const params = { poll: S, version: 3 };
    const recorder = new SignalRecorder(ospf.signals('x', params, topology));
    const reducer = new OspfReducer('x', params, topology, recorder.set);
    for (const [i, [node]] of ends.entries()) {
      reducer.onLink(createLinkObservation(0, `sw:eth${i}`, { bridge: i < 2 ? 'red' : 'blue', portState: 3 }));
      const hello = { protocol: 'ospf', version: 3, packetType: 'hello', routerId: node, area: '0', source: '' };
      reducer.onFrame(createFrame(0, [`l${i}`, 'a>b', 'in'], hello));
    }
    const row = { interface: 'eth1', localAddress: '', address: '', state: 'full' };
    reducer.onResponse('r1', [{ ...row, routerId: 'r2' }], S);
    reducer.onResponse('r2', [{ ...row, routerId: 'r1' }], S);
    assert.deepEqual([recorder.get('x.neighbors'), recorder.get('x.full')], [1, true]);
  });
});
