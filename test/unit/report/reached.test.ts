import assert from 'node:assert/strict';
import { foldReached } from '../../../src/report/reached.ts';
import type { ReportReached } from '../../../src/report/report.ts';

const run = (outcome: ReportReached['outcome'], name = 'split') => [{ name, condition: 'a > 1', outcome, atMs: null }];
const getOutcomes = (...runs: Parameters<typeof foldReached>[0]) => foldReached(runs).map(({ outcome }) => outcome);

describe('foldReached', () => {
  it('passes if any run reached the state', () => {
    assert.deepEqual(foldReached([run('not-reached'), run('unknown'), null, run('reached')]), [
      { name: 'split', condition: 'a > 1', outcome: 'pass', reachedRuns: 1, unknownRuns: 2, totalRuns: 4 },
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
    const totals = foldReached([run('reached', 'a'), [], run('not-reached', 'b')]);
    assert.deepEqual(
      totals.map(({ name, outcome, totalRuns }) => `${name} ${outcome} ${totalRuns}`),
      ['a pass 1', 'b fail 1'],
    );
  });
});
