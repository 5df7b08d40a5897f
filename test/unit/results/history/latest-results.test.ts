import assert from 'node:assert/strict';
import { getLatestCells } from '../../../../src/results/history/board.ts';
import { buildDashboardHeadline } from '../../../../src/results/history/headline.ts';
import { selectLatestResults } from '../../../../src/results/history/latest-results.ts';
import { MAX_DASHBOARD_RUNS, packHistory, unpackRuns } from '../../../../src/results/history/packed-history.ts';
import { makeRunEntry } from './make-run-entries.ts';

const timestampOnDay = (day) => new Date(Date.UTC(2026, 11, day, 2)).toISOString();
const run = (day, scenario, outcome, overrides = {}) =>
  makeRunEntry({
    batch: `d${day}`,
    invokedAt: timestampOnDay(day),
    startedAt: timestampOnDay(day),
    scenario,
    outcome,
    ...overrides,
  });
const rejected = (day, scenario, overrides = {}) => ({
  scenario,
  variant: [],
  seed: null,
  invokedAt: timestampOnDay(day),
  reason: 'no such image',
  ...overrides,
});

function latest(runs, notRun = [], running = []) {
  const found = selectLatestResults({ runs, notRun, running });
  return [
    ...found.runs.map(({ id, outcome }) => `${id} ${outcome}`),
    ...found.notRun.map(({ scenario }) => `${scenario} not-run`),
    ...found.running.map(({ id }) => `${id} running`),
  ];
}

describe('latest results', () => {
  it('keeps a scenario that a later command did not run', () => {
    const runs = [run(1, 'a', 'fail'), run(1, 'b', 'fail'), run(2, 'b', 'pass')];
    assert.deepEqual(latest(runs), ['d1-a-1 fail', 'd2-b-1 pass']);
  });

  it('takes a run that was merged after its retry, and hides the failure of neither', () => {
    const merged = (outcome) => run(1, 'a', outcome, { invokedAt: timestampOnDay(3) });
    assert.deepEqual(latest([run(2, 'a', 'pass'), merged('pass')]), ['d1-a-1 pass']);
    assert.deepEqual(latest([run(2, 'a', 'pass'), merged('fail')]), ['d1-a-1 fail']);
    assert.deepEqual(latest([run(2, 'a', 'fail'), merged('pass')]), ['d2-a-1 fail', 'd1-a-1 pass']);
    assert.deepEqual(latest([run(2, 'a', 'fail'), merged('fail'), run(4, 'a', 'pass')]), ['d4-a-1 pass']);
  });

  it('keeps a seed that did not pass until that seed runs again', () => {
    for (const outcome of ['fail', 'not-clean', 'inconclusive', 'unfinished']) {
      const runs = [run(1, 'a', outcome), run(1, 'a', 'pass', { seed: 2 }), run(2, 'a', 'pass', { seed: 3 })];
      assert.deepEqual(latest(runs), [`d1-a-1 ${outcome}`, 'd2-a-3 pass']);
      assert.deepEqual(latest([...runs, run(3, 'a', 'pass')]), ['d3-a-1 pass']);
    }
  });

  it('separates parameter combinations and control runs, regardless of the order of the parameters', () => {
    const failed = run(1, 'a', 'fail', { variant: ['x=1', 'y=2'] });
    const after = (variant) => latest([failed, run(2, 'a', 'pass', { variant })]);
    assert.deepEqual(after(['x=1']), ['d1-a-1 fail', 'd2-a-1 pass']);
    assert.deepEqual(after(['x=1', 'y=2', '--no-faults']), ['d1-a-1 fail', 'd2-a-1 pass']);
    assert.deepEqual(after(['y=2', 'x=1']), ['d2-a-1 pass']);
  });

  it('replaces passes with "could not run", but keeps failures', () => {
    const runs = [run(1, 'a', 'pass', { variant: ['x=1'] }), run(1, 'a', 'fail', { seed: 2 })];
    assert.deepEqual(latest(runs, [rejected(2, 'a'), rejected(3, 'a')]), ['d1-a-2 fail', 'a not-run']);
    const unstarted = [1, 2].map((seed) => rejected(2, 'a', { seed }));
    assert.deepEqual(latest([run(1, 'a', 'pass'), runs[1]], unstarted), ['d1-a-2 fail', 'a not-run', 'a not-run']);
  });

  it('clears "could not run" when the scenario runs again', () => {
    assert.deepEqual(latest([run(2, 'a', 'pass')], [rejected(1, 'a')]), ['d2-a-1 pass']);
    assert.deepEqual(latest([run(2, 'a', 'pass')], [rejected(1, 'a', { seed: 1 })]), ['d2-a-1 pass']);
    const resumed = run(1, 'a', 'pass', { startedAt: timestampOnDay(2) });
    assert.deepEqual(latest([resumed], [rejected(1, 'a', { seed: 1 })]), ['d1-a-1 pass']);
  });

  it('keeps "could not run" for one seed when another seed runs', () => {
    assert.deepEqual(latest([run(2, 'a', 'pass')], [rejected(1, 'a', { seed: 5 })]), ['d2-a-1 pass', 'a not-run']);
  });

  it('does not let another file with the same scenario name hide a failure, unless the file has moved', () => {
    const runs = [run(1, 'a', 'fail', { file: 'x.yml' }), run(2, 'a', 'pass', { file: 'y.yml' })];
    const outcomes = (paths) =>
      selectLatestResults({ runs, realPaths: new Map(Object.entries(paths)) }).runs.map(({ outcome }) => outcome);
    assert.deepEqual(outcomes({ 'x.yml': '/x', 'y.yml': '/y' }), ['fail', 'pass']);
    assert.deepEqual(outcomes({ 'x.yml': '/y', 'y.yml': '/y' }), ['pass']);
    assert.deepEqual(outcomes({ 'y.yml': '/y' }), ['pass']);
  });

  it('matches a file that could not be parsed with the scenario in it', () => {
    const broken = rejected(2, 'x', { file: './x.yml' });
    assert.deepEqual(latest([run(1, 'a', 'pass', { file: 'x.yml' })], [broken]), ['x not-run']);
    assert.deepEqual(latest([run(3, 'a', 'pass', { file: 'x.yml' })], [broken]), ['d3-a-1 pass']);
    const sameName = run(2, 'x', 'pass', { file: 'other/x.yml' });
    assert.deepEqual(latest([sameName], [broken]), ['d2-x-1 pass', 'x not-run']);
  });

  it('keeps the previous result while a run is in progress, but not after it was killed', () => {
    const runs = [run(1, 'a', 'pass'), run(2, 'a', 'unfinished')];
    assert.deepEqual(latest(runs, [], [runs[1].directory]), ['d1-a-1 pass', 'd2-a-1 running']);
    assert.deepEqual(latest(runs), ['d2-a-1 unfinished']);
  });

  it('does not let the replay of an old pass hide a failure', () => {
    const runs = [run(1, 'a', 'pass'), run(2, 'a', 'fail'), run(3, 'a', 'pass', { isReplay: true })];
    assert.deepEqual(latest(runs), ['d2-a-1 fail']);
  });
});

describe('the dashboard headline', () => {
  const headline = (states, running = []) => {
    const results = states.map((text) => text.split(' ')).map(([scenario, state]) => ({ scenario, state }));
    const { text, outcome } = buildDashboardHeadline(results, running);
    return `${outcome}: ${text}`;
  };

  it('counts each scenario once, under its most severe result', () => {
    assert.equal(
      headline(['a fail', 'a not-run', 'b not-run', 'c unfinished', 'c pass', 'd pass'], ['d', 'd']),
      'fail: 1 of 4 scenarios failing, 1 could not run, 1 inconclusive, 1 running',
    );
    assert.equal(headline(['a pass', 'b not-run']), 'inconclusive: 1 of 2 scenarios could not run');
    assert.equal(headline(['a pass', 'b pass']), 'pass: Both scenarios pass');
    assert.equal(headline(['a pass', 'b pass', 'c pass']), 'pass: All 3 scenarios pass');
    assert.equal(headline(['a fail']), 'fail: 1 scenario failing');
    assert.equal(headline([], ['a']), ': 1 scenario running');
  });

  it('keeps a failure that is older than the runs that fit in the page @slow', () => {
    const passes = Array.from({ length: MAX_DASHBOARD_RUNS }, (_, seed) => run(2, 'b', 'pass', { seed }));
    const history = { runs: [run(1, 'a', 'fail'), ...passes], notRun: [rejected(3, 'c')] };
    const data = packHistory(history);
    const cells = [...getLatestCells(data, unpackRuns(data)).values()];
    assert.deepEqual(
      cells.map(({ row, batch, state, notRun }) => [data.rows[row].scenario, batch, state, notRun]),
      [
        ['a', 0, 'fail', []],
        ['b', 1, 'pass', []],
        ['c', 2, 'not-run', ['no such image']],
      ],
    );
    assert.equal(data.omittedRunCount, 1);
  });
});
