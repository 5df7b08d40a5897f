import assert from 'node:assert/strict';
import { evaluateRun } from '../../../../src/results/check/evaluate-run.ts';
import { isFailureRateSignificant, toTrialSample } from '../../../../src/search/why/trial.ts';
import { always, healthyHostEvents, during, makeRun } from '../../results/check/make-run.ts';

describe('toTrialSample', () => {
  /** Returns the trial outcome of a run in which the checked signal has this value. The check expects 1. */
  function getOutcome(value, { known = null, host = healthyHostEvents, ...spec } = {}) {
    const checks = [always('x.n == 1', {}, during('cut'), known)];
    const { run, events } = makeRun({
      signals: { 'x.n': [[0, value]] },
      steps: { cut: [1, 9] },
      checks,
      ...spec,
    });
    return toTrialSample(evaluateRun(run, events, host), 'it', '').outcome;
  }

  it('counts an expected failure as a failure', () => {
    assert.deepEqual([getOutcome(1), getOutcome(2), getOutcome(2, { known: 'bug 7' })], ['holds', 'fails', 'fails']);
  });

  it('returns unknown for an unknown signal, or for a pass in an unfinished run', () => {
    assert.equal(getOutcome(null), 'unknown');
    assert.equal(getOutcome(1, { reason: 'interrupted' }), 'unknown');
  });

  it('returns unknown for a run that a slow host invalidated', () => {
    const host = [...healthyHostEvents, { wall: 1500, type: 'stood-still', t: 8e9, ms: 6000 }];
    for (const [value, known] of [[1], [2], [2, 'bug 7']]) {
      assert.equal(getOutcome(value, { host, known }), 'unknown');
    }
  });
});

describe('isFailureRateSignificant', () => {
  it('requires 3 failures in 3 runs, 4 in 10, and 5 in 100', () => {
    const getMinimumFailures = (tries) =>
      [0, 1, 2, 3, 4, 5].find((failures) => isFailureRateSignificant(failures, tries));
    assert.deepEqual([3, 4, 10, 13, 14, 100].map(getMinimumFailures), [3, 4, 4, 4, 4, 5]);
    assert.ok(isFailureRateSignificant(100, 100));
  });

  it('accepts a p-value of exactly 0.05, and no higher one', () => {
    assert.equal(isFailureRateSignificant(3, 3), true);
    // 4 failures in 26 runs give p = 0.055.
    assert.equal(isFailureRateSignificant(4, 26), false);
  });
});

describe('a trial run', () => {
  const evaluate = (spec) => {
    const { run, events } = makeRun({ signals: { x: [[0, 1]] }, checks: [always('x == 1')], ...spec });
    return evaluateRun(run, events, healthyHostEvents);
  };

  it('explains why a passed check does not count if another check failed', () => {
    const result = evaluate({
      checks: [always('x == 1'), { ...always('x == 2'), name: 'other' }],
      more: [{ t: 1e9, type: 'notice', inconclusive: true, message: 'invalid text' }],
    });
    assert.deepEqual(toTrialSample(result, 'it', 'd'), {
      outcome: 'unknown',
      observed: 'the check passed, but the run does not count: invalid text',
      directory: 'd',
    });
  });

  it('does not take an absent check for a pass', () => {
    for (const name of ['other', 'sdk always: one leader', 'sdk unreachable: corrupt']) {
      assert.equal(toTrialSample(evaluate({}), name, '').outcome, 'unknown', name);
    }
  });

  it('passes the built-in checks that have nothing to report only if it is complete', () => {
    for (const name of ['no crashes', 'stopped programs restart']) {
      assert.equal(toTrialSample(evaluate({}), name, '').outcome, 'holds');
      assert.equal(toTrialSample(evaluate({ reason: 'interrupted' }), name, '').outcome, 'unknown');
    }
  });
});

describe('an assertion that a trial run did not report', () => {
  it('passes only if it need not be reached, and the output is complete', () => {
    const getOutcome = (kind, statuses) => {
      const more = [
        ...statuses.map((status) => ({ t: 0, type: 'assertion-output', node: 'a', status })),
        { t: 1, type: 'assertion', node: 'a', kind: 'reachable', message: 'up', state: 'satisfied', location: '' },
      ];
      const observers = [{ id: 'app', kind: 'assertions', params: { nodes: ['a'] } }];
      const { run, events } = makeRun({ more, plan: { observers } });
      return toTrialSample(evaluateRun(run, events, healthyHostEvents), `app ${kind}: corrupt`, '').outcome;
    };
    assert.equal(getOutcome('unreachable', ['started', 'closed']), 'holds');
    assert.equal(getOutcome('unreachable', ['started']), 'unknown');
    assert.equal(getOutcome('always', ['started', 'closed']), 'unknown');
  });
});
