import assert from 'node:assert/strict';
import { formatCell } from '../../../scripts/docs/case-studies/format-cell.ts';
import { fillTables, listCommands, listPages, readPage, type Cell } from '../../../scripts/docs/case-studies/page.ts';
import { getOrCreate } from '../../../src/base/collections/maps.ts';
import type { Report } from '../../../src/results/report/report.ts';
import { planBundledScenario } from '../experiment/plan/plan-bundled-scenario.ts';

describe('docs/case-studies', () => {
  for (const name of listPages()) {
    it(`${name} is listed, follows the template, and generates every table from measures that exist @slow`, () => {
      const page = readPage(name);
      assert.ok(readPage('README').includes(`(${name}.md)`));
      assert.deepEqual(page.match(/^(\*\*\w+:\*\*|## .*)/gmu), [
        '**Question:**',
        '**Answer:**',
        '## Method',
        '## Results',
        '## Limitations',
      ]);
      const commands = listCommands(page);
      const measuresByCommand = new Map<Cell['command'], readonly string[]>();
      fillTables(page, commands, ({ command, runs, measure }) => {
        const measures = getOrCreate(measuresByCommand, command, () =>
          planBundledScenario(command.args[0]!, runs[0]!.params).measures.map((planned) => planned.name),
        );
        assert.ok(measures.includes(measure), `${command.args.join(' ')} has no measure ${measure}`);
        return '';
      });
      assert.ok(commands.length > 0);
      assert.equal(measuresByCommand.size, commands.length, 'no table uses one of the commands');
    });
  }
});

describe('a table of a finding', () => {
  const commands = listCommands('```sh\nchaos run scenarios/zebra-restart.yml --seeds 1..3\n```');
  const table = '| label | value |\n| - | - |\n| first | old |\n';
  const makeReports = (
    values: readonly (number | null)[],
    last: object = {},
    outcome = 'pass',
    unit = 'ms',
  ): Report[] =>
    values.map((value, i) => ({
      run: { seed: i + 1, variant: ['restart-ospfd=true'] },
      verdict: { outcome: i === 2 ? outcome : 'fail' },
      measures: [{ name: 'missing', value, unit, status: 'exact', ...(i === 2 && last) }],
    })) as unknown as Report[];
  const getRow = (reports: readonly Report[], row = 'restart-ospfd=true'): string | undefined =>
    fillTables(`<!-- table\nrows: ${row}\ncolumns: missing\n-->\n\n${table}`, commands, (cell) =>
      formatCell(cell, reports),
    )
      .split('\n')
      .at(-2);

  it('has the median and the range, or the mean and its confidence interval', () => {
    assert.equal(getRow(makeReports([9000, 500, 1234])), '| first | 1.23 s (0.5 to 9) |');
    assert.equal(getRow(makeReports([1, 2, 3]), 'restart-ospfd=true mean'), '| first | 2 ± 2.48 ms |');
  });

  it('leaves out the noun of a count', () => {
    assert.equal(getRow(makeReports([2, 2, 2], {}, 'pass', 'nodes')), '| first | 2 |');
  });

  it('does not round a small value to zero', () => {
    assert.equal(getRow(makeReports([0, 0, 0.001])), '| first | 0 ms (0 to < 0.01) |');
  });

  it('says that a value is unknown or incomplete', () => {
    assert.equal(getRow(makeReports([1, 1, null])), '| first | no value in 1 of 3 runs |');
    assert.match(getRow(makeReports([1, 1, 1], { status: 'partial' }))!, /1 ms, partly observed in 1 of 3 runs/u);
    assert.match(
      getRow(makeReports([1, 1, 1], { form: 'time', status: 'partial', bounds: [1, null] }))!,
      /\| ≥ 1 ms \|/u,
    );
  });

  it('rejects a missing run, a missing measure and an inconclusive run', () => {
    assert.throws(() => getRow(makeReports([1, 1])), /seed 3 is missing/u);
    assert.throws(() => getRow(makeReports([1, 1, 1], { name: 'other' })), /seed 3 has no measure missing/u);
    assert.throws(() => getRow(makeReports([1, 1, 1], {}, 'inconclusive')), /seed 3 is inconclusive/u);
  });

  it('rejects a cell that mixes configurations, and a table without a definition', () => {
    assert.throws(() => getRow([], '#1'), /mixes several values of restart-ospfd/u);
    assert.throws(() => fillTables(table, commands, () => ''), /has no definition/u);
  });
});
