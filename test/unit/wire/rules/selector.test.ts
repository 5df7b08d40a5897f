import assert from 'node:assert/strict';
import { NOT_DOUBLE_TAGGED_MATCH, DOUBLE_TAGGED_MATCH } from '../../../../src/wire/rules/double-tag.ts';
import { buildFrameMatches } from '../../../../src/wire/rules/selector.ts';

/** Returns the matches for frames with at most one VLAN tag. */
const singleTagMatches = (match) =>
  buildFrameMatches(match)
    .filter((text) => !text.includes(DOUBLE_TAGGED_MATCH))
    .map((text) => text.replace(` ${NOT_DOUBLE_TAGGED_MATCH}`, ''));

describe('buildFrameMatches', () => {
  it('matches every frame with an empty match', () => {
    assert.deepEqual(singleTagMatches({}), ['']);
  });

  it('matches a port in either direction with two disjoint rules', () => {
    assert.deepEqual(singleTagMatches({ protocol: 'bgp' }), ['tcp dport 179', 'tcp sport 179 tcp dport != 179']);
  });

  it('excludes neighbor discovery from icmp, as a class and as a flow', () => {
    const match = 'meta l4proto { 1, 58 } @th,0,8 != 133-137';
    assert.deepEqual(singleTagMatches({ protocol: 'icmp' }), [match]);
    assert.deepEqual(singleTagMatches({ flow: { ipProtocol: 'icmp' } }), [match]);
  });

  it('requires all fields to match', () => {
    const flow = {
      source: '10.0.0.1',
      destination: 'fd00::2/64',
      ipProtocol: 'udp',
      destinationPort: 53,
    } as const;
    assert.deepEqual(singleTagMatches({ protocol: 'ospf-hello', largerThanBytes: 100 }), [
      'meta l4proto 89 @th,8,8 1 meta length > 100',
    ]);
    assert.deepEqual(singleTagMatches({ flow }), [
      'ip saddr 10.0.0.1 ip6 daddr fd00::2/64 meta l4proto 17 udp dport 53',
    ]);
  });

  it('matches an ARP flow by the addresses in the ARP packet', () => {
    assert.deepEqual(singleTagMatches({ protocol: 'arp-request', flow: { destination: '10.0.0.9' } }), [
      'arp operation request arp daddr ip 10.0.0.9',
    ]);
  });

  it('matches ports of any transport if no protocol is given', () => {
    assert.deepEqual(singleTagMatches({ flow: { sourcePort: 7 } }), ['th sport 7']);
  });

  it('matches double-tagged frames by raw offsets', () => {
    const doubleTagMatches = (match) => buildFrameMatches(match).filter((text) => text.includes(DOUBLE_TAGGED_MATCH));
    assert.deepEqual(doubleTagMatches({}), []);
    assert.deepEqual(doubleTagMatches({ protocol: 'ipv4', flow: { source: '10.1.0.0/16' } }), [
      `${DOUBLE_TAGGED_MATCH} @ll,160,16 0x0800 @ll,272,32 & 0xffff0000 == 0xa010000`,
    ]);
    assert.deepEqual(doubleTagMatches({ flow: { destination: 'fd00::ffff:1.2.3.4' } }), [
      `${DOUBLE_TAGGED_MATCH} @ll,160,16 0x86dd @ll,368,128 & 0x${'f'.repeat(32)} == 0xfd00000000000000${'0000ffff01020304'}`,
    ]);
    assert.deepEqual(buildFrameMatches({ largerThanBytes: 1400 }), [
      '@ll,96,48 & 0xf6570000ffff != 0x800000008100 meta length > 1400',
      '@ll,96,48 & 0xf6570000ffff == 0x800000008100 meta length > 1404',
    ]);
  });
});
