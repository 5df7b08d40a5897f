import assert from 'node:assert/strict';
import { changesOfNodes, type NodeState } from '../../../../src/runner/attached/node-state.ts';

const lab = (nodes: Readonly<Record<string, NodeState>>): ReadonlyMap<string, NodeState> =>
  new Map(Object.entries(nodes));

describe('what is not as it was in a lab that runs already', () => {
  it('is said by node, and by what was looked at', () => {
    const before = lab({ r1: { processes: ['ospfd', 'zebra'], routes: [] } });
    const after = lab({ r1: { processes: ['stress-ng', 'zebra'], routes: [] } });
    assert.deepEqual(changesOfNodes([before], [after]), ['r1: processes: - ospfd; + stress-ng']);
  });

  it('is not what comes and goes: check scripts, commands in a loop', () => {
    const at = (...processes: readonly string[]): ReadonlyMap<string, NodeState> =>
      lab({ r1: { processes } });
    const before = [at('keepalived', 'pidof haproxy'), at('keepalived', 'sleep 1')];
    assert.deepEqual(changesOfNodes(before, [at('keepalived')]), []);
    assert.deepEqual(changesOfNodes(before, [at('curl', 'keepalived'), at('keepalived')]), []);
    const left = [at('curl', 'dd', 'keepalived'), at('dd', 'keepalived')];
    assert.deepEqual(changesOfNodes(before, left), ['r1: processes: + dd']);
  });

  it('is not an address that daemons have moved to another node', () => {
    const node = (...addresses: readonly string[]): NodeState => ({ addresses });
    const own = ['10.0.0.1/24 on eth1', '10.0.0.2/24 on eth1'];
    const floating = '10.0.0.100/24 on eth1';
    const before = lab({ a: node(own[0], floating), b: node(own[1]) });
    const after = lab({ a: node(own[0]), b: node(own[1], floating) });
    assert.deepEqual(changesOfNodes([before], [after]), []);
    const both = lab({ a: node(own[0], floating), b: node(own[1], floating) });
    assert.deepEqual(changesOfNodes([before], [both]), [`b: addresses: + ${floating}`]);
    const none = lab({ a: node(own[0]), b: node(own[1]) });
    assert.deepEqual(changesOfNodes([before], [none]), [`a: addresses: - ${floating}`]);
  });

  it('is the order of rules', () => {
    const rules = (...lines: readonly string[]): ReadonlyMap<string, NodeState> =>
      lab({ a: { rules: lines } });
    const changes = changesOfNodes([rules('drop', 'accept')], [rules('accept', 'drop')]);
    assert.deepEqual(changes, ['a: rules: the order has changed']);
  });

  it('is that a container has ended, and nothing else of it', () => {
    const before = lab({
      a: { container: ['running, pid 7'], addresses: ['10.0.0.1/24 on eth1'] },
    });
    const after = lab({ a: { container: ['exited'] } });
    assert.deepEqual(changesOfNodes([before], [after]), [
      'a: container: - running, pid 7; + exited',
    ]);
  });
});
