import assert from 'node:assert/strict';
import { icmp } from '../../../../src/probe/icmp/icmp.ts';
import { udp } from '../../../../src/probe/udp/udp.ts';
import { getProbeError } from '../../../contract/probe-contract.ts';

describe('packet probe validation', () => {
  it('rejects a size that is too small for the sequence number', () => {
    const small = { from: 'client-a', to: 'fw-b', size: '40B' };
    assert.equal(getProbeError(icmp, small), '');
    assert.match(getProbeError(icmp, { ...small, family: 'ipv6' }), /at least 52/);
  });

  it('accepts an address as the destination for icmp but not for udp', () => {
    const params = { from: 'client-a', to: '10.0.0.1' };
    assert.equal(getProbeError(icmp, params), '');
    assert.match(getProbeError(udp, params), /must be a node/);
  });
});
