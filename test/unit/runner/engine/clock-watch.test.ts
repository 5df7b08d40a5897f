import assert from 'node:assert/strict';
import { ClockWatch } from '../../../../src/runner/engine/clock-watch.ts';

describe('ClockJumpDetector', () => {
  const machine = () => {
    const clocks = { wallMs: 1e12, steadyMs: 0 };
    const watch = new ClockWatch({ wall: () => clocks.wallMs, steady: () => clocks.steadyMs });
    const pass = (steadyMs, wallMs = steadyMs) => {
      clocks.steadyMs += steadyMs;
      clocks.wallMs += wallMs;
      return watch.look();
    };
    return pass;
  };

  it('reports nothing while both clocks advance, or while the wall clock is slewed', () => {
    const pass = machine();
    assert.equal(pass(500), 0);
    assert.equal(pass(500, 500.25), 0);
  });

  it('reports a forward or backward jump once', () => {
    const pass = machine();
    assert.equal(pass(500, 5500), 5000);
    assert.equal(pass(500), 0);
    assert.equal(pass(500, -1500), -2000);
  });

  it('detects a suspended machine', () => {
    assert.equal(machine()(500, 60_500), 60_000);
  });
});
