import assert from 'node:assert/strict';
import { findMissingStepRecords } from '../../../../src/results/check/validity/missing-step-records.ts';
import { computeRunTimes } from '../../../../src/results/check/log/run-times.ts';

/** Evaluates a step that has ended, but whose fault was neither cleared nor measured. */
function findMissing(keep, reason) {
  const faults = [{ target: { endpoints: [], directions: [{ link: 'l', direction: 'a>b' }] } }];
  const run = { plan: { steps: [{ id: 'one', keep, faults }] } };
  const edges = ['start', 'on', 'end'].map((edge, t) => ({ t, type: 'edge', step: 'one', edge, from: t, to: t }));
  const events = [{ t: 0, type: 'ready' }, ...edges, { t: 5, type: 'run-ended', reason }];
  return findMissingStepRecords(run, events, computeRunTimes(run, events)).map(({ text }) => text);
}

describe('missing step records', () => {
  const missing = [
    "the log does not record the active period of step 'one'",
    "the log does not record the effect on the links of step 'one'",
  ];

  it('are reported for a completed run', () => {
    assert.deepEqual(findMissing(true, 'completed'), missing);
    assert.deepEqual(findMissing(false, 'completed'), missing);
  });

  it('are not reported for an interrupted run', () => {
    assert.deepEqual(findMissing(true, 'interrupted'), []);
    assert.deepEqual(findMissing(false, 'interrupted'), []);
  });

  it('are not reported for a fault that was still kept when the lab failed', () => {
    assert.deepEqual(findMissing(true, 'lab-failed'), []);
    assert.deepEqual(findMissing(false, 'lab-failed'), missing);
  });
});
