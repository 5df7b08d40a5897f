import assert from 'node:assert/strict';
import type { FrameBody } from '../../../../../src/plugins/observe/decode/frame.ts';
import { ospf, type OspfParams } from '../../../../../src/plugins/observe/ospf/ospf.ts';
import type { OspfNeighbor } from '../../../../../src/plugins/observe/ospf/ospf-neighbors.ts';
import { OspfReducer } from '../../../../../src/plugins/observe/ospf/ospf-reducer.ts';
import {
  createAddressObservation,
  SignalRecorder,
  createFrame,
  lab,
  createLinkObservation,
  S,
} from '../two-site-lab.ts';

const params: OspfParams = { poll: S, version: 2 };

function start(): { recorder: SignalRecorder; reducer: OspfReducer } {
  const recorder = new SignalRecorder(ospf.signals('core', params, lab));
  const reducer = new OspfReducer('core', params, lab, recorder.set);
  reducer.onAddress(createAddressObservation(0, 'r1:eth2', '10.0.12.1/24'));
  reducer.onAddress(createAddressObservation(0, 'r2:eth2', '10.0.12.2/24'));
  reducer.onAddress(createAddressObservation(0, 'r1:eth3', '10.0.13.1/24'));
  reducer.onAddress(createAddressObservation(0, 'r2:eth3', '10.0.13.2/24'));
  return { recorder, reducer };
}

type State = OspfNeighbor['state'];

/** Returns r1's table row for r2 on one of the two networks between them. */
function rowOnR1(state: State, net = 12): OspfNeighbor {
  const [address, localAddress] = [`10.0.${net}.2`, `10.0.${net}.1`];
  return {
    routerId: '2.2.2.2',
    address,
    localAddress,
    interface: net === 12 ? 'eth2' : 'eth3',
    state,
  };
}

function rowOnR2(state: State, net = 12): OspfNeighbor {
  const [address, localAddress] = [`10.0.${net}.1`, `10.0.${net}.2`];
  return {
    routerId: '1.1.1.1',
    address,
    localAddress,
    interface: net === 12 ? 'eth2' : 'eth3',
    state,
  };
}

function hello(routerId: string): FrameBody {
  return {
    protocol: 'ospf',
    version: 2,
    packetType: 'hello',
    routerId,
    area: '0.0.0.0',
    source: '10.0.12.1',
    neighbors: [],
  };
}

describe('OspfReducer', () => {
  it('treats a router with two addresses in one network as one neighbor', () => {
    const { recorder, reducer } = start();
    // The shared address of a gateway pair is on an interface on top of eth2, where no adjacency forms.
    const duplicate = { ...rowOnR1('init'), localAddress: '10.0.12.100' };
    reducer.onResponse('r1', [rowOnR1('full'), duplicate], 1 * S);
    reducer.onResponse('r2', [rowOnR2('full')], 1 * S);
    assert.equal(recorder.get('core.full'), true);
    reducer.onResponse('r1', [rowOnR1('loading'), duplicate], 2 * S);
    assert.equal(recorder.get('core.full'), false);
  });

  it('names the missing adjacency and the mismatched parameters', () => {
    const { reducer } = start();
    const helloBody = (adjacencyParams: object, area: string): FrameBody => {
      const body = { ...hello('1.1.1.1'), area, adjacencyParams } as FrameBody;
      return body;
    };
    reducer.onResponse('r1', [], 1 * S);
    reducer.onResponse('r2', [rowOnR2('init')], 1 * S);
    assert.match(reducer.describeMissing()[0], /from r1:eth2 and r2:eth2 \(chaos cannot see hellos inside a tunnel\)$/);
    reducer.onFrame(createFrame(1, ['core', 'a>b', 'in'], helloBody({ 'hello interval': '1 s' }, '0.0.0.0')));
    assert.deepEqual(reducer.describeMissing(), [
      'r1 and r2 are not adjacent (down, init): no hellos were seen from r2:eth2',
    ]);
    reducer.onFrame(createFrame(1, ['core', 'b>a', 'in'], helloBody({ 'hello interval': '10 s' }, '0.0.0.7')));
    assert.deepEqual(reducer.describeMissing(), [
      'r1 and r2 are not adjacent (down, init): their hello intervals are 1 s and 10 s, their areas are 0 and 7',
    ]);
    reducer.onResponse('r1', [rowOnR1('full')], 2 * S);
    reducer.onResponse('r2', [rowOnR2('full')], 2 * S);
    assert.deepEqual(reducer.describeMissing(), []);
    // The parallel link has no adjacency.
    reducer.onFrame(createFrame(3, ['spare', 'a>b', 'in'], helloBody({ 'dead interval': '4 s' }, '0.0.0.0')));
    reducer.onFrame(createFrame(3, ['spare', 'b>a', 'in'], helloBody({ 'dead interval': '8 s' }, '0.0.0.0')));
    assert.deepEqual(reducer.describeMissing(), [
      'r1:eth3 and r2:eth3 are not adjacent (down): their dead intervals are 4 s and 8 s',
    ]);
  });

  it('counts an adjacency once, and only when both ends have it Full', () => {
    const { recorder, reducer } = start();
    reducer.onResponse('r1', [rowOnR1('full')], 1 * S);
    assert.equal(recorder.get('core.neighbors'), null);
    reducer.onResponse('r2', [rowOnR2('loading')], 1.1 * S);
    assert.equal(recorder.get('core.neighbors'), 0);
    assert.equal(recorder.get('core.full'), false);
    reducer.onResponse('r2', [rowOnR2('full')], 2.1 * S);
    assert.equal(recorder.get('core.neighbors'), 1);
    assert.equal(recorder.get('core.full'), true);
    assert.deepEqual(recorder.history('core.state["r2","r1"]'), [['loading', 1.1], ['full', 2.1]]); // prettier-ignore
  });

  it('is unknown from when a router stops responding until its neighbor loses it', () => {
    const { recorder, reducer } = start();
    reducer.onResponse('r1', [rowOnR1('full')], 1 * S);
    reducer.onResponse('r2', [rowOnR2('full')], 1 * S);
    reducer.onResponse('r2', [], 4 * S);
    reducer.onResponse('r1', null, 5 * S, 2 * S);
    assert.deepEqual(recorder.history('core.full').slice(-2), [[null, 2], [false, 4]]); // prettier-ignore
  });

  it('counts two links between two routers as two', () => {
    const { recorder, reducer } = start();
    reducer.onResponse('r1', [rowOnR1('full'), rowOnR1('full', 13)], 1 * S);
    reducer.onResponse('r2', [rowOnR2('full'), rowOnR2('full', 13)], 1 * S);
    assert.equal(recorder.get('core.neighbors'), 2);
    reducer.onResponse('r1', [rowOnR1('full')], 2 * S);
    assert.equal(recorder.get('core.neighbors'), 1);
    assert.equal(recorder.get('core.state["r1","r2"]'), 'full');
    assert.equal(recorder.get('core.full'), false);
  });

  it('counts an adjacency with an unobserved router from its observed end', () => {
    const { recorder, reducer } = start();
    const unobserved = { ...rowOnR1('full'), routerId: '9.9.9.9', address: '10.0.12.9' };
    reducer.onResponse('r1', [unobserved], 1 * S);
    reducer.onResponse('r2', [], 1 * S);
    assert.equal(recorder.get('core.neighbors'), 1);
    assert.equal(recorder.get('core.state["r1","r2"]'), 'down');
  });

  it('is not full while an earlier adjacency is missing or still forming again', () => {
    const { recorder, reducer } = start();
    for (const state of ['full', 'down', 'init', 'full'] as const) {
      reducer.onResponse('r1', state === 'down' ? [] : [rowOnR1(state)], 1 * S);
      reducer.onResponse('r2', state === 'down' ? [] : [rowOnR2(state)], 1 * S);
    }
    const values = recorder.history('core.full').map(([value]) => value);
    assert.deepEqual(values, [null, true, false, true]);
  });

  it('accepts 2-Way between two routers that are neither DR nor BDR', () => {
    const { recorder, reducer } = start();
    reducer.onResponse('r1', [rowOnR1('full'), rowOnR1('two-way', 13)], 1 * S);
    reducer.onResponse('r2', [rowOnR2('full'), rowOnR2('two-way', 13)], 1 * S);
    assert.equal(recorder.get('core.neighbors'), 1);
    assert.equal(recorder.get('core.full'), true);
  });

  it('is not full until every endpoint that exchanges hellos has a Full neighbor', () => {
    const { recorder, reducer } = start();
    reducer.onFrame(createFrame(1, ['spare', 'a>b', 'in'], hello('1.1.1.1')));
    reducer.onFrame(createFrame(1, ['spare', 'b>a', 'in'], hello('2.2.2.2')));
    reducer.onResponse('r1', [rowOnR1('full')], 2 * S);
    reducer.onResponse('r2', [rowOnR2('full')], 2 * S);
    assert.equal(recorder.get('core.full'), false);
    reducer.onResponse('r1', [rowOnR1('full'), rowOnR1('full', 13)], 3 * S);
    reducer.onResponse('r2', [rowOnR2('full'), rowOnR2('full', 13)], 3 * S);
    assert.equal(recorder.get('core.full'), true);
  });

  it('does not wait for an endpoint on a stub network', () => {
    const { recorder, reducer } = start();
    reducer.onFrame(createFrame(1, ['fw-a~r1', 'b>a', 'in'], hello('1.1.1.1')));
    reducer.onResponse('r1', [rowOnR1('full')], 2 * S);
    reducer.onResponse('r2', [rowOnR2('full')], 2 * S);
    assert.equal(recorder.get('core.full'), true);
  });

  it('is unknown while a daemon does not respond', () => {
    const { recorder, reducer } = start();
    reducer.onResponse('r1', [rowOnR1('full')], 1 * S);
    reducer.onResponse('r2', [rowOnR2('full')], 1 * S);
    reducer.onResponse('r2', null, 2 * S);
    assert.equal(recorder.get('core.full'), null);
    assert.equal(recorder.get('core.neighbors'), null);
    assert.equal(recorder.get('core.state["r2","r1"]'), null);
    assert.equal(recorder.get('core.state["r1","r2"]'), 'full');
  });

  it('names the unresponsive daemon, backdates the unknown value, and lists none of its adjacencies', () => {
    const { recorder, reducer } = start();
    reducer.onResponse('r1', [rowOnR1('full')], 1 * S);
    reducer.onResponse('r2', [rowOnR2('full')], 1 * S);
    reducer.onResponse('r2', null, 5 * S, 2 * S);
    assert.deepEqual(recorder.log.at(-1), { path: 'core.full', value: null, atNs: 5 * S, sinceNs: 2 * S });
    assert.deepEqual(reducer.describeMissing(), ['the OSPF daemon on r2 does not respond']);
  });

  it('measures the time between delivered hellos', () => {
    const { recorder, reducer } = start();
    for (const t of [1, 2, 3, 4]) reducer.onFrame(createFrame(t, ['core', 'b>a', 'in'], hello('2.2.2.2')));
    for (const t of [1, 4.5]) reducer.onFrame(createFrame(t, ['core', 'b>a', 'out'], hello('2.2.2.2')));
    assert.deepEqual(recorder.history('core.hello-gap["r1","r2"]'), [[3.5 * S, 4.5]]);
    assert.equal(recorder.get('core.hello-gap["r2","r1"]'), undefined);
  });

  it('increases the hello gap while no hello arrives', () => {
    const { recorder, reducer } = start();
    for (const t of [1, 2, 3]) {
      for (const stage of ['in', 'out'] as const) {
        reducer.onFrame(createFrame(t, ['core', 'b>a', stage], hello('2.2.2.2')));
      }
    }
    for (const t of [3.5, 4.5, 5.5, 6.5, 7.5]) reducer.onResponse('r1', [rowOnR1('full')], t * S);
    const gaps = [[S, 2], [2 * S, 5], [3 * S, 6], [4 * S, 7]]; // prettier-ignore
    assert.deepEqual(recorder.history('core.hello-gap["r1","r2"]'), gaps);
  });
});

describe('OspfReducer in two networks with the same addresses and router IDs', () => {
  const twoNetworks = {
    ...lab,
    nodes: lab.nodes
      .filter(({ name }) => ['fw-a', 'fw-b', 'r1', 'r2'].includes(name))
      .map((node) => ({ ...node, mappedImage: 'frr' })),
    links: lab.links.filter(({ id }) => ['fw-a~r1', 'fw-b~r2'].includes(id)),
  };
  const PAIRS = [['fw-a', 'r1'], ['fw-b', 'r2']] as const; // prettier-ignore

  for (const version of [2, 3] as const) {
    it(`does not confuse the routers in version ${version}`, () => {
      const versionParams: OspfParams = { poll: S, version };
      const recorder = new SignalRecorder(ospf.signals('core', versionParams, twoNetworks));
      const reducer = new OspfReducer('core', versionParams, twoNetworks, recorder.set);
      for (const [left, right] of PAIRS) {
        reducer.onAddress(createAddressObservation(0, `${left}:eth2`, '10.0.0.1/24'));
        reducer.onAddress(createAddressObservation(0, `${right}:eth1`, '10.0.0.2/24'));
        const helloBody = { ...hello('1.1.1.1'), version } as FrameBody;
        reducer.onFrame(createFrame(0, [`${left}~${right}`, 'a>b', 'in'], helloBody));
        const replyBody = { ...hello('2.2.2.2'), version } as FrameBody;
        reducer.onFrame(createFrame(0, [`${left}~${right}`, 'b>a', 'in'], replyBody));
      }
      const row = (routerId: string, name: string, ends: readonly string[]): OspfNeighbor => {
        const [localAddress = '', address = ''] = version === 2 ? ends : [];
        return { routerId, interface: name, localAddress, address, state: 'full' };
      };
      for (const [left, right] of PAIRS) {
        reducer.onResponse(left, [row('2.2.2.2', 'eth2', ['10.0.0.1', '10.0.0.2'])], S);
        reducer.onResponse(right, [row('1.1.1.1', 'eth1', ['10.0.0.2', '10.0.0.1'])], S);
      }
      assert.equal(recorder.get('core.neighbors'), 2);
      assert.equal(recorder.get('core.full'), true);
      assert.equal(recorder.get('core.state["fw-a","r1"]'), 'full');
      assert.equal(recorder.get('core.state["r2","fw-b"]'), 'full');
      reducer.onResponse('r2', [], 2 * S);
      assert.equal(recorder.get('core.neighbors'), 1);
      assert.equal(recorder.get('core.state["r1","fw-a"]'), 'full');
    });
  }
});

describe('OspfReducer on VLANs', () => {
  /** Takes the [r1, r2] VLAN ID pairs of a link. Returns a function that reads the signals, given the Full VLANs. */
  function onVlans(...tags: readonly (readonly [number, number])[]) {
    const recorder = new SignalRecorder(ospf.signals('core', params, lab));
    const reducer = new OspfReducer('core', params, lab, recorder.set);
    for (const [side, direction] of (['a>b', 'b>a'] as const).entries()) {
      const [node, routerId] = side === 0 ? ['r1', '1.1.1.1'] : ['r2', '2.2.2.2'];
      reducer.onLink(createLinkObservation(0, `${node}:eth2`, { ifindex: 2 }));
      for (const vlan of tags.map((pair) => pair[side]!)) {
        reducer.onLink(createLinkObservation(0, `${node}:v${vlan}`, { lower: 2, vlan }));
        reducer.onAddress(createAddressObservation(0, `${node}:v${vlan}`, `10.0.12.${side + 1}/24`));
        reducer.onFrame(createFrame(0, ['core', direction, 'in'], hello(routerId), [vlan]));
      }
    }
    return (r1Vlans: readonly number[], r2Vlans: readonly number[]) => {
      reducer.onResponse(
        'r1',
        r1Vlans.map((vlan) => ({ ...rowOnR1('full'), interface: `v${vlan}` })),
        S,
      );
      reducer.onResponse(
        'r2',
        r2Vlans.map((vlan) => ({ ...rowOnR2('full'), interface: `v${vlan}` })),
        S,
      );
      return ['neighbors', 'full', 'state["r1","r2"]'].map((name) => recorder.get(`core.${name}`));
    };
  }

  it('needs a Full adjacency in each VLAN, even if the VLANs use the same addresses', () => {
    const fullIn = onVlans([10, 10], [20, 20]);
    assert.deepEqual(fullIn([10], [20]), [0, false, 'full']);
    assert.deepEqual(fullIn([10], [10]), [1, false, 'full']);
    assert.deepEqual(fullIn([10, 20], [10, 20]), [2, true, 'full']);
  });

  it('finds a neighbor behind a switch that changes the tag', () => {
    assert.deepEqual(onVlans([10, 30])([10], [30]), [1, true, 'full']);
  });
});
