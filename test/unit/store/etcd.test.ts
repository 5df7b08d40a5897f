import assert from 'node:assert/strict';
import { etcd, EtcdError } from '../../../src/store/etcd-run.ts';

describe('etcd adapter', () => {
  const told = (code: number): unknown => etcd.answerOf(new EtcdError(code, ''))?.told;

  it('does not classify a write as failed if it may have filled the quota', () => {
    // FAILED_PRECONDITION, RESOURCE_EXHAUSTED, UNAVAILABLE
    assert.deepEqual([told(9), told(8), told(14)], ['failed', 'unknown', 'unknown']);
  });
});
