import assert from 'node:assert/strict';
import type { RecordOutcome } from '../../../../src/plugins/ledger/record-outcomes.ts';
import { groupByServingPeriod } from '../../../../src/plugins/ledger/serving-periods.ts';

describe('groupByServingPeriod', () => {
  it('handles more lost records than a function can take arguments', () => {
    const count = 200_000;
    const lost = Array.from({ length: count }, (_, record): RecordOutcome => ({
      client: 'c',
      record,
      told: 'acked',
      member: 'db1',
      invokedNs: record,
      completedNs: record + 1,
      class: 'lost',
      missingOn: ['db2'],
    }));
    assert.deepEqual(groupByServingPeriod(lost, lost), [{ member: 'db1', count, fromNs: 1, toNs: count }]);
  });
});
