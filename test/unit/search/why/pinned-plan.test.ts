import assert from 'node:assert/strict';
import { computeRunTimes } from '../../../../src/results/check/log/run-times.ts';
import { computeBoundaries } from '../../../../src/experiment/engine/timeline/boundaries.ts';
import { planScenario, readScenarioFile } from '../../../../src/orchestration/runner/read/read-plan.ts';
import { removeFaults } from '../../../../src/search/why/remove-faults.ts';
import { toPinnedPlan } from '../../../../src/search/why/pinned-plan.ts';
import { makeRun, S } from '../../results/check/make-run.ts';

const planned = {
  id: 'cut',
  startNs: 0,
  endNs: 60 * S,
  active: [{ fromNs: 0, toNs: 60 * S }],
  faults: [],
};

/** Pins the plan of a 100 s run in which `cut` was active from 10 s to 30 s. */
function pinPlan(steps, observers = []) {
  const { run, events } = makeRun({ steps: { cut: [10, 30] }, plan: { steps, observers } });
  return toPinnedPlan(run.plan, events, computeRunTimes(run, events), {
    name: 'it',
    form: 'always',
  });
}

describe('toPinnedPlan', () => {
  it('uses the actual step times, and drops steps that never ran', () => {
    const triggered = { ...planned, starts: { type: 'when' }, ends: { type: 'condition' }, guard: {} };
    const { steps, recovery } = pinPlan([triggered, { ...triggered, id: 'not-run' }]);
    const active = [{ fromNs: 10 * S, toNs: 30 * S }];
    assert.deepEqual(steps, [{ ...planned, startNs: 10 * S, endNs: 30 * S, active }]);
    assert.deepEqual(recovery, { type: 'time', forNs: 70 * S });
  });

  it('lets assertions stay unreached, because only a removed fault may reach them', () => {
    const app = { id: 'app', kind: 'assertions', params: { nodes: ['a'] } };
    const other = { id: 'gw', kind: 'vrrp', params: { nodes: ['a'] } };
    assert.deepEqual(pinPlan([planned], [app, other]).observers, [
      { ...app, params: { nodes: ['a'], optional: true } },
      other,
    ]);
  });

  it('keeps the bursts of a fault when the seed changes and the preceding fault is removed', async () => {
    const { plan: flaky } = await planScenario(readScenarioFile('scenarios/flaky-wan.yml'), {});
    const [[bursts], [blackHole]] = flaky.steps.map(({ faults }) => faults);
    const faults = [blackHole, bursts];
    const plan = pinPlan([{ ...planned, faults }]);
    const getTimes = (steps, seed) => computeBoundaries(steps, seed).map(({ atNs }) => atNs);
    const original = getTimes([{ ...plan.steps[0], faults }], plan.seed);
    assert.ok(original.length > 20);
    assert.deepEqual(getTimes(removeFaults(plan, ['cut#0'], 1).steps, plan.seed + 1), original);
    assert.deepEqual(getTimes(removeFaults(plan, ['cut#0']).steps, plan.seed), original);
    assert.deepEqual(getTimes(removeFaults(plan, [], 1).steps, plan.seed + 1), original);
    assert.equal(removeFaults(plan, []).steps[0], plan.steps[0]);
    assert.deepEqual(getTimes(removeFaults(plan, ['cut']).steps, plan.seed), [10 * S, 30 * S]);
  });
});
