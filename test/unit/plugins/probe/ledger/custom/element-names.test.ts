import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { ElementNames } from '../../../../../../src/plugins/probe/ledger/custom/element-names.ts';

const record = { client: 'c', record: 1 };

describe('the record names of a custom client', () => {
  it('reports a record that was never sent', () => {
    const names = new ElementNames('orders', 'orders');
    assert.equal(names.register(record), 'c-1');
    assert.deepEqual(names.resolve(['c-1', 'c-1']), { records: [record, record] });
    assert.deepEqual(names.resolve(['c-1', 'c-2']), { unexpected: 'c-2' });
  });

  it('does not let a record of an earlier run stand in for a lost one', () => {
    const [earlier, names] = [1, 2].map(() => new ElementNames('orders', `orders-${randomUUID()}`));
    const element = names.register(record);
    assert.deepEqual(names.resolve([earlier.register(record)]), { records: [] });
    assert.deepEqual(names.resolve([element]), { records: [record] });
    for (const unexpected of ['c-1', `${element}0`]) assert.deepEqual(names.resolve([unexpected]), { unexpected });
  });
});
