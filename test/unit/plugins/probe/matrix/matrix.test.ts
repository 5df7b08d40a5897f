import assert from 'node:assert/strict';
import { MatrixTracker } from '../../../../../src/plugins/probe/matrix/matrix-tracker.ts';
import { matrix, listMatrixPairs } from '../../../../../src/plugins/probe/matrix/matrix.ts';
import { buildMatrices } from '../../../../../src/results/report/html/matrices.ts';
import { getProbeError } from '../../../../contract/probe-contract.ts';

describe('matrix probe', () => {
  const params = { from: ['a', 'b'], to: 'c' };
  const pairs = listMatrixPairs('mesh', params);

  it('waits for every pair, and orders a late-detected loss before a later arrival', () => {
    const changes = [];
    const tracker = new MatrixTracker('mesh', pairs, 10, (path, value, _, since) => {
      if (path === 'mesh.cut') changes.push([since, value]);
    });
    tracker.add({ pair: pairs[0], isReachable: false, sentNs: 0 });
    tracker.add({ pair: pairs[1], isReachable: true, sentNs: 10 });
    tracker.add({ pair: pairs[0], isReachable: true, sentNs: 40 });
    tracker.advance(20, 50);
    tracker.add({ pair: pairs[1], isReachable: false, sentNs: 30 });
    tracker.advance(60, 90);
    assert.deepEqual(changes, [
      [10, 'a > c'],
      [30, 'a, b > c'],
      [40, 'b > c'],
    ]);
  });

  it('does not take a pair without a result for unreachable', () => {
    const values = [];
    const tracker = new MatrixTracker('mesh', pairs, 10, (_, value) => values.push(value));
    tracker.add({ pair: pairs[0], isReachable: null, sentNs: 0 });
    tracker.add({ pair: pairs[1], isReachable: true, sentNs: 0 });
    tracker.add({ pair: pairs[1], isReachable: false, sentNs: 10 });
    tracker.advance(20, 50);
    assert.deepEqual(values, [null, null, null, false, null, null]);
  });

  it('reports how long each pair was unreachable', () => {
    const plan = { probes: [{ id: 'mesh', kind: 'matrix', params }] };
    const histories = new Map([
      [pairs[0].signal, { name: pairs[0].signal, fromNs: [-1e9, 1e9, 8e9], values: [false, true, false] }],
    ]);
    const [pageMatrix] = buildMatrices(plan, histories, { fromNs: 0, toNs: 10e9 });
    assert.deepEqual(
      pageMatrix.pairs.map(({ outageMs }) => outageMs),
      [3000, 0],
    );
  });

  it('rejects a single node, and addresses that match no pair', () => {
    const from = ['client-a', 'server'];
    assert.match(getProbeError(matrix, { from: 'server' }), /0 pairs/);
    assert.match(getProbeError(matrix, { from, addresses: { 'fw-a': '10.0.0.1' } }), /not a receiver/);
    assert.match(getProbeError(matrix, { from, sources: { 'fw-a': '10.0.0.1' } }), /not a sender/);
    assert.match(getProbeError(matrix, { from, family: 'ipv6', addresses: { server: '10.0.0.1' } }), /not an ipv6/);
  });
});
