import assert from 'node:assert/strict';
import { evaluateCheck } from '../../../../src/results/check/evaluate-check.ts';
import { createCheckContext } from '../../../../src/results/check/evaluate-run.ts';
import { always, back, during, edge, makeRun, S } from './make-run.ts';

/** The leader `a` is paused from 20 s to 60 s, and the other members elect a new one at 22 s. */
function runCheck(check, moreEvents = []) {
  const report = (atS, min) => ({
    t: atS * S,
    type: 'signal',
    signal: 'db.leaders',
    value: null,
    incomplete: { silent: ['a'], min, max: min + 1 },
  });
  const { run, events } = makeRun({
    signals: { 'db.leaders': [[-1, 1], [60.1, 1]] }, // prettier-ignore
    steps: { pause: [20, 60] },
    resolutionMs: 500,
    more: [report(20.001, 0), report(22, 1), ...moreEvents],
  });
  return evaluateCheck(check, createCheckContext(run, events));
}

const recovers = (text, withinS) => back(text, edge('pause', 'start'), withinS);

describe('a count while one member is silent', () => {
  it('decides a check that has the same result for every value in its range', () => {
    assert.equal(runCheck(recovers('db.leaders >= 1', 5)).outcome, 'pass');
    assert.equal(runCheck(always('db.leaders <= 2', {}, during('pause'))).outcome, 'pass');
    assert.equal(runCheck(always('db.leaders >= 3', {}, during('pause'))).outcome, 'fail');
  });

  it('leaves any other check inconclusive, and names the member and the range', () => {
    assert.equal(runCheck(recovers('db.leaders >= 1', 1)).outcome, 'inconclusive');
    for (const check of [recovers('db.leaders == 1', 5), always('db.leaders <= 1')]) {
      const { outcome, notes } = runCheck(check);
      assert.equal(outcome, 'inconclusive');
      assert.match(notes[0], /data is missing from a, so db\.leaders could be 1 to 2/);
    }
  });

  it('has no range in a gap', () => {
    const gap = { t: 40 * S, type: 'gap', source: 'db', lost: 1, since: 39 * S };
    assert.equal(runCheck(recovers('db.leaders >= 1', 5), [gap]).outcome, 'inconclusive');
  });
});
