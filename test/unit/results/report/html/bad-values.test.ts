import assert from 'node:assert/strict';
import type { Plan, PlannedCheck } from '../../../../../src/experiment/plan/plan.ts';
import { findBadValues } from '../../../../../src/results/report/html/bad-values.ts';
import type { SignalValue } from '../../../../../src/model/signal/expression.ts';
import { always, makeRun } from '../../check/make-run.ts';

function planWith(checks: readonly PlannedCheck[]): Plan {
  const { plan } = makeRun({ checks }).run;
  return {
    ...plan,
    ready: { ...plan.ready, that: [] },
    observers: [
      { id: 'gw', kind: 'vrrp', params: {} },
      { id: 'arp', kind: 'arp', params: {} },
    ],
    probes: [{ id: 'ping', kind: 'icmp', params: {} }],
  } as unknown as Plan;
}

describe('the bad values of a lane', () => {
  const badBooleanValues = (name: string, ...checks: PlannedCheck[]) =>
    findBadValues({ name, type: 'boolean', steps: [0, true] }, planWith(checks));
  const badValuesAmong = (name: string, type: 'count' | 'state', values: SignalValue[]) =>
    findBadValues({ name, type, steps: values.flatMap((value, i) => [i, value]) }, planWith([]));

  it('follow the direction that the signal declares', () => {
    assert.deepEqual(badBooleanValues('ping.ok'), [false]);
    assert.deepEqual(badBooleanValues('arp.conflict'), [true]);
    assert.deepEqual(badBooleanValues('guard.users'), [true]);
    assert.deepEqual(badBooleanValues('gw.holds["fw-a"]'), []);
  });

  it('follow the scenario if it always requires the same value', () => {
    assert.deepEqual(badBooleanValues('ping.ok', { ...always('ping.ok'), form: 'never' }), [true]);
    assert.deepEqual(badBooleanValues('ping.ok', always('not ping.ok and arp.conflict')), [true]);
    assert.deepEqual(badBooleanValues('gw.holds["fw-a"]', always('gw.holds["fw-a"]')), [false]);
  });

  it('ignore checks that disagree or allow both values', () => {
    assert.deepEqual(badBooleanValues('ping.ok', always('not ping.ok'), always('ping.ok')), [false]);
    assert.deepEqual(badBooleanValues('ping.ok', always('not ping.ok or arp.conflict')), [false]);
  });

  it('are no master and two masters, unless the lab was ready with two', () => {
    assert.deepEqual(badValuesAmong('gw.masters', 'count', [1, 2, null, 0]), [2, 0]);
    assert.deepEqual(badValuesAmong('gw.masters', 'count', [2, 1, 0]), [0]);
  });

  it('include bad states, but not a growing total', () => {
    assert.deepEqual(badValuesAmong('gw.master', 'state', ['fw-a', 'several', 'fw-b']), ['several']);
    assert.deepEqual(badValuesAmong('gw.transitions', 'count', [0, 1, 2]), []);
  });
});
