import assert from 'node:assert/strict';
import { changesOfNodes, type NodeState } from '../../../../src/runner/attached/node-state.ts';

const lab = (nodes: Readonly<Record<string, NodeState>>): ReadonlyMap<string, NodeState> =>
  new Map(Object.entries(nodes));

describe('diffLabSnapshots', () => {
  it('reports changes by node and category', () => {
    const before = lab({ r1: { processes: ['ospfd', 'zebra'], routes: [] } });
    const after = lab({ r1: { processes: ['stress-ng', 'zebra'], routes: [] } });
    assert.deepEqual(changesOfNodes([before], [after]), ['r1: processes: - ospfd; + stress-ng']);
  });

  it('ignores transient processes such as check scripts', () => {
    const at = (...processes: readonly string[]): ReadonlyMap<string, NodeState> =>
      lab({ r1: { processes } });
    const before = [at('keepalived', 'pidof haproxy'), at('keepalived', 'sleep 1')];
    assert.deepEqual(changesOfNodes(before, [at('keepalived')]), []);
    assert.deepEqual(changesOfNodes(before, [at('curl', 'keepalived'), at('keepalived')]), []);
    const left = [at('curl', 'dd', 'keepalived'), at('dd', 'keepalived')];
    assert.deepEqual(changesOfNodes(before, left), ['r1: processes: + dd']);
  });

  it('ignores an address that moved to another node', () => {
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

  it('reports a change in the order of rules', () => {
    const rules = (...lines: readonly string[]): ReadonlyMap<string, NodeState> =>
      lab({ a: { rules: lines } });
    const changes = changesOfNodes([rules('drop', 'accept')], [rules('accept', 'drop')]);
    assert.deepEqual(changes, ['a: rules: the order has changed']);
  });

  it('reports only the status of a container that has stopped', () => {
    const before = lab({
      a: { container: ['running, pid 7'], addresses: ['10.0.0.1/24 on eth1'] },
    });
    const after = lab({ a: { container: ['exited'] } });
    assert.deepEqual(changesOfNodes([before], [after]), [
      'a: container: - running, pid 7; + exited',
    ]);
  });
});
