import assert from 'node:assert/strict';
import { icmp } from '../../../../../src/plugins/probe/icmp/icmp.ts';
import { splitReport } from '../../../../../src/plugins/probe/packets/split-report.ts';
import { probeKinds } from '../../../../../src/plugins/probe/registry.ts';
import { udp } from '../../../../../src/plugins/probe/udp/udp.ts';
import { getProbeError } from '../../../../contract/probe-contract.ts';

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

  it('rejects a group in the probes that cannot test it, and as a source', () => {
    const params = { from: 'client-a', to: 'fw-b' };
    for (const address of ['224.0.0.251', 'FF02::FB%eth1', '255.255.255.255']) {
      const reason = /is a multicast or broadcast address/;
      assert.equal(getProbeError(udp, { ...params, address }), '');
      assert.match(getProbeError(udp, { ...params, source: address }), reason);
      assert.match(getProbeError(probeKinds.path, { ...params, address }), reason);
      assert.match(getProbeError(probeKinds.tcp, { ...params, address, port: 80 }), reason);
      assert.match(getProbeError(probeKinds.matrix, { ...params, addresses: { 'fw-b': address } }), reason);
    }
  });

  it('rejects receivers without an address, too many packets, and a size without room for the tag', () => {
    const params = { from: 'client-a', to: ['fw-a', 'fw-b', 'server'] };
    assert.match(getProbeError(icmp, params), /set 'address'/);
    assert.match(getProbeError(icmp, { ...params, address: '239.1.1.1', rate: '10000/s' }), /30000 packets per second/);
    assert.match(getProbeError(udp, { ...params, address: '239.1.1.1', size: '32B' }), /at least 36/);
  });
});

describe('the replies of several receivers', () => {
  it('are unknown if two receivers have their source address', () => {
    const report = {
      receivedSequence: Uint32Array.of(7, 7, 8),
      receivedNs: Float64Array.of(1, 2, 3),
      receiverIndexes: new Float64Array(3),
      sources: ['shared', 'third', 'other'],
    };
    const owners = { shared: [0, 1], third: [2], other: [] };
    assert.deepEqual(
      splitReport(report, 3, (_, source) => owners[source]).map((each) => [[...each.receivedNs], each.unknown]),
      [
        [[], [7]],
        [[], [7]],
        [[2], []],
      ],
    );
  });
});
