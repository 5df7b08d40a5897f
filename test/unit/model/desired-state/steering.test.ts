import assert from 'node:assert/strict';
import { composeStates } from '../../../../src/model/desired-state/compose.ts';
import type { DirectionState } from '../../../../src/model/desired-state/direction-state.ts';
import { bandNetems, assignClassBits } from '../../../../src/model/desired-state/steering.ts';
import type { ProtocolClass } from '../../../../src/model/desired-state/desired-effect.ts';

/** Returns the state of a direction that delays the first protocol by 1 ms, the second by 2 ms, and so on. */
function impairedState(...protocols: readonly ProtocolClass[]): DirectionState {
  const states = composeStates(
    protocols.map((protocol, i) => ({
      link: 'dci',
      direction: 'a>b',
      kind: 'impair',
      fault: protocol,
      match: { protocol },
      impairment: { delayNs: (i + 1) * 1e6 },
    })),
  );
  const [state] = [...states.values()];
  assert.ok(state !== undefined);
  return state;
}

const formatBits = (markedClasses: ReturnType<typeof assignClassBits>): string =>
  markedClasses.map(({ key, bit }) => `${key}:${String(bit)}`).join(' ');

describe('traffic class steering', () => {
  it('gives each class a separate bit', () => {
    assert.equal(formatBits(assignClassBits([], impairedState('vrrp', 'bgp'))), 'bgp:0 vrrp:1');
  });

  it('keeps the bit of an existing class, so that its frames are not overtaken', () => {
    const before = assignClassBits([], impairedState('bgp', 'vrrp'));
    assert.equal(formatBits(assignClassBits(before, impairedState('vrrp', 'arp'))), 'arp:0 vrrp:1');
  });

  it('steers a cleared class until its band has drained', () => {
    const before = assignClassBits([], impairedState('bgp', 'vrrp'));
    const after = assignClassBits(before, impairedState('vrrp'), () => false);
    assert.equal(formatBits(after), 'bgp:0 vrrp:1');
    assert.deepEqual(after[0]?.impairments, []);
    assert.equal(formatBits(assignClassBits(after, impairedState('vrrp'), () => true)), 'vrrp:1');
  });

  it('reuses the bit of a cleared class only when no other is free', () => {
    const allBitsUsed = assignClassBits([], impairedState('bgp', 'vrrp', 'ospf', 'arp'));
    const lingering = assignClassBits(allBitsUsed, impairedState('vrrp', 'ospf', 'arp'), () => false);
    const freedBit = lingering.find(({ key }) => key === 'bgp')?.bit;
    const after = assignClassBits(lingering, impairedState('vrrp', 'ospf', 'arp', 'bfd'), () => false);
    assert.equal(after.find(({ key }) => key === 'bfd')?.bit, freedBit);
    assert.equal(after.length, 4);
  });

  it('combines the impairments for a frame in several classes', () => {
    const netems = bandNetems(assignClassBits([], impairedState('bgp', 'ipv4')));
    const delays = [...netems].map(([band, { delayNs }]) => [band, delayNs / 1e6]);
    // Band 2 is for BGP, band 3 for IPv4, and band 4 for frames in both classes. The delays are in ms.
    assert.deepEqual(delays, [
      [2, 1],
      [3, 2],
      [4, 3],
    ]);
  });
});
