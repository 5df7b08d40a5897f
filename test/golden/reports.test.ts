import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { renderReports } from '../../src/results/report/render-reports.ts';
import { buildRunTable } from '../../src/results/report/batch/run-table.ts';
import { renderTerminalDetails } from '../../src/results/report/run-details.ts';
import { renderTerminalHeader, renderTerminalSummary } from '../../src/results/report/terminal-summary.ts';
import { flakyWanRun } from './flaky-wan-run.ts';
import { assertGolden } from './golden.ts';
import { renderRunTableMarkdown, renderRunTableText } from '../documents.ts';

describe('the reports of flaky-wan', () => {
  const text = flakyWanRun(1);
  const rendered = renderReports(text);

  for (const name of ['report.json', 'junit.xml', 'summary.md']) {
    it(name, () => {
      assertGolden(`flaky-wan/${name}`, rendered.files[name] ?? '');
    });
  }

  it('match the golden terminal output', () => {
    const options = { color: false, reportPath: 'reports/1/report.html' };
    const { report } = rendered;
    const summary = `${renderTerminalHeader(report)}\n${renderTerminalSummary(report, options)}`;
    assertGolden('flaky-wan/terminal.txt', summary);
    assertGolden('flaky-wan/terminal-verbose.txt', renderTerminalDetails(report, options));
  });

  it('are identical when rendered again from the same three files @slow', () => {
    assert.deepEqual(renderReports(flakyWanRun(1)).files, rendered.files);
  });

  it('contain the checksum of the bytes of events.ndjson', () => {
    const digest = createHash('sha256').update(Buffer.from(text.events)).digest('hex');
    assert.equal(rendered.report.digest, digest);
  });

  it('are all written for a run that was killed in the middle of a line', () => {
    const cut = text.events.slice(0, Math.floor(text.events.length / 2));
    const { report, files } = renderReports({ ...text, events: cut, host: '' });
    assert.equal(report.verdict.outcome, 'fail');
    assert.equal(report.run.endReason, 'cut');
    assert.equal(report.clean.outcome, 'unknown');
    assert.ok(report.checks.some(({ outcome }) => outcome === 'inconclusive'));
    assert.deepEqual(Object.keys(files), ['report.json', 'junit.xml', 'summary.md']);
  });

  it('are all written for a run without events', () => {
    const { report } = renderReports({ ...text, events: '', host: '' });
    assert.equal(report.verdict.outcome, 'inconclusive');
    assert.match(report.verdict.reason, /killed/);
  });

  it('match the golden table over several seeds @slow', () => {
    const table = buildRunTable([1, 2, 3].map((seed) => renderReports(flakyWanRun(seed)).report));
    assertGolden('flaky-wan/table.txt', renderRunTableText(table));
    assertGolden('flaky-wan/table.md', renderRunTableMarkdown(table));
    assert.deepEqual(new Set(table.rows.map(({ digest }) => digest)).size, 3);
  });
});
