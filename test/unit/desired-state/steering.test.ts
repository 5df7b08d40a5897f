import assert from 'node:assert/strict';
import { composeStates } from '../../../src/desired-state/compose.ts';
import type { DirectionState } from '../../../src/desired-state/direction-state.ts';
import { bandNetems, assignClassBits } from '../../../src/desired-state/steering.ts';
import type { ProtocolClass } from '../../../src/desired-state/desired-effect.ts';

function impaired(...protocols: readonly ProtocolClass[]): DirectionState {
  const state = composeStates(
    protocols.map((protocol, i) => ({
      link: 'dci',
      direction: 'a>b',
      kind: 'impair',
      fault: protocol,
      match: { protocol },
      impairment: { delayNs: (i + 1) * 1e6 },
    })),
  );
  const [only] = [...state.values()];
  assert.ok(only !== undefined);
  return only;
}

const bits = (steered: ReturnType<typeof assignClassBits>): string =>
  steered.map(({ key, bit }) => `${key}:${String(bit)}`).join(' ');

describe('traffic class steering', () => {
  it('gives each class a separate bit', () => {
    assert.equal(bits(assignClassBits([], impaired('vrrp', 'bgp'))), 'bgp:0 vrrp:1');
  });

  it('keeps the bit of an existing class, so that its frames are not overtaken', () => {
    const before = assignClassBits([], impaired('bgp', 'vrrp'));
    assert.equal(bits(assignClassBits(before, impaired('vrrp', 'arp'))), 'arp:0 vrrp:1');
  });

  it('steers a cleared class until its band has drained', () => {
    const before = assignClassBits([], impaired('bgp', 'vrrp'));
    const after = assignClassBits(before, impaired('vrrp'), () => false);
    assert.equal(bits(after), 'bgp:0 vrrp:1');
    assert.deepEqual(after[0]?.impairments, []);
    assert.equal(bits(assignClassBits(after, impaired('vrrp'), () => true)), 'vrrp:1');
  });

  it('reuses the bit of a cleared class only when no other is free', () => {
    const four = assignClassBits([], impaired('bgp', 'vrrp', 'ospf', 'arp'));
    const lingering = assignClassBits(four, impaired('vrrp', 'ospf', 'arp'), () => false);
    const freed = lingering.find(({ key }) => key === 'bgp')?.bit;
    const after = assignClassBits(lingering, impaired('vrrp', 'ospf', 'arp', 'bfd'), () => false);
    assert.equal(after.find(({ key }) => key === 'bfd')?.bit, freed);
    assert.equal(after.length, 4);
  });

  it('combines the impairments for a frame in several classes', () => {
    const netems = bandNetems(assignClassBits([], impaired('bgp', 'ipv4')));
    const delays = [...netems].map(([band, { delayNs }]) => [band, delayNs / 1e6]);
    assert.deepEqual(delays, [
      [2, 1],
      [3, 2],
      [4, 3],
    ]);
  });
});
