import assert from 'node:assert/strict';
import { parseOciConfig } from '../../../../src/lab/image/transfer/parse-oci-config.ts';

const parse = (config) => parseOciConfig(JSON.stringify({ config }), 'app:1');

describe('parseOciConfig', () => {
  it('takes null for a missing field', () => {
    assert.deepEqual(parse(null), {});
    assert.deepEqual(parse({ Cmd: null, User: null, Volumes: { '/data': null } }).config, {
      Volumes: { '/data': null },
    });
  });

  it('names a field that has the wrong type', () => {
    assert.throws(() => parse({ Env: 'A=1' }), { code: 'invalid', message: /^app:1 is damaged: 'config\.Env'/ });
  });
});
