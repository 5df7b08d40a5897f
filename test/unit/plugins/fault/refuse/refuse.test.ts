import assert from 'node:assert/strict';
import { refuse } from '../../../../../src/plugins/fault/refuse/refuse.ts';

function getError(input: unknown): string {
  const result = refuse.schema.safeParse(input);
  const problem = result.success ? refuse.validate?.(result.data) : result.error.issues[0];
  return problem?.message ?? '';
}

describe('refuse', () => {
  it('matches TCP by default', () => {
    const defaults = refuse.schema.parse({});
    assert.deepEqual(defaults, { match: { protocol: 'tcp' }, ratio: 1, answer: 'reset' });
    assert.equal(refuse.describe(defaults), 'refuse tcp (reset)');
    const flow = { protocol: 'udp', 'destination-port': 53 };
    const udp = refuse.schema.parse({ flow, with: 'prohibited', ratio: '50%' });
    assert.deepEqual(udp.match, { flow: { ipProtocol: 'udp', destinationPort: 53 } });
    assert.equal(refuse.describe(udp), 'refuse 50% of udp any -> any port 53 (prohibited)');
  });

  it('rejects protocols that cannot be answered', () => {
    for (const protocol of ['arp', 'vrrp', 'bpdu', 'ndp', 'multicast', 'ipv6']) {
      assert.match(getError({ protocol }), /use drop/, protocol);
    }
    assert.match(getError({ protocol: 'udp', connections: 'new' }), /applies only to TCP/);
  });
});
