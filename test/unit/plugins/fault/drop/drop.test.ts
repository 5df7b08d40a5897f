import assert from 'node:assert/strict';
import { drop } from '../../../../../src/plugins/fault/drop/drop.ts';

function getError(input: unknown): string {
  const result = drop.schema.safeParse(input);
  const problem = result.success ? drop.validate?.(result.data) : result.error.issues[0];
  return problem?.message ?? '';
}

describe('drop', () => {
  it('drops all frames of a class unless a ratio is given', () => {
    const mtuBlackHole = drop.schema.parse({ 'larger-than': '1400B' });
    assert.deepEqual(mtuBlackHole, { match: { largerThanBytes: 1400 }, ratio: 1 });
    assert.equal(drop.describe(mtuBlackHole), 'drop packets larger than 1400B');
    const partialDrop = drop.schema.parse({ protocol: 'vrrp', ratio: '30%' });
    assert.equal(drop.describe(partialDrop), 'drop 30% of vrrp');
  });

  it('rejects an empty filter and suggests black-hole or impair', () => {
    assert.match(getError({}), /use black-hole/);
    assert.match(getError({ ratio: '30%' }), /use impair: \{loss: 30%\}/);
  });

  it('rejects a class that no frame can match', () => {
    assert.match(getError({ protocol: 'bpdu', 'larger-than': '100B' }), /applies only to IP packets/);
    assert.match(getError({ flow: {} }), /'flow' is empty/);
  });

  it('rejects a flow that contradicts the protocol', () => {
    const port = { 'destination-port': 7 };
    const cases: readonly (readonly [string, object, RegExp])[] = [
      ['bpdu', port, /no IP addresses or ports/],
      ['garp', port, /have no ports/],
      ['arp', { source: 'fd00::1' }, /no IPv6 addresses/],
      ['vrrp', port, /vrrp has no ports/],
      ['icmp', port, /icmp has no ports/],
      ['ndp', { source: '10.0.0.1' }, /ndp has no IPv4 addresses/],
      ['igmp', { source: 'fd00::1' }, /igmp has no IPv6 addresses/],
      ['bfd', { protocol: 'tcp' }, /bfd does not run over tcp/],
      ['ospf', { protocol: 'udp' }, /ospf does not run over udp/],
    ];
    for (const [protocol, flow, expected] of cases) {
      assert.match(getError({ protocol, flow }), expected, protocol);
    }
    for (const flow of [{ protocol: 'tcp' }, { protocol: 'udp', ...port }, { source: 'fd00::1' }]) {
      assert.equal(getError({ protocol: 'dns', flow }), '');
    }
  });

  it('accepts connections: new only for TCP', () => {
    const newConnections = drop.schema.parse({ connections: 'new' });
    assert.deepEqual(newConnections, { match: { opens: true }, ratio: 1 });
    assert.equal(drop.describe(newConnections), 'drop new TCP connections');
    for (const protocol of ['tcp', 'bgp', 'dns', 'ipv4']) {
      assert.equal(getError({ protocol, connections: 'new' }), '', protocol);
    }
    for (const protocol of ['udp', 'arp', 'vrrp', 'vxlan']) {
      assert.match(getError({ protocol, connections: 'new' }), /applies only to TCP/, protocol);
    }
    assert.match(getError({ flow: { protocol: 'udp' }, connections: 'new' }), /applies only to TCP/);
    assert.notEqual(getError({ connections: 'old' }), '');
  });

  it('describes the flow', () => {
    const flow = { source: '10.0.0.1', protocol: 'udp', 'destination-port': 53 };
    assert.equal(drop.describe(drop.schema.parse({ flow })), 'drop udp 10.0.0.1 -> any port 53');
  });
});
