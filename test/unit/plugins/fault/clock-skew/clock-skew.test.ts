import assert from 'node:assert/strict';
import { clockSkew } from '../../../../../src/plugins/fault/clock-skew/clock-skew.ts';

describe('clock-skew', () => {
  const getUnsupportedReason = (params, kernel) =>
    clockSkew.checkSupport(params, { kernel, clock: 'real', driver: 'netns' });

  it('needs the embedded kernel for everything that libfaketime cannot do', () => {
    for (const params of [{ service: 'etcd', ahead: 1e9 }, { ahead: 1e9 }, { service: 'bgpd', slow: 0.01 }]) {
      assert.match(getUnsupportedReason(params, 'host'), /needs the embedded kernel/);
      assert.equal(getUnsupportedReason(params, 'embedded'), undefined);
    }
    assert.equal(getUnsupportedReason({ service: 'bgpd', ahead: 1e9 }, 'host'), undefined);
  });

  it('describes an offset and a drift', () => {
    assert.equal(clockSkew.describe({ behind: 2e9, fast: 0.0002 }), 'the clock is 2s behind and 0.02% fast');
  });
});
