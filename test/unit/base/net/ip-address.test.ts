import assert from 'node:assert/strict';
import { addressBytes } from '../../../../src/base/net/ip-address.ts';

describe('addressBytes for IPv6', () => {
  // The examples of RFC 4291, section 2.2.
  const cases: Readonly<Record<string, string>> = {
    '2001:db8:0:0:8:800:200c:417a': '20010db80000000000080800200c417a',
    '2001:db8::8:800:200c:417a': '20010db80000000000080800200c417a',
    'ff01::101': 'ff010000000000000000000000000101',
    '::1': '00000000000000000000000000000001',
    '::': '00000000000000000000000000000000',
    'fe80::': 'fe800000000000000000000000000000',
    '::13.1.68.3': '0000000000000000000000000d014403',
    '::ffff:129.144.52.38': '00000000000000000000ffff81903426',
    '0:0:0:0:0:ffff:129.144.52.38': '00000000000000000000ffff81903426',
  };
  for (const [address, bytes] of Object.entries(cases)) {
    it(address, () => {
      assert.equal(addressBytes(address).toString('hex'), bytes);
    });
  }
});
