import assert from 'node:assert/strict';
import { deriveFailoverLimitMs } from '../../../../src/search/review/first-scenario/failover-limit.ts';

describe('deriveFailoverLimitMs', () => {
  const bgp = (keepaliveS, holdS) => [
    { protocol: 'bgp', name: 'keepalive', valueMs: keepaliveS * 1000 },
    { protocol: 'bgp', name: 'hold', valueMs: holdS * 1000 },
  ];

  it('rejects the fastest detection by the hold timer if BFD detected the cut', () => {
    assert.ok(deriveFailoverLimitMs(800, bgp(3, 9), 25_000) < 6000);
    assert.equal(deriveFailoverLimitMs(800, bgp(60, 180), 185_000), 4000);
  });

  it('allows the slowest detection if the trial run had the fastest', () => {
    assert.ok(deriveFailoverLimitMs(6000, bgp(3, 9), 25_000) > 9000);
    assert.ok(deriveFailoverLimitMs(2000, bgp(10, 12), 25_000) > 12_000);
  });

  it('does not exceed the limit from the timers', () => {
    assert.equal(deriveFailoverLimitMs(150_000, bgp(60, 180), 185_000), 185_000);
  });
});
