import assert from 'node:assert/strict';
import { diffLabSnapshots, type NodeSnapshot } from '../../../../../src/orchestration/runner/attached/node-snapshot.ts';

const lab = (nodes: Readonly<Record<string, NodeSnapshot>>): ReadonlyMap<string, NodeSnapshot> =>
  new Map(Object.entries(nodes));

describe('diffLabSnapshots', () => {
  it('reports changes by node and category', () => {
    const before = lab({ r1: { processes: ['ospfd', 'zebra'], routes: [] } });
    const after = lab({ r1: { processes: ['stress-ng', 'zebra'], routes: [] } });
    assert.deepEqual(diffLabSnapshots([before], [after]), ['r1: processes: - ospfd; + stress-ng']);
  });

  it('ignores transient processes such as check scripts', () => {
    const withProcesses = (...processes: readonly string[]): ReadonlyMap<string, NodeSnapshot> =>
      lab({ r1: { processes } });
    const before = [withProcesses('keepalived', 'pidof haproxy'), withProcesses('keepalived', 'sleep 1')];
    assert.deepEqual(diffLabSnapshots(before, [withProcesses('keepalived')]), []);
    assert.deepEqual(diffLabSnapshots(before, [withProcesses('curl', 'keepalived'), withProcesses('keepalived')]), []);
    const withLeftover = [withProcesses('curl', 'dd', 'keepalived'), withProcesses('dd', 'keepalived')];
    assert.deepEqual(diffLabSnapshots(before, withLeftover), ['r1: processes: + dd']);
  });

  it('ignores an address that moved to another node', () => {
    const node = (...addresses: readonly string[]): NodeSnapshot => ({ addresses });
    const fixed = ['10.0.0.1/24 on eth1', '10.0.0.2/24 on eth1'];
    const floating = '10.0.0.100/24 on eth1';
    const before = lab({ a: node(fixed[0], floating), b: node(fixed[1]) });
    const after = lab({ a: node(fixed[0]), b: node(fixed[1], floating) });
    assert.deepEqual(diffLabSnapshots([before], [after]), []);
    const onBothNodes = lab({ a: node(fixed[0], floating), b: node(fixed[1], floating) });
    assert.deepEqual(diffLabSnapshots([before], [onBothNodes]), [`b: addresses: + ${floating}`]);
    const onNoNode = lab({ a: node(fixed[0]), b: node(fixed[1]) });
    assert.deepEqual(diffLabSnapshots([before], [onNoNode]), [`a: addresses: - ${floating}`]);
  });

  it('reports a change in the order of rules', () => {
    const rules = (...lines: readonly string[]): ReadonlyMap<string, NodeSnapshot> => lab({ a: { rules: lines } });
    const changes = diffLabSnapshots([rules('drop', 'accept')], [rules('accept', 'drop')]);
    assert.deepEqual(changes, ['a: rules: the order has changed']);
  });

  it('reports only the status of a container that has stopped', () => {
    const before = lab({
      a: { container: ['running, pid 7'], addresses: ['10.0.0.1/24 on eth1'] },
    });
    const after = lab({ a: { container: ['exited'] } });
    assert.deepEqual(diffLabSnapshots([before], [after]), ['a: container: - running, pid 7; + exited']);
  });
});
