import assert from 'node:assert/strict';
import { mayMissMember } from '../../../../../../src/plugins/probe/ledger/custom/member-reads.ts';
import { ledger } from '../../../../../../src/plugins/probe/ledger/ledger.ts';

describe('a read command for the member replica', () => {
  for (const [read, client, expected] of [
    ['redis-cli -h db lrange a 0 -1', 'client', true],
    ['redis-cli -h $CHAOS_ADDRESS lrange a 0 -1', 'client', false],
    ['cat /data/db', 'replica', false],
    ['cat /data/db', 'db', true],
    ['curl http://127.0.0.1/db', 'replica', false],
    ['curl http://db:80/orders', 'replica', true],
    ['curl 10.0.0.1/orders', 'replica', true],
  ]) {
    it(`${expected ? 'may miss' : 'reaches'} it with '${read}' in ${client}`, () => {
      const params = ledger.schema.parse({ from: client, to: ['db', 'replica'], store: { append: 'true', read } });
      assert.equal(mayMissMember(params, 'replica', client), expected);
    });
  }
});
