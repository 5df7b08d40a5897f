import assert from 'node:assert/strict';
import {
  compareWithBaseline,
  readMeasuredValues,
} from '../../../../../src/orchestration/batch/decision/compare-with-baseline.ts';
import { renderReports } from '../../../../../src/results/report/render-reports.ts';
import { parseQuantity } from '../../../../../src/input/scenario/quantity-format.ts';
import { flakyWanRun } from '../../../../golden/flaky-wan-run.ts';
import { upgradeReport } from '../../../../../src/results/report/upgrade-report.ts';

const BASELINE = [10, 10.1, 9.9, 10.2, 9.8];
const shift = (by: number) => BASELINE.map((value) => value + by);

/** Null is a run without an exact value, and undefined is a run without a report. */
function makeRuns(name: string, values, { unit = 's', resolution = 0, cell = [] as string[] } = {}) {
  return values.map((value) => ({
    variant: [`variant=${name}`, ...cell],
    measures: value === undefined ? null : new Map([['outage', { value, unit, resolution }]]),
  }));
}

function compare(runs, is, tolerance?: string, skipReason?: string) {
  const expect = [{ measure: 'outage', of: 'new', is, tolerance: tolerance ? parseQuantity(tolerance) : null }];
  return compareWithBaseline({ parameter: 'variant', baseline: 'old', measures: null, expect }, runs, skipReason);
}

describe('compareWithBaseline', () => {
  const cases = [
    ['lower', undefined, shift(-5), 'pass'],
    ['lower', undefined, shift(5), 'fail'],
    ['lower', undefined, shift(-0.05), 'inconclusive'],
    ['lower', '6s', shift(-5), 'fail'],
    ['lower', '40%', shift(-5), 'pass'],
    ['lower', '60%', shift(-5), 'fail'],
    ['higher', undefined, shift(5), 'pass'],
    ['higher', undefined, shift(-5), 'fail'],
    ['same', '1s', shift(0), 'pass'],
    ['same', '10ms', shift(0), 'inconclusive'],
    ['same', '1s', shift(5), 'fail'],
    ['not-higher', '1s', shift(-5), 'pass'],
    ['not-higher', '1s', shift(1), 'inconclusive'],
    ['not-higher', '1s', shift(5), 'fail'],
    ['not-lower', '1s', shift(5), 'pass'],
    ['not-lower', '1s', shift(-5), 'fail'],
    ['lower', undefined, [5, 5, 5], 'inconclusive'],
    ['lower', undefined, [...shift(-5), null], 'inconclusive'],
    ['lower', undefined, [...shift(-5), undefined], 'inconclusive'],
    ['lower', undefined, [undefined, undefined, undefined, undefined], 'inconclusive'],
  ] as const;
  for (const [is, tolerance, values, outcome] of cases) {
    it(`gives ${outcome} for '${is}' with tolerance ${tolerance ?? 'none'} and ${JSON.stringify(values)}`, () => {
      const { checks } = compare([...makeRuns('old', BASELINE), ...makeRuns('new', values)], is, tolerance);
      assert.equal(checks[0]?.outcome, outcome, checks[0]?.reason);
    });
  }

  it('does not trust a difference below the resolution', () => {
    const options = { resolution: 0.01 };
    const runs = [...makeRuns('old', Array(5).fill(1), options), ...makeRuns('new', Array(5).fill(0.995), options)];
    const { checks, differences } = compare(runs, 'lower');
    assert.equal(checks[0]?.outcome, 'inconclusive');
    assert.match(checks[0].reason, /resolution of the measure \(10 ms\)/);
    assert.equal(differences[0]?.result, 'no-clear-difference');
  });

  it('converts the tolerance to the unit of the measure', () => {
    const evaluate = (unit: string, tolerance: string) =>
      compare([...makeRuns('old', BASELINE, { unit }), ...makeRuns('new', shift(2), { unit })], 'same', tolerance)
        .checks[0]?.outcome;
    assert.deepEqual([evaluate('ms', '3ms'), evaluate('ms', '1ms')], ['pass', 'fail']);
    assert.deepEqual([evaluate('%', '3%'), evaluate('%', '1%')], ['pass', 'fail']);
    assert.deepEqual([evaluate('', '3'), evaluate('', '3%')], ['pass', 'fail']);
  });

  it('compares each cell of a sweep separately', () => {
    const runs = [-5, 5].flatMap((by) => [
      ...makeRuns('old', BASELINE, { cell: [`by=${by}`] }),
      ...makeRuns('new', shift(by), { cell: [`by=${by}`] }),
    ]);
    const { checks, differences } = compare(runs, 'lower');
    assert.deepEqual(
      checks.map(({ cell, outcome }) => `${cell.join()} ${outcome}`),
      ['by=-5 pass', 'by=5 fail'],
    );
    assert.deepEqual(
      differences.map(({ result }) => result),
      ['lower', 'higher'],
    );
  });

  it('skips a check if the command does not ask for its runs', () => {
    const runs = makeRuns('new', shift(-5));
    assert.match(compare(runs, 'lower').checks[0]?.reason ?? '', /does not run variant=old/);
    const { checks, differences } = compare([...makeRuns('old', BASELINE), ...runs], 'lower', undefined, 'a shard');
    assert.deepEqual([checks[0]?.outcome, differences], ['skipped', []]);
  });
});

describe('readMeasuredValues', () => {
  it('gives no values for an invalid or inconclusive run, or for a partial value', () => {
    const { report } = renderReports(flakyWanRun(1));
    const hasValues = (changes, isTrusted = true) =>
      [...readMeasuredValues(upgradeReport({ ...report, ...changes }), isTrusted).values()].some(
        ({ value }) => value !== null,
      );
    assert.ok(hasValues({}));
    assert.ok(!hasValues({}, false));
    assert.ok(!hasValues({ verdict: { ...report.verdict, outcome: 'inconclusive' } }));
    assert.ok(!hasValues({ claims: undefined, host: { ...report.host, outcome: 'spoiled' } }));
    assert.ok(!hasValues({ measures: report.measures.map((measure) => ({ ...measure, status: 'partial' })) }));
  });
});

describe('the uncertainty of a compared measure', () => {
  it('covers its bounds', () => {
    const { report } = renderReports(flakyWanRun(1));
    const measures = [{ ...report.measures[0], name: 'slow', value: 2, bounds: [0, 4], resolution: 1 }];
    assert.equal(readMeasuredValues({ ...report, measures }, true).get('slow').resolution, 2);
  });
});
