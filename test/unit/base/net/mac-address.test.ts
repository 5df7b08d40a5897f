import assert from 'node:assert/strict';
import { normalizeMac } from '../../../../src/base/net/mac-address.ts';

describe('normalizeMac', () => {
  it('accepts the Linux, Windows and Cisco formats', () => {
    for (const text of ['aa:c1:ab:00:00:01', 'AA:C1:AB:00:00:01', 'AA-C1-AB-00-00-01', 'aac1.ab00.0001'])
      assert.equal(normalizeMac(text), 'aa:c1:ab:00:00:01', text);
  });

  it('rejects other strings', () => {
    for (const text of ['', 'h1:eth1', 'aa:c1:ab:00:00', 'aa:c1-ab:00-00:01', 'aa:c1:ab:00:00:01:02'])
      assert.equal(normalizeMac(text), undefined, text);
  });
});
