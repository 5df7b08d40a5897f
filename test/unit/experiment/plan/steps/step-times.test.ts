import assert from 'node:assert/strict';
import type { PlannedStep } from '../../../../../src/experiment/plan/plan.ts';
import { replaceInBase, getPlanError, plan } from '../fixture.ts';

const S = 1e9;

/** Returns the planned steps of a scenario by their IDs. */
function planSteps(text: string): ReadonlyMap<string, PlannedStep> {
  return new Map(plan(text).steps.map((step) => [step.id, step]));
}

const triggered = replaceInBase(
  'at: 20s, for: 5m',
  'when: { that: gw.masters == 2, hold: 1s, after: 10s, at-most: 30s }, for: 5m',
);

describe('steps that are timed at run time', () => {
  it('count from their trigger, and start no later than its timeout', () => {
    const bursts = planSteps(triggered).get('bursts');
    assert.ok(bursts?.starts?.type === 'when');
    const { armed, holdNs, atMostNs, conditions } = bursts.starts;
    assert.deepEqual(armed, { of: 'ready', edge: 'start', offsetNs: 10 * S });
    assert.deepEqual([holdNs, atMostNs], [S, 30 * S]);
    assert.deepEqual(
      conditions.map(({ text }) => text),
      ['gw.masters == 2'],
    );
    assert.deepEqual([bursts.startNs, bursts.endNs], [0, 300 * S]);
    assert.deepEqual(bursts.latest, { startNs: 40 * S, endNs: 340 * S });
  });

  it('can count from a boundary of a triggered step', () => {
    const flapping = planSteps(triggered).get('flapping');
    assert.deepEqual(flapping?.starts, { type: 'edge', of: 'bursts', edge: 'end', offsetNs: 20 * S });
    assert.deepEqual(flapping.latest, { startNs: 360 * S, endNs: 420 * S });
    assert.deepEqual(flapping.active[1], { fromNs: 6 * S, toNs: 8 * S });
  });

  it('are sorted after steps with fixed times', () => {
    const text = triggered.replace('after: flapping + 30s', 'at: 100s');
    assert.deepEqual([...planSteps(text).keys()], ['deaf', 'bursts', 'flapping']);
  });

  it('time each repetition relative to the first', () => {
    const text = triggered.replace('after: bursts + 20s, for: 1m', 'after: bursts, for: 10s, times: 3, every: 20s');
    const third = planSteps(text).get('flapping[3]');
    assert.deepEqual(third?.starts, { type: 'edge', of: 'flapping[1]', edge: 'start', offsetNs: 0 });
    assert.deepEqual([third.startNs, third.endNs], [40 * S, 50 * S]);
    const deaf = planSteps(text).get('deaf');
    assert.deepEqual(deaf?.starts, { type: 'edge', of: 'flapping[3]', edge: 'end', offsetNs: 30 * S });
  });

  it('end when a condition is true, or at their timeout', () => {
    const text = replaceInBase('for: 5m', 'until: { that: users-a.ok, hold: 2s, at-most: 5m }');
    const bursts = planSteps(text).get('bursts');
    assert.ok(bursts?.ends?.type === 'condition');
    assert.deepEqual([bursts.startNs, bursts.endNs, bursts.ends.holdNs], [20 * S, 320 * S, 2 * S]);
    const flapping = planSteps(text).get('flapping');
    assert.deepEqual(flapping?.starts, { type: 'edge', of: 'bursts', edge: 'end', offsetNs: 20 * S });
  });

  it('keep a fixed start if only their end is unknown', () => {
    const text = replaceInBase('for: 5m', 'until: { that: users-a.ok, at-most: 5m }');
    const flapping = planSteps(text.replace('after: bursts + 20s', 'at: bursts.start + 20s'));
    assert.deepEqual(flapping.get('flapping')?.starts, undefined);
    assert.equal(flapping.get('flapping')?.startNs, 40 * S);
  });

  it('can determine the end of another step', () => {
    const text = triggered.replace('for: 45s', 'until: bursts.end + 5s').replace('after: flapping + 30s', 'at: 1s');
    const deaf = planSteps(text).get('deaf');
    assert.deepEqual(deaf?.ends, { type: 'edge', of: 'bursts', edge: 'end', offsetNs: 5 * S });
    assert.deepEqual([deaf.startNs, deaf.endNs], [S, 345 * S]);
  });

  it('bound the length of the run, including the windows of their checks', () => {
    const { longestNs, watchUntilNs } = plan(triggered);
    // `deaf` ends at most 30 s + 45 s after `flapping`, and recovery takes at most 90 s.
    assert.equal(longestNs, (420 + 30 + 45 + 90) * S);
    assert.equal(watchUntilNs, 0);
    const longWindow = triggered.replace('bursts + 10s, budget', 'bursts + 10m, budget');
    assert.equal(plan(longWindow).longestNs, (340 + 600) * S);
  });

  it('end the baseline when the first one starts', () => {
    const text = triggered.replace('during: bursts + 10s', 'during: baseline');
    const [check] = plan(text).checks;
    assert.ok(check?.form === 'always');
    assert.deepEqual(check.during.to, { of: 'baseline', edge: 'end', offsetNs: 0 });
  });

  it('conflict with incompatible steps that may overlap, but not with steps that they follow', () => {
    const withLossModels = (text: string): string =>
      text
        .replace('delay: 20ms, loss: $loss', 'model: { p: 1% }')
        .replace('flap: { on: 2s, off: 4s }, black-hole: { link: dci }', 'impair: { link: dci, model: { p: 5% } }');
    assert.doesNotThrow(() => plan(withLossModels(triggered)));
    const overlapping = withLossModels(triggered).replace('after: bursts + 20s', 'at: 20s');
    assert.match(getPlanError(overlapping).problems[0]?.message ?? '', /cannot be active at the same time/);
  });
});
