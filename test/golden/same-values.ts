import assert from 'node:assert/strict';
import { formatMeasure, formatNs } from '../../src/base/text/format.ts';
import { toMeasurePath } from '../../src/experiment/plan/checks/answers.ts';
import { compareRuns } from '../../src/results/history/compare/compare.ts';
import { formatSide } from '../../src/results/history/compare/comparison-summary.ts';
import { renderOpenMetrics } from '../../src/results/history/open-metrics.ts';
import { packHistory, unpackRuns } from '../../src/results/history/packed-history.ts';
import { toRunEntry } from '../../src/results/history/run-entry.ts';
import { buildTrend } from '../../src/results/history/trends.ts';
import { renderRunTableCsv } from '../../src/results/report/batch/run-table-csv.ts';
import { buildRunTable } from '../../src/results/report/batch/run-table.ts';
import { describeRunTable } from '../../src/results/report/batch/run-table-document.ts';
import { formatBoundedValue } from '../../src/results/report/bounded-value.ts';
import { renderHtml } from '../../src/results/report/document/html.ts';
import { renderMarkdown } from '../../src/results/report/document/markdown.ts';
import { formatResolution, formatValueOrBound } from '../../src/results/report/format-values.ts';
import { buildPageData } from '../../src/results/report/html/build-page-data.ts';
import { createReportRenderers } from '../../src/results/report/render-reports.ts';
import { renderTerminalDetails } from '../../src/results/report/run-details.ts';
import { selectAnswer } from '../../src/results/report/sections/answer.ts';

/** Returns the cells of the rows that start with a name, in a Markdown, HTML or terminal table. */
function findCells(text: string, name: string): string[] {
  const lines = text
    .replaceAll('\u00A0', ' ')
    .replaceAll('\\', '')
    .split(/\n|<tr>/u);
  const rows = lines.map((line) => line.split(/ *\| *| {2,}|(?:<[^>]+>)+/u).filter((cell) => cell !== ''));
  return rows.filter(([first]) => first === name).flatMap((cells) => cells.slice(1));
}

function withRange(value, low = value, high = value): string {
  if (low !== value) return `${value} (${low} to ${high})`;
  return high === value ? value : `${value} (or up to ${high})`;
}

/** junit.xml has no table of measures. It shows values in the answer, and in the checks that did not pass. */
function assertSameJunitValues(xml: string, { verdict, checks, measures }): void {
  const text = xml.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&quot;', '"').replaceAll('&amp;', '&');
  assert.equal(/<property name="answer" value="(.*)"\/>/u.exec(text)?.[1], verdict.answer, 'answer in junit.xml');
  for (const { name, observed } of checks.filter(({ outcome }) => outcome !== 'pass')) {
    assert.ok(text.includes(`observed: ${observed}\n`), `junit.xml lacks the value of ${name}`);
  }
  for (const measure of measures.filter(({ status, value }) => status === 'exact' && typeof value === 'number')) {
    const mentions = text.matchAll(new RegExp(`(?:observed: |; )${RegExp.escape(measure.name)} was ([^(;\\n]+)`, 'gu'));
    for (const [, shown] of mentions) {
      assert.equal(shown.trim(), formatMeasure(measure), `junit.xml has another ${measure.name}`);
    }
  }
}

/** Asserts that every output of a run shows the value of each measure in report.json, and the same range or bound. */
export function assertSameValues(evaluated): void {
  const { report, result, reportSource } = evaluated;
  const files = createReportRenderers(evaluated, undefined);
  const details = {
    'summary.md': files['summary.md'](),
    terminal: renderTerminalDetails(report, { color: false, reportPath: '' }),
  };
  const runTable = buildRunTable([report]);
  const table = describeRunTable(runTable);
  const [titles, row] = renderRunTableCsv(runTable)
    .split('\r\n')
    .map((line) => line.split(','));
  const tables = { 'table.md': renderMarkdown(table), 'table.html': renderHtml(table, { script: '', style: '' }) };
  const entry = toRunEntry(report, 'run', null);
  const metrics = renderOpenMetrics({ runs: [entry] }).split('\n');
  const dashboardRuns = unpackRuns(packHistory({ runs: [entry] }));
  const [compared] = compareRuns([entry], [entry], { tolerance: 0.1 }).scenarios;
  const page = buildPageData(reportSource, report).report;

  const stored = JSON.parse(files['report.json']());
  assertSameJunitValues(files['junit.xml'](), stored);

  for (const [index, measure] of stored.measures.entries()) {
    const { name, unit, value, status, bounds } = measure;
    if (typeof value !== 'number') continue;
    const shown = formatValueOrBound(page.measures[index]);
    for (const [output, text] of Object.entries(details)) {
      const cells = [name, name.replace(/\[.*/u, '')].flatMap((row) => findCells(text, row));
      const values = cells.map((cell) => cell.replace(/ \(n = \d+\)$/u, ''));
      assert.ok(
        values.includes(`${shown} ${formatResolution(page.measures[index])}`.trimEnd()),
        `${output} lacks ${name} = ${shown}: ${cells.join('; ')}`,
      );
    }
    if (status !== 'exact' && !/^[≥≤]/u.test(shown)) continue;
    assert.equal(formatBoundedValue(buildTrend(dashboardRuns, index)[0].median, unit), shown, `trend of ${name}`);
    const sample = compared.measures.find((each) => each.name === name);
    assert.equal(formatSide(sample, 'after'), shown, `comparison of ${name}`);
    const [exact, low, high] = ['', ' lower bound', ' upper bound'].map((suffix) => {
      const cell = row[titles.indexOf(`${name}${suffix}${unit === '' ? '' : ` (${unit})`}`)];
      return cell ? formatMeasure({ value: Number(cell), unit }) : undefined;
    });
    const bound = low === undefined ? `≤ ${high}` : `≥ ${low}`;
    assert.equal(status === 'exact' ? withRange(exact, low, high) : bound, shown, `table.csv has another ${name}`);
    const answer = selectAnswer({ answers: [{ when: null, parts: [{ measure: toMeasurePath(name) }] }] }, result);
    if (answer !== undefined) assert.equal(answer.startsWith('at least'), shown.startsWith('≥'), `bound of ${name}`);
    // Tables and answers round other units in their own way.
    if (unit !== 's') continue;
    for (const [output, text] of Object.entries(tables))
      assert.ok(findCells(text, name).includes(shown), `${output} lacks ${name} = ${shown}`);
    assert.equal(answer?.replace('at least', '≥'), shown, `answer with ${name}`);
    if (status !== 'exact') continue;
    const [min, mean, max] = ['min', 'mean', 'max'].map((statistic) => {
      const line = metrics.find((each) => each.includes(`measure="${name}",statistic="${statistic}"`));
      return formatNs(Number(line.split(' ').at(-1)) * 1e9);
    });
    assert.equal(withRange(mean, min, max), shown, `metrics of ${name}`);
    assert.equal(mean, formatNs(value * 1e9), name);
    const isWide = measure.form === 'time' && bounds[1] - value > Math.max(0.2, 4 * measure.resolution, 0.02 * value);
    assert.ok(!isWide || shown !== mean, `${name} hides its range`);
  }
}
