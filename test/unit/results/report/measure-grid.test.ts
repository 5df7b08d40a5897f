import assert from 'node:assert/strict';
import { buildMeasureGrid } from '../../../../src/results/report/batch/measure-grid.ts';
import type { ReportMeasure } from '../../../../src/results/report/report.ts';

const measure = (name: string): ReportMeasure => ({
  name,
  form: 'time',
  text: 'x > 1',
  value: 1,
  unit: 's',
  resolution: 0,
  n: 1,
  window: 'w',
  span: null,
  notes: [],
});

describe('buildMeasureGrid', () => {
  it('puts the per-step values of a measure into one row', () => {
    const grid = buildMeasureGrid(['d[a]', 'd[b]', 'e[b]', 'e[a]', 'f'].map(measure));
    assert.deepEqual(grid.steps, ['a', 'b']);
    assert.deepEqual(
      grid.rows.map(({ name, cells }) => [name, ...cells.map((cell) => cell?.name)]),
      [
        ['d', 'd[a]', 'd[b]'],
        ['e', 'e[a]', 'e[b]'],
      ],
    );
    assert.deepEqual(
      grid.ungroupedMeasures.map(({ name }) => name),
      ['f'],
    );
  });

  it('leaves a cell empty for a step without that measure', () => {
    const grid = buildMeasureGrid(['d[a]', 'd[b]', 'e[b]', 'e[c]'].map(measure));
    assert.deepEqual(
      grid.rows.map(({ cells }) => cells.map((cell) => cell?.name)),
      [
        ['d[a]', 'd[b]', undefined],
        [undefined, 'e[b]', 'e[c]'],
      ],
    );
  });

  it('does not create a row for a single value', () => {
    const grid = buildMeasureGrid([measure('d[a]'), measure('x')]);
    assert.deepEqual(grid.rows, []);
    assert.equal(grid.ungroupedMeasures.length, 2);
  });

  it('keeps the number of a repeated step', () => {
    const grid = buildMeasureGrid(['d[cut[1]]', 'd[cut[2]]'].map(measure));
    assert.deepEqual(grid.steps, ['cut[1]', 'cut[2]']);
  });
});
