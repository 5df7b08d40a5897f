import assert from 'node:assert/strict';
import { layOutCurve, listSeries } from '../../../../../src/results/report/curves/curve-layout.ts';
import { buildRunTable } from '../../../../../src/results/report/batch/run-table.ts';
import { makeReport, makeTable } from './sample-sweep.ts';
import { upgradeReport } from '../../../../../src/results/report/upgrade-report.ts';

const estimateFirst = (values, others = [1, 2]) =>
  makeTable({ 'a=1': values, 'a=2': others }).curves.measures[0].estimates[0];

describe('the curves of a sweep', () => {
  it('are absent if only the seed varies, or if all measures are text', () => {
    assert.ok(!('curves' in makeTable({ 'loss=1%': [1, 2, 3] })));
    assert.ok(!('curves' in makeTable({ 'loss=1%': ['r1'], 'loss=2%': ['r2'] })));
  });

  it('have one series per combination of the other parameters, in numeric order', () => {
    const { curves } = makeTable({
      'loss=10% advert=1s fixed=x': [1, 3],
      'advert=300ms loss=10% fixed=x': [10, 30],
      'loss=5% advert=1s fixed=x': [100, 300],
    });
    assert.deepEqual(curves.parameters, [
      { name: 'loss', values: ['5%', '10%'] },
      { name: 'advert', values: ['300ms', '1s'] },
    ]);
    const series = listSeries(layOutCurve(curves, 0), curves.measures[0]);
    assert.deepEqual(
      series.map(({ label, estimates }) => [label, ...estimates.map((each) => each?.mean)]),
      [
        ['advert=300ms', undefined, 20],
        ['advert=1s', 200, 2],
      ],
    );
  });

  it('treat names, mixed units and ambiguous numbers as categories, in the order of the runs', () => {
    for (const values of [
      ['slow', 'fast'],
      ['5s', '1%'],
      ['1.10', '1.1'],
      ['x=2', 'x=1'],
    ]) {
      const { curves } = makeTable(Object.fromEntries(values.map((value) => [`variant=${value}`, [1]])));
      const layout = layOutCurve(curves, 0);
      assert.deepEqual([layout.values, layout.numbers], [values, undefined]);
    }
  });

  it('keep runs apart that leave a parameter at its default, or come from another file', () => {
    const reports = [makeReport([], { outage: 1 }), makeReport(['a=1'], { outage: 2 }), makeReport([], { outage: 3 })];
    reports[2].run.file = 'copy.yml';
    assert.deepEqual(
      buildRunTable(reports).curves.cells.map(({ values }) => values),
      [
        ['swept.yml', '(default)'],
        ['swept.yml', '1'],
        ['copy.yml', '(default)'],
      ],
    );
  });

  it('leave out the same partly observed values as the statistics of the table', () => {
    const { rows, spread, curves } = makeTable({ 'a=1': [1], 'a=2': [{ value: 9, status: 'partial' }] });
    assert.deepEqual(
      curves.measures[0].estimates.map(({ mean }) => mean),
      [1, null],
    );
    assert.deepEqual(
      rows.map(({ values }) => values),
      [[1], [null]],
    );
    assert.deepEqual([spread[0].n, spread[0].max], [1, 1]);
  });

  it('count every run without a usable value, and leave it out of the mean', () => {
    const reports = [
      { outage: 4 },
      { outage: 6 },
      { outage: null },
      { outage: Infinity },
      { outage: { value: 90, status: 'partial' } },
      { outage: { value: 90, status: undefined, notes: ['the run ended before the end of the window'] } },
      { outage: { value: null, status: 'not-converged' } },
      { outage: { value: null, status: 'no-change' } },
      { outage: { value: 90, unit: 'ms' } },
      { outage: true },
      {},
    ].map((measures) => makeReport(['a=1'], measures));
    const spoiled = upgradeReport({ ...makeReport(['a=1'], { outage: 90 }), claims: [], host: { outcome: 'spoiled' } });
    const missing = ['a=1', 'a=2'].map((assignment) => ({ file: 'swept.yml', variant: [assignment] }));
    const { curves } = buildRunTable([...reports, spoiled, reports[0]], [], missing);
    const [first, second] = curves.measures[0].estimates;
    assert.deepEqual([curves.cells[0].runs, first.n, first.mean], [14, 3, 10 / 3]);
    assert.deepEqual(first.excluded, {
      unknown: 2,
      partial: 2,
      'not-converged': 1,
      'other-type': 2,
      'not-measured': 1,
      'invalid-run': 1,
      'duplicate-run': 1,
      'no-report': 1,
    });
    assert.deepEqual([second.mean, second.interval, second.excluded], [null, 'no-values', { 'no-report': 1 }]);
  });

  it('count a convergence without a change as 0 s, like the table', () => {
    const unchanged = { value: null, unit: '', status: 'no-change' };
    for (const [other, expected] of [
      [4, 4],
      [unchanged, 0],
    ]) {
      const { curves, rows, measures } = buildRunTable([
        makeReport(['a=1'], { outage: unchanged }),
        makeReport(['a=2'], { outage: other }),
      ]);
      const [{ unit, estimates }] = curves.measures;
      assert.deepEqual([unit, ...estimates.map(({ mean }) => mean)], ['s', 0, expected]);
      assert.deepEqual([measures[0].unit, ...rows.flatMap(({ values }) => values)], ['s', 0, expected]);
    }
  });

  it('give no interval for one run, or for equal values', () => {
    const withoutInterval = { low: null, high: null, excluded: {} };
    assert.deepEqual(estimateFirst([7]), { n: 1, mean: 7, interval: 'single-run', ...withoutInterval });
    assert.deepEqual(estimateFirst([0, 0, 0]), { n: 3, mean: 0, interval: 'all-equal', ...withoutInterval });
    assert.equal(estimateFirst([0.3, 0.1 + 0.2]).interval, 'all-equal');
    assert.equal(estimateFirst([true], [false]).interval, 'single-run');
  });

  it('clip an interval at 0 unless the sweep has a negative value, and a percentage at 100', () => {
    assert.equal(estimateFirst([0, 0, 0, 0, 3]).low, 0);
    assert.equal(estimateFirst([0, 0, 0, 0, 3], [-1]).low.toFixed(3), '-1.066');
    const percentages = [100, 100, 90].map((value) => ({ value, unit: '%' }));
    assert.equal(estimateFirst(percentages, percentages).high, 100);
    assert.ok(estimateFirst([100, 100, 90]).high > 100);
  });

  it('give a boolean measure a Wilson interval, also if it is always true', () => {
    const { mean, low, high, interval } = estimateFirst([true, true, true, true, true], [false]);
    assert.deepEqual([mean, low.toFixed(2), high, interval], [100, '56.55', 100, 'wilson']);
  });
});
