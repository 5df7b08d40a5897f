import assert from 'node:assert/strict';
import { evaluateReachedOverRuns } from '../../../../../src/orchestration/batch/decision/scenario-checks.ts';
import type { ReportReached } from '../../../../../src/results/report/report.ts';

const run = (outcome: ReportReached['outcome'], name = 'split') => [{ name, condition: 'a > 1', outcome, atMs: null }];
const getOutcomes = (...runs: Parameters<typeof evaluateReachedOverRuns>[0]) =>
  evaluateReachedOverRuns(runs).map(({ outcome }) => outcome);

describe('evaluateReachedOverRuns', () => {
  it('passes if any run reached the state', () => {
    assert.deepEqual(evaluateReachedOverRuns([run('not-reached'), run('unknown'), null, run('reached')]), [
      { name: 'split', outcome: 'pass', reason: 'a > 1 was reached in 1 of 4 runs' },
    ]);
  });

  it('fails if every run rules the state out', () => {
    assert.deepEqual(getOutcomes(run('not-reached'), run('not-reached')), ['fail']);
  });

  it('is inconclusive if a run is unknown or missing', () => {
    assert.deepEqual(getOutcomes(run('not-reached'), run('unknown')), ['inconclusive']);
    assert.deepEqual(getOutcomes(run('not-reached'), null), ['inconclusive']);
  });

  it('counts only the runs that have the entry', () => {
    const totals = evaluateReachedOverRuns([run('reached', 'a'), [], run('not-reached', 'b')]);
    assert.deepEqual(
      totals.map(({ name, outcome, reason }) => `${name} ${outcome} ${/of (\d+)/.exec(reason)[1]}`),
      ['a pass 1', 'b fail 1'],
    );
  });
});
