import assert from 'node:assert/strict';
import { dns } from '../../../../../src/plugins/fault/dns/dns.ts';

describe('dns fault', () => {
  const getError = (input: object): string | undefined => dns.validate?.(dns.schema.parse(input))?.message;

  it('rejects parameters that do not apply to the answer type', () => {
    assert.equal(
      getError({ answer: 'slow', delay: '1s', ttl: '5s' }),
      "'ttl' applies only to 'answer: ttl' and 'answer: wrong'",
    );
    assert.equal(getError({ answer: 'servfail', delay: '1s' }), "'delay' applies only to 'answer: slow'");
    assert.equal(getError({ answer: 'ttl', ttl: '5s' }), undefined);
    assert.equal(getError({ answer: 'wrong', address: '10.0.0.1', ttl: '5s' }), undefined);
  });
});
