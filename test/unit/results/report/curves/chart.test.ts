import assert from 'node:assert/strict';
import { chooseXScale, chooseYScale } from '../../../../../src/results/report/curves/chart-scales.ts';
import { renderCharts } from '../../../../../src/results/report/curves/chart-svg.ts';
import { layOutCurve, listSeries } from '../../../../../src/results/report/curves/curve-layout.ts';
import { buildRunTable } from '../../../../../src/results/report/batch/run-table.ts';
import { listValues, makeSweep, makeTable } from './sample-sweep.ts';

function draw({ curves }) {
  const layout = layOutCurve(curves, 0);
  return renderCharts({ layout, yTitle: 'outage (s)', series: listSeries(layout, curves.measures[0]) });
}

const listTicks = (svg: string) =>
  [...svg.matchAll(/d="M\d+ ([\d.]+)H\d+"\/><text[^>]*>([^<]*)/g)].map(([, y, label]) => [Number(label), Number(y)]);

describe('the chart of a curve', () => {
  it('has a logarithmic x axis only for values that grow by factors', () => {
    const getType = (numbers: number[]) => chooseXScale(numbers, numbers.length).type;
    assert.equal(getType([0.1, 0.3, 1, 3]), 'log');
    assert.equal(getType([0, 1, 10, 100]), 'linear');
    assert.equal(getType([1, 20, 40, 60]), 'linear');
    assert.equal(getType([1, 1000]), 'linear');
    assert.deepEqual(chooseXScale([10, 20, 50], 3).positions, [0, 0.25, 1]);
  });

  it('has a y axis that includes 0, unless positive values span a factor of 100', () => {
    assert.deepEqual(chooseYScale([71, 78]).ticks, [0, 20, 40, 60, 80]);
    assert.deepEqual(chooseYScale([-3, -1]).ticks, [-3, -2, -1, 0]);
    assert.equal(chooseYScale([0, 0.02, 70]).type, 'linear');
    assert.equal(chooseYScale([0, 0]).locate(0), 0);
    const log = chooseYScale([0.02, 70]);
    assert.deepEqual([log.ticks, log.locate(1)], [[0.01, 0.1, 1, 10, 100], 0.5]);
  });

  it('draws the mean and the ends of its interval at their values on the y axis', () => {
    const [svg] = draw(makeTable({ 'a=1': [75.53, 71.2, 80.04, 69.9, 77.7], 'a=2': [1] }));
    const [[, zeroY], [tick, tickY]] = listTicks(svg);
    const [, ...ys] = /error-bar" d="M\S+ ([\d.]+)h6h-3V([\d.]+).*?translate\(\S+ ([\d.]+)\)/.exec(svg);
    const values = ys.map((y) => Math.round((tick * (zeroY - Number(y))) / (zeroY - tickY)));
    assert.deepEqual(values, [70, 80, 75]);
    assert.equal(svg.match(/error-bar/g).length, 1);
  });

  it('leaves a gap for a point without values, and draws an incomplete point hollow', () => {
    const [svg] = draw(makeTable({ 'a=1': [1, 2], 'a=2': [1, null], 'a=3': [null], 'a=4': [1, 2] }));
    assert.equal(/mean-line" d="([^"]*)/.exec(svg)[1].replaceAll(/[^ML]/g, ''), 'MLM');
    assert.deepEqual(svg.match(/mean-marker[^"]*/g), ['mean-marker', 'mean-marker incomplete', 'mean-marker']);
  });

  it('does not connect categories', () => {
    assert.doesNotMatch(draw(makeTable({ 'variant=a': [1], 'variant=b': [2] }))[0], /mean-line/);
  });

  it('spreads many series over charts with the same y axis', () => {
    const charts = draw(buildRunTable(makeSweep({ a: ['1', '2'], b: listValues(10) }, 1, ([, b]) => ({ outage: b }))));
    assert.deepEqual(
      charts.map((svg) => svg.match(/mean-line/g).length),
      [5, 5],
    );
    assert.equal(listTicks(charts[0]).at(-1)[0], 10);
    assert.deepEqual(listTicks(charts[0]), listTicks(charts[1]));
  });
});
