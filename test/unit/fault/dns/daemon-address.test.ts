import assert from 'node:assert/strict';
import { findDnsDaemonAddress } from '../../../../src/fault/dns/daemon-address.ts';

describe('findDnsDaemonAddress', () => {
  /** Builds /proc/net/udp. Addresses are little-endian hexadecimal: 0100000A:0035 is 10.0.0.1 port 53. */
  const table = (...sockets: readonly string[]): string =>
    sockets.map((local, k) => `  ${k}: ${local} 00000000:0000 07\n`).join('');

  it('keeps the resolver if the daemon listens there', () => {
    assert.equal(findDnsDaemonAddress('127.0.0.1', table('00000000:0035')), '127.0.0.1');
    assert.equal(findDnsDaemonAddress('10.0.0.2', table('0100000A:0035', '0200000A:0035')), '10.0.0.2');
  });

  it('finds the only address of the daemon', () => {
    assert.equal(findDnsDaemonAddress('127.0.0.1', table('0100000A:0035', '00000000:007B')), '10.0.0.1');
  });

  it('does not choose among several addresses', () => {
    assert.throws(
      () => findDnsDaemonAddress('127.0.0.1', table('0100000A:0035', '0200000A:0035')),
      /one of 10.0.0.1, 10.0.0.2/,
    );
  });
});
