import assert from 'node:assert/strict';
import { listGanttLines } from '../../../../src/results/report/gantt.ts';
import { renderReports } from '../../../../src/results/report/render-reports.ts';
import { renderSummaryMarkdown } from '../../../../src/results/report/run-details.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';

const { report } = renderReports(flakyWanRun(1));
const [check] = report.checks;
const MIB = 2 ** 20;

describe('summary.md', () => {
  it('starts with the answer, followed by the check results', () => {
    const verdict = {
      ...report.verdict,
      answer: 'Both were master for 42 s',
      judgement: '2 failed',
    };
    const [heading, answer, judgement] = renderSummaryMarkdown({ ...report, verdict }).split('\n\n');
    assert.deepEqual(
      [heading, answer, judgement],
      ['## ❌ Fail: flaky-wan', '**Both were master for 42 s.**', '2 failed.'],
    );
  });

  it('stays below 1 MiB, keeps the failures, and says how much was omitted', () => {
    const many = Array.from({ length: 2000 }, (_, i) => ({
      ...check,
      name: `check ${String(i)} ${'<é>'.repeat(300)}`,
      excerpt: [],
      outcome: i === 1999 ? 'fail' : 'pass',
    }));
    const details = Array.from({ length: 10_000 }, () => 'output of daemon '.repeat(9));
    const text = renderSummaryMarkdown({
      ...report,
      checks: many,
      notes: details,
      verdict: { ...report.verdict, details },
    });
    assert.ok(Buffer.byteLength(text) < MIB);
    assert.ok(Buffer.byteLength(text) > MIB / 2);
    assert.match(text, /\| ❌ \| check 1999 /);
    assert.match(text, /^_\d+ more lines: see report\.html_$/mu);
    assert.equal(text.match(/^````/gmu)?.length % 2, 0, 'a code fence is not closed');
  });

  it('escapes markup, mentions and code fences in names', () => {
    const name = '# a|b\n::error::x @octocat #12 <img src=x> `c` [d](e) ~~f~~';
    const text = renderSummaryMarkdown({
      ...report,
      checks: [{ ...check, name, excerpt: ['`````', name] }],
      verdict: { ...report.verdict, reason: name, details: ['````', '## no heading'] },
    });
    const row = text.split('\n').find((line) => line.startsWith('| ❌'));
    assert.match(row, /# a\\\|b ::error::x @<!-- -->octocat #<!-- -->12 &lt;img src=x&gt; \\`c\\` /);
    assert.match(text, /^\*\*\\# a/mu);
    assert.match(text, /^`````text\n````\n## no heading\n`````$/mu);
    assert.match(text, /^``````text\n`````\n/mu);
  });

  it('has a chart of the steps and the check violations', () => {
    const lines = listGanttLines(report);
    assert.ok(lines.includes('  section flapping'));
    const failed = lines.indexOf('  section the tree never loops');
    assert.equal(lines[failed + 1], '  \u200b :crit, 2001-01-01 00:07:30.000, 2001-01-01 00:07:56.200');
    assert.deepEqual(listGanttLines({ ...report, faults: [] }), []);
  });

  it("escapes names in the chart, and stays within Mermaid's size limit", () => {
    const [fault] = report.faults;
    const faults = Array.from({ length: 3000 }, (_, i) => ({
      ...fault,
      step: `a:b;c#d%%{x}\n"${String(i)}"`,
      startMs: i * 10,
      endMs: i * 10 + 5,
    }));
    const chart = listGanttLines({ ...report, faults }).join('\n');
    assert.ok(chart.length < 50_000);
    assert.match(chart, /^ {2}section a∶b,c♯d%\(x\) ”0”$/mu);
    for (const line of chart.split('\n').slice(9)) assert.match(line, /^ {2}(section [^:;#]+|\u200b :[^#;]+)$/u);
  });
});
