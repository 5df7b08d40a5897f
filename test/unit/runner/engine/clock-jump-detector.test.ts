import assert from 'node:assert/strict';
import { ClockJumpDetector } from '../../../../src/runner/engine/clock-jump-detector.ts';

describe('ClockJumpDetector', () => {
  const createClocks = () => {
    const clocks = { wallMs: 1e12, steadyMs: 0 };
    const detector = new ClockJumpDetector({
      wall: () => clocks.wallMs,
      monotonic: () => clocks.steadyMs,
    });
    const advance = (steadyMs, wallMs = steadyMs) => {
      clocks.steadyMs += steadyMs;
      clocks.wallMs += wallMs;
      return detector.poll();
    };
    return advance;
  };

  it('reports nothing while both clocks advance, or while the wall clock is slewed', () => {
    const advance = createClocks();
    assert.equal(advance(500), 0);
    assert.equal(advance(500, 500.25), 0);
  });

  it('reports a forward or backward jump once', () => {
    const advance = createClocks();
    assert.equal(advance(500, 5500), 5000);
    assert.equal(advance(500), 0);
    assert.equal(advance(500, -1500), -2000);
  });

  it('detects a suspended machine', () => {
    assert.equal(createClocks()(500, 60_500), 60_000);
  });
});
