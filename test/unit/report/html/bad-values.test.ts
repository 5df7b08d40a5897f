import assert from 'node:assert/strict';
import type { Plan, PlannedCheck } from '../../../../src/plan/plan.ts';
import { badValues } from '../../../../src/report/html/bad-values.ts';
import type { SignalValue } from '../../../../src/scenario/expression/ast.ts';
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
  const ofBoolean = (name: string, ...checks: PlannedCheck[]) =>
    badValues({ name, type: 'boolean', steps: [0, true] }, planWith(checks));
  const ofValues = (name: string, type: 'count' | 'state', values: SignalValue[]) =>
    badValues({ name, type, steps: values.flatMap((value, i) => [i, value]) }, planWith([]));

  it('follow the direction that the signal declares', () => {
    assert.deepEqual(ofBoolean('ping.ok'), [false]);
    assert.deepEqual(ofBoolean('arp.conflict'), [true]);
    assert.deepEqual(ofBoolean('guard.users'), [true]);
    assert.deepEqual(ofBoolean('gw.holds["fw-a"]'), []);
  });

  it('follow the scenario if it always requires the same value', () => {
    assert.deepEqual(ofBoolean('ping.ok', { ...always('ping.ok'), form: 'never' }), [true]);
    assert.deepEqual(ofBoolean('ping.ok', always('not ping.ok and arp.conflict')), [true]);
    assert.deepEqual(ofBoolean('gw.holds["fw-a"]', always('gw.holds["fw-a"]')), [false]);
  });

  it('ignore checks that disagree or allow both values', () => {
    assert.deepEqual(ofBoolean('ping.ok', always('not ping.ok'), always('ping.ok')), [false]);
    assert.deepEqual(ofBoolean('ping.ok', always('not ping.ok or arp.conflict')), [false]);
  });

  it('are no master and two masters, unless the lab was ready with two', () => {
    assert.deepEqual(ofValues('gw.masters', 'count', [1, 2, null, 0]), [2, 0]);
    assert.deepEqual(ofValues('gw.masters', 'count', [2, 1, 0]), [0]);
  });

  it('include bad states, but not a growing total', () => {
    assert.deepEqual(ofValues('gw.master', 'state', ['fw-a', 'several', 'fw-b']), ['several']);
    assert.deepEqual(ofValues('gw.transitions', 'count', [0, 1, 2]), []);
  });
});
