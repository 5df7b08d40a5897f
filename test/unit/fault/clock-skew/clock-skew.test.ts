import assert from 'node:assert/strict';
import { clockSkew } from '../../../../src/fault/clock-skew/clock-skew.ts';

describe('clock-skew', () => {
  const getUnsupportedReason = (service: string, clock: 'warp' | 'real'): string | undefined =>
    clockSkew.checkSupport?.({ service, ahead: 1e9 }, { clock, driver: 'netns' });

  it('rejects a daemon that would bypass libfaketime or busy-wait', () => {
    assert.match(
      clockSkew.validate?.({ service: 'etcd', ahead: 1e9 })?.message ?? '',
      /Go programs get the time directly from the kernel/,
    );
    assert.match(getUnsupportedReason('bgpd', 'warp') ?? '', /busy-waits under libfaketime/);
    assert.equal(getUnsupportedReason('bgpd', 'real'), undefined);
    assert.equal(getUnsupportedReason('postgres', 'warp'), undefined);
  });
});
