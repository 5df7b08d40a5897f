import assert from 'node:assert/strict';
import { MatrixAccount } from '../../../../src/probe/matrix/matrix-account.ts';
import { matrix, pairsOf } from '../../../../src/probe/matrix/matrix.ts';
import { matricesOf } from '../../../../src/report/html/matrices.ts';
import { refusalOf } from '../../../contract/probe-contract.ts';

describe('matrix probe', () => {
  const params = { from: ['a', 'b'], to: 'c' };
  const pairs = pairsOf('mesh', params);

  it('waits for every pair, and orders a late-detected loss before a later arrival', () => {
    const said = [];
    const account = new MatrixAccount('mesh', pairs, 10, (path, value, _, since) => {
      if (path === 'mesh.cut') said.push([since, value]);
    });
    account.add({ pair: pairs[0], reaches: false, sentNs: 0 });
    account.add({ pair: pairs[1], reaches: true, sentNs: 10 });
    account.add({ pair: pairs[0], reaches: true, sentNs: 40 });
    account.advance(20, 50);
    account.add({ pair: pairs[1], reaches: false, sentNs: 30 });
    account.advance(60, 90);
    assert.deepEqual(said, [
      [10, 'a > c'],
      [30, 'a, b > c'],
      [40, 'b > c'],
    ]);
  });

  it('reports how long each pair was unreachable', () => {
    const plan = { probes: [{ id: 'mesh', kind: 'matrix', params }] };
    const histories = new Map([
      [
        pairs[0].signal,
        { name: pairs[0].signal, fromNs: [-1e9, 1e9, 8e9], values: [false, true, false] },
      ],
    ]);
    const [drawn] = matricesOf(plan, histories, { fromNs: 0, toNs: 10e9 });
    assert.deepEqual(
      drawn.pairs.map(({ cutMs }) => cutMs),
      [3000, 0],
    );
  });

  it('rejects a single node, and addresses that match no pair', () => {
    const from = ['client-a', 'server'];
    assert.match(refusalOf(matrix, { from: 'server' }), /0 pairs/);
    assert.match(refusalOf(matrix, { from, addresses: { 'fw-a': '10.0.0.1' } }), /not a receiver/);
    assert.match(
      refusalOf(matrix, { from, family: 'ipv6', addresses: { server: '10.0.0.1' } }),
      /not an ipv6/,
    );
  });
});
