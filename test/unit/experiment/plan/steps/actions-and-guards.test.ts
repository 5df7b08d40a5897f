import assert from 'node:assert/strict';
import { replaceInBase, getPlanError, plan } from '../fixture.ts';

const fault = 'for: 5m, impair: { link: dci, delay: 20ms, loss: $loss }';
const withAction = replaceInBase(fault, 'act: { argv: [systemctl, stop, vrrp], as: fw-a, rc: 3, within: 10s }');
const withGuard = replaceInBase('for: 5m', 'for: 5m, guard: { when: gw.masters > 1, for: 2s, then: stop }');

describe('planned actions', () => {
  it('run a command in a node, and end when it exits', () => {
    const step = plan(withAction).steps.find(({ id }) => id === 'bursts');
    assert.deepEqual(step?.act, {
      node: 'fw-a', argv: ['systemctl', 'stop', 'vrrp'], rc: 3, withinNs: 10e9,
    }); // prettier-ignore
    assert.deepEqual([step.startNs, step.endNs, step.ends], [20e9, 30e9, { type: 'act' }]);
    assert.deepEqual([step.faults, step.active], [[], []]);
    assert.match(step.describe, /run on fw-a: systemctl stop vrrp, expecting exit code 3/);
  });

  it('make dependent steps wait for their actual end', () => {
    const step = plan(withAction).steps.find(({ id }) => id === 'flapping');
    assert.deepEqual(step?.starts, { type: 'edge', of: 'bursts', edge: 'end', offsetNs: 20e9 });
  });

  it('are not part of fault windows', () => {
    const windows = plan(withAction).measures.map(({ name }) => name);
    assert.deepEqual(windows, ['dual-master[flapping]', 'dual-master[deaf]']);
  });
});

describe('planned guards', () => {
  it('let a step end early', () => {
    const { steps } = plan(withGuard);
    const step = steps.find(({ id }) => id === 'bursts');
    assert.deepEqual(step?.ends, { type: 'guard' });
    const { name, holdNs, then, conditions = [] } = step.guard ?? {};
    assert.deepEqual([name, holdNs, then], ['bursts', 2e9, 'stop']);
    assert.deepEqual(
      conditions.map(({ text }) => text),
      ['gw.masters > 1'],
    );
    const next = steps.find(({ id }) => id === 'flapping');
    assert.deepEqual(next?.starts, { type: 'edge', of: 'bursts', edge: 'end', offsetNs: 20e9 });
  });

  it('publish signals that checks can read', () => {
    const text = withGuard.replace('always: gw.masters <= 1', 'never: guard.bursts').replace(/, budget:.*$/m, ' }');
    assert.equal(plan(text).checks[0]?.text, 'guard.bursts');
    const unknown = text.replace('guard.bursts', 'guard.flapping');
    assert.match(getPlanError(unknown).problems[0]?.message ?? '', /unknown signal 'guard\.flapping'/);
  });

  it('need unique names', () => {
    const duplicateName = withGuard.replace(
      'for: 45s',
      'for: 45s, guard: { name: bursts, when: gw.masters > 1, then: heal }',
    );
    assert.match(getPlanError(duplicateName).problems[0]?.message ?? '', /duplicate guard name 'bursts'/);
  });
});
