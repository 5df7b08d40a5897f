import assert from 'node:assert/strict';
import {
  buildAddressAnswer,
  buildAddressQuery,
  buildErrorAnswer,
  readQuestion,
} from '../../../../../src/base/net/dns-message.ts';
import { ClientCaches } from '../../../../../src/plugins/probe/dns/client-caches.ts';
import { evaluateDnsResponse } from '../../../../../src/plugins/probe/dns/dns-response.ts';

const query = buildAddressQuery(7, 'www.test', 'A');
const question = readQuestion(query)!;
const answer = buildAddressAnswer(query, question, '192.0.2.1', 30)!;

/** Returns a copy of the message with one 16-bit field replaced. */
function withUint16(message: Buffer, offset: number, value: number): Buffer {
  const copy = Buffer.from(message);
  copy.writeUInt16BE(value, offset);
  return copy;
}

describe('evaluateDnsResponse', () => {
  it('returns the address', () => {
    assert.deepEqual(evaluateDnsResponse(answer), {
      id: 7,
      result: { address: '192.0.2.1', ttlS: 30 },
    });
  });

  for (const [name, message, problem] of [
    ['NXDOMAIN', buildErrorAnswer(query, question, 3), 'answer'],
    ['REFUSED without the question', withUint16(buildErrorAnswer(query, question, 5), 4, 0).subarray(0, 12), 'answer'],
    ['an empty answer', buildErrorAnswer(query, question, 0), 'answer'],
    ['the TC flag', withUint16(answer, 2, 0x8380), 'truncated'],
    ['a record that is cut short', answer.subarray(0, -2), 'not-understood'],
    ['an echo of the query', query, 'not-understood'],
    ['text', Buffer.from('hello'), 'not-understood'],
  ] as const) {
    it(`returns ${problem} for ${name}`, () => {
      assert.equal(evaluateDnsResponse(message).result.problem, problem);
    });
  }

  it('reports an unknown client ratio while a lookup has no result', () => {
    const caches = new ClientCaches({ clients: 1, cache: 'none' });
    const movedRatio = () => caches.ratioWhere(({ address, firstAddress }) => address !== firstAddress);
    caches.store(0, 0, { address: '192.0.2.1', ttlS: 0 });
    caches.storeUnknown(0, 1e9);
    assert.equal(movedRatio(), null);
    caches.store(0, 2e9, { address: '192.0.2.2', ttlS: 0 });
    assert.equal(movedRatio(), 1);
  });
});
