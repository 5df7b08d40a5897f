import assert from 'node:assert/strict';
import { isInDnsZone } from '../../../../src/base/net/dns-message.ts';

describe('isInDnsZone', () => {
  for (const [name, zone, expected] of [
    ['www.lab', 'LAB.', true],
    ['lab', 'lab', true],
    ['www.mylab', 'lab', false],
    ['www.lab', '.', true],
  ] as const) {
    it(`returns ${expected} for ${name} in the zone '${zone}'`, () => {
      assert.equal(isInDnsZone(name, zone), expected);
    });
  }
});
