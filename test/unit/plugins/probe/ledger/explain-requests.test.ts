import assert from 'node:assert/strict';
import { explainRequests } from '../../../../../src/plugins/probe/ledger/explain-requests.ts';

function explain(signalName: string, request: object) {
  const requests = [{ client: 'c', told: 'acked', since: 0, t: 1e8, ...request }];
  return explainRequests('orders', signalName, { from: ['c', 'idle'], rate: 2, store: 'redis' }, requests as never);
}

describe('the explanation of a ledger signal', () => {
  it('says that requests are slower than the rate', () => {
    assert.deepEqual(explain('ok', { t: 7e8 }), [
      "the client of orders in c needs 700ms for a request, but one is due every 500ms; lower 'rate'",
    ]);
  });

  it('gives the error of the server, with a hint', () => {
    assert.deepEqual(explain('ok', { told: 'failed', problem: 'MOVED' }), [
      "the client of orders in c got no acknowledgment: MOVED; for a Redis Cluster, use 'store: redis-cluster'",
    ]);
  });

  it('is empty for healthy requests and for a final count', () => {
    assert.deepEqual([...explain('ok', {}), ...explain('lost', { t: 7e8 })], []);
  });
});
