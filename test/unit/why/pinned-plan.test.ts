import assert from 'node:assert/strict';
import { runTimes } from '../../../src/check/run-times.ts';
import { edgesOf } from '../../../src/engine/timeline/edges.ts';
import { readPlan } from '../../../src/runner/read/read-plan.ts';
import { leaveOut } from '../../../src/why/leave-out.ts';
import { pinnedPlan } from '../../../src/why/pinned-plan.ts';
import { makeRun, S } from '../check/make-run.ts';

const planned = {
  id: 'cut',
  startNs: 0,
  endNs: 60 * S,
  active: [{ fromNs: 0, toNs: 60 * S }],
  faults: [],
};

/** Of a run of 100 s in which `cut` was played from 10 s to 30 s. */
function pinned(steps) {
  const { run, events } = makeRun({ steps: { cut: [10, 30] }, plan: { steps } });
  return pinnedPlan(run.plan, events, runTimes(run, events), { name: 'it', form: 'always' });
}

describe('toPinnedPlan', () => {
  it('uses the actual step times, and drops steps that never ran', () => {
    const live = { ...planned, starts: { type: 'when' }, ends: { type: 'condition' }, guard: {} };
    const { steps, recovery } = pinned([live, { ...live, id: 'never' }]);
    const active = [{ fromNs: 10 * S, toNs: 30 * S }];
    assert.deepEqual(steps, [{ ...planned, startNs: 10 * S, endNs: 30 * S, active }]);
    assert.deepEqual(recovery, { type: 'time', forNs: 70 * S });
  });

  it('keeps the bursts of a fault when the seed changes and the preceding fault is removed', async () => {
    const { plan: flaky } = await readPlan('scenarios/flaky-wan.yml', {});
    const [[bursts], [blackHole]] = flaky.steps.map(({ faults }) => faults);
    const faults = [blackHole, bursts];
    const plan = pinned([{ ...planned, faults }]);
    const moments = (steps, seed) => edgesOf(steps, seed).map(({ atNs }) => atNs);
    const original = moments([{ ...plan.steps[0], faults }], plan.seed);
    assert.ok(original.length > 20);
    assert.deepEqual(moments(leaveOut(plan, ['cut#0']).steps, plan.seed + 1), original);
    assert.deepEqual(moments(leaveOut(plan, ['cut']).steps, plan.seed), [10 * S, 30 * S]);
  });
});
