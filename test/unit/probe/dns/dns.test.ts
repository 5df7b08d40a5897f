import assert from 'node:assert/strict';
import {
  addressAnswer,
  addressQuery,
  readAddress,
  readQuestion,
  withTtl,
} from '../../../../src/observe/decode/dns-message.ts';
import { ClientCaches } from '../../../../src/probe/dns/client-caches.ts';
import { dns } from '../../../../src/probe/dns/dns.ts';
import { refusalOf } from '../../../contract/probe-contract.ts';

describe('dns probe', () => {
  it('reads an address only from a complete response', () => {
    const query = addressQuery(7, 'www.example.com.', 'A');
    const question = readQuestion(query);
    const answer = withTtl(addressAnswer(query, question, '10.0.0.1', 5), 30);
    assert.deepEqual(readAddress(answer, question), { address: '10.0.0.1', ttlS: 30 });
    assert.equal(readAddress(query, question), undefined);
    for (let end = question.end; end < answer.length; end++) {
      assert.equal(readAddress(answer.subarray(0, end), question), undefined);
    }
  });

  it('drops an expired address after a failed lookup, but keeps a fresh one when an older lookup fails', () => {
    const caches = new ClientCaches({ clients: 1, cache: 'ttl' });
    const served = () => caches.shareOf(({ address }) => address !== undefined);
    assert.equal(served(), null);
    caches.store(0, 1e9, { address: '10.0.0.1', ttlS: 5 });
    caches.store(0, 0, undefined);
    assert.deepEqual([served(), caches.expiredAt(5e9), caches.expiredAt(6e9)], [1, [], [0]]);
    caches.store(0, 6e9, undefined);
    assert.deepEqual([served(), caches.expiredAt(7e9)], [0, [0]]);
  });

  it('rejects invalid names, mismatched record types and excessive lookup rates', () => {
    const says = (more: object) =>
      refusalOf(dns, { from: 'client-a', to: 'server', name: 'www.test', ...more });
    assert.match(says({ name: 'www..test' }), /domain name/);
    assert.match(says({ sites: { a: 'fd00::1' } }), /type: AAAA/);
    assert.match(says({ clients: 200, rate: '20/s' }), /4000 lookups/);
  });
});
