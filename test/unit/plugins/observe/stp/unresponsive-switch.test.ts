import assert from 'node:assert/strict';
import { StpReducer } from '../../../../../src/plugins/observe/stp/stp-reducer.ts';
import { stp } from '../../../../../src/plugins/observe/stp/stp.ts';
import { SignalRecorder, lab, createNode, S } from '../two-site-lab.ts';

describe('an Open vSwitch that stops responding', () => {
  it('makes the tree unknown from that time on, despite later updates from another switch', () => {
    const switches = ['sw-a', 'sw-b'].map((name) => createNode(name, 'openvswitch'));
    const topology = { ...lab, nodes: [...switches, ...lab.nodes.slice(2)] };
    const params = stp.schema.parse({});
    const recorder = new SignalRecorder(stp.signals('tree', params, topology));
    const reducer = new StpReducer('tree', params, topology, recorder.set);
    const port = { state: 'forwarding', role: 'designated' };
    const forwarding = (...names) => ({
      bridges: [],
      ports: new Map(names.map((name) => [name, port])),
    });
    reducer.onOvsStatus('sw-a', forwarding('eth1'), 0);
    reducer.onOvsStatus('sw-b', forwarding('eth1'), 0);
    reducer.onOvsStatus('sw-b', forwarding('eth1', 'eth2'), 3 * S);
    reducer.onOvsStatus('sw-a', null, 4 * S, S);
    assert.deepEqual(recorder.history('tree.forwarding').slice(-2), [[3, 3], [null, 1]]); // prettier-ignore
  });
});
