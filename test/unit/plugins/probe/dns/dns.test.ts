import assert from 'node:assert/strict';
import {
  buildAddressAnswer,
  buildAddressQuery,
  readAddress,
  readQuestion,
  withTtl,
} from '../../../../../src/base/net/dns-message.ts';
import { ClientCaches } from '../../../../../src/plugins/probe/dns/client-caches.ts';
import { dns } from '../../../../../src/plugins/probe/dns/dns.ts';
import { getProbeError } from '../../../../contract/probe-contract.ts';

describe('dns probe', () => {
  it('reads an address only from a complete response', () => {
    const query = buildAddressQuery(7, 'www.example.com.', 'A');
    const question = readQuestion(query);
    const answer = withTtl(buildAddressAnswer(query, question, '10.0.0.1', 5), 30);
    assert.deepEqual(readAddress(answer, question), { address: '10.0.0.1', ttlS: 30 });
    assert.equal(readAddress(query, question), undefined);
    for (let end = question.endOffset; end < answer.length; end++) {
      assert.equal(readAddress(answer.subarray(0, end), question), undefined);
    }
  });

  it('drops an expired address after a failed lookup, but keeps a fresh one when an older lookup fails', () => {
    const caches = new ClientCaches({ clients: 1, cache: 'ttl' });
    const servedRatio = () => caches.ratioWhere(({ address }) => address !== undefined);
    assert.equal(servedRatio(), null);
    caches.store(0, 1e9, { address: '10.0.0.1', ttlS: 5 });
    caches.store(0, 0, undefined);
    assert.deepEqual([servedRatio(), caches.findExpiredClients(5e9), caches.findExpiredClients(6e9)], [1, [], [0]]);
    caches.store(0, 6e9, undefined);
    assert.deepEqual([servedRatio(), caches.findExpiredClients(7e9)], [0, [0]]);
  });

  it('rejects invalid names, mismatched record types and excessive lookup rates', () => {
    const problemFor = (overrides: object) =>
      getProbeError(dns, { from: 'client-a', to: 'server', name: 'www.test', ...overrides });
    assert.match(problemFor({ name: 'www..test' }), /domain name/);
    assert.match(problemFor({ sites: { a: 'fd00::1' } }), /type: AAAA/);
    assert.match(problemFor({ clients: 200, rate: '20/s' }), /4000 lookups/);
  });
});
