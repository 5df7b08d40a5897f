import assert from 'node:assert/strict';
import { changesAnswer } from '../../../../../src/plugins/fault/dns/changes-answer.ts';
import { dns } from '../../../../../src/plugins/fault/dns/dns.ts';
import {
  buildAddressAnswer,
  buildAddressQuery,
  buildErrorAnswer,
  RCODE,
  readQuestion,
} from '../../../../../src/base/net/dns-message.ts';

describe('changesAnswer', () => {
  const query = buildAddressQuery(1, 'www.lab', 'A');
  const question = readQuestion(query) ?? assert.fail();
  const addressReply = buildAddressAnswer(query, question, '10.0.0.80', 30) ?? assert.fail();
  const nxdomainReply = buildErrorAnswer(query, question, RCODE.nxdomain);
  const changes = (input: object, reply: Buffer): boolean => changesAnswer(dns.schema.parse(input), reply);

  it('does not count an answer that the daemon gives anyway', () => {
    assert.equal(changes({ answer: 'wrong', address: '10.0.0.80' }, addressReply), false);
    assert.equal(changes({ answer: 'ttl', ttl: '30s' }, addressReply), false);
    assert.equal(changes({ answer: 'ttl', ttl: '5s' }, nxdomainReply), false);
    assert.equal(changes({ answer: 'nxdomain' }, nxdomainReply), false);
  });

  it('counts another address, TTL or response code', () => {
    assert.equal(changes({ answer: 'wrong', address: '10.0.0.81' }, addressReply), true);
    assert.equal(changes({ answer: 'wrong', address: '10.0.0.80' }, nxdomainReply), true);
    assert.equal(changes({ answer: 'wrong', address: '10.0.0.80', ttl: '5s' }, addressReply), true);
    assert.equal(changes({ answer: 'ttl', ttl: '5s' }, addressReply), true);
    assert.equal(changes({ answer: 'servfail' }, nxdomainReply), true);
  });
});
