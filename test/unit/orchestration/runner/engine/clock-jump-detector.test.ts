import assert from 'node:assert/strict';
import { ClockJumpDetector } from '../../../../../src/orchestration/runner/engine/clock-jump-detector.ts';

describe('ClockJumpDetector', () => {
  /** Returns a function that advances both fake clocks and reports the detected jump in ms. */
  const createClocks = () => {
    const clocks = { wallMs: 1e12, monotonicMs: 0 };
    const detector = new ClockJumpDetector({
      wall: () => clocks.wallMs,
      monotonic: () => clocks.monotonicMs,
    });
    const advance = (monotonicMs, wallMs = monotonicMs) => {
      clocks.monotonicMs += monotonicMs;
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
