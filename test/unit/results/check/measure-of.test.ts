import assert from 'node:assert/strict';
import type { RunTimes } from '../../../../src/results/check/log/run-times.ts';
import { resolveWindow } from '../../../../src/results/check/windows.ts';
import { plan, replaceInBase } from '../../experiment/plan/fixture.ts';

const makeStep = (id: string, startNs: number, endNs: number, fields = {}) =>
  [id, { id, startNs, endNs, active: [{ fromNs: startNs, toNs: endNs }], isFault: true, ...fields }] as const;

function resolve(of: string, steps, fields: Partial<RunTimes> = {}) {
  const [measure] = plan(replaceInBase('during: each step', `of: ${of}`)).measures;
  const times = { ready: true, endNs: 100, recoveryFromNs: 90, steps: new Map(steps), skipped: new Map(), ...fields };
  const window = resolveWindow(measure!.window, times as RunTimes);
  return window.found ? [window.fromNs, window.toNs] : window.reason;
}

describe("the window of a measure with 'of'", () => {
  const steps = [makeStep('bursts', 10, 20), makeStep('deaf', 40, 50)];

  it('lasts until the next fault starts or ends, or until the run ends', () => {
    assert.deepEqual(resolve('bursts.start', steps), [10, 20]);
    assert.deepEqual(resolve('bursts.end', steps), [20, 40]);
    assert.deepEqual(resolve('deaf.end', steps), [50, 100]);
  });

  it('does not end at a simultaneous fault that took effect late', () => {
    const late = makeStep('deaf', 11, 50, { scheduled: { start: 10, end: 50 } });
    assert.deepEqual(resolve('bursts.start', [steps[0], late]), [10, 20]);
    const early = makeStep('bursts', 9, 20, { scheduled: { start: 10, end: 20 } });
    assert.deepEqual(resolve('bursts.start', [early, late]), [9, 20]);
  });

  it('does not end at an action, or at the end of a step whose fault is kept', () => {
    const action = makeStep('deaf', 30, 31, { active: [], isFault: false });
    const kept = makeStep('bursts', 10, 20, { active: [{ fromNs: 10, toNs: 101 }] });
    assert.deepEqual(resolve('bursts.start', [kept, action]), [10, 100]);
  });

  it('extends past a run that ended before its timeline, so that the value is not exact', () => {
    assert.deepEqual(resolve('bursts.end', [steps[0]], { recoveryFromNs: null }), [20, Infinity]);
  });
});
