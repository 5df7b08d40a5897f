import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { buildLanes } from '../../../../src/results/report/html/lanes.ts';
import { unpackPageData } from '../../../../src/results/report/html/packed-data.ts';
import { createCheckContext } from '../../../../src/results/check/evaluate-run.ts';
import { renderReports } from '../../../../src/results/report/render-reports.ts';
import { buildRunTable } from '../../../../src/results/report/batch/run-table.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';
import { always, makeRun, S } from '../check/make-run.ts';
import { MIXED_VALUE } from '../../../../src/results/report/html/page-data.ts';
import { renderRunTableHtml, renderRunTableMarkdown, renderRunTableText } from '../../../documents.ts';
import { upgradeReport } from '../../../../src/results/report/upgrade-report.ts';

const source = flakyWanRun(1);
const page = { script: 'const x = 1; // </script>', style: 'p { color: red }' };
const html = renderReports({ ...source, page }).files['report.html'] ?? '';

describe('report.html', () => {
  it('allows only its own script and style, by hash', () => {
    const policy = /Content-Security-Policy" content="([^"]*)"/.exec(html)?.[1] ?? '';
    const inline = /<script>([^]*?)<\/script>/.exec(html)?.[1] ?? '';
    const hash = createHash('sha256').update(inline).digest('base64');
    assert.match(policy, /^default-src 'none'; /);
    assert.ok(policy.includes(`script-src 'sha256-${hash}'`), policy);
    assert.doesNotMatch(policy, /unsafe|https?:|\*/);
  });

  it('loads no external resources', () => {
    assert.doesNotMatch(html, /\b(src|href)=/);
    assert.doesNotMatch(html, /@import|url\(/);
  });

  it('escapes data that would close the script element', () => {
    const run = { ...source.run, plan: { ...source.run.plan, about: '</script><script>alert(1)</script>\u2028' } };
    const escapedHtml = renderReports({ ...source, run, page }).files['report.html'] ?? '';
    assert.equal(escapedHtml.match(/<script/g)?.length, 2);
    assert.equal(escapedHtml.match(/<\/script/g)?.length, 2);
    const data = /<script id="data" type="application\/json">([^]*?)<\/script>/.exec(escapedHtml)?.[1];
    const parsed = JSON.parse(data ?? '') as { report: { run: { about: string } } };
    assert.equal(parsed.report.run.about, run.plan.about);
  });

  it('shows the result without JavaScript', () => {
    assert.match(html, /<noscript>[^]*Fail: flaky-wan[^]*dual master stays within budget[^]*<\/noscript>/);
  });

  it('stays small for a very large number of events @slow', () => {
    const values: [number, number][] = [];
    for (let i = 0; i < 120_000; i += 1) values.push([i / 1200, i % 2]);
    const spec = { signals: { x: values, y: values }, checks: [always('x <= 1')] };
    const { run, events } = makeRun(spec);
    const lines = events.map((event) => `${JSON.stringify(event)}\n`).join('');
    const largeHtml = renderReports({ run, events: lines, host: '', page }).files['report.html'] ?? '';
    assert.ok(lines.length > 10e6);
    assert.ok(largeHtml.length < 1e6, String(largeHtml.length));
  });
});

describe('lanes', () => {
  const lanes = (values: [number, number][], isReferenced = true) => {
    const spec = { signals: { x: values }, checks: isReferenced ? [always('x <= 1')] : [] };
    const { run, events } = makeRun(spec);
    const { histories } = createCheckContext(run, events);
    const { report } = renderReports({ run, events: '', host: '' });
    return buildLanes({ histories, plan: run.plan, report, span: { fromNs: 0, toNs: 100 * S } });
  };

  it('start at ready with the value at that time', () => {
    assert.deepEqual(lanes([[-5, 1], [-1, 2], [3, 4]])[0]?.steps, [0, 2, 3000, 4]); // prettier-ignore
  });

  it('start as unknown if the signal has no value yet', () => {
    assert.deepEqual(lanes([[3, 4]])[0]?.steps, [0, null, 3000, 4]);
  });

  it('omit unreferenced signals that never changed', () => {
    assert.deepEqual(lanes([[-1, 1]], false), []);
    assert.equal(lanes([[-1, 1], [5, 2]], false).length, 1); // prettier-ignore
  });

  it('are reduced to buckets if there are too many changes', () => {
    const values: [number, number][] = [[-1, 7]];
    for (let i = 0; i < 24_000; i += 1) values.push([40 + i / 2400, i % 2]);
    values.push([60, 9]);
    const steps = lanes(values)[0]?.steps ?? [];
    assert.ok(steps.length < 50, String(steps.length));
    assert.deepEqual(steps.slice(0, 2), [0, 7]);
    assert.deepEqual([...new Set(steps.filter((_, i) => i % 2 === 1))], [7, MIXED_VALUE, 1, 9]);
    const times = steps.filter((_, i) => i % 2 === 0).map(Number);
    assert.ok(times.every((t, i) => i === 0 || t > (times[i - 1] ?? Infinity)));
    const mixedFromMs = times[steps.indexOf(MIXED_VALUE) >> 1] ?? 0;
    assert.ok(Math.abs(mixedFromMs - 40_000) < 70, String(mixedFromMs));
  });
});

describe('a lab that never became ready', () => {
  it('shows its setup, which lies before time 0', () => {
    const spec = {
      signals: {
        x: [
          [-40, 0],
          [-20, 2],
        ],
      },
      endS: 0,
      ready: false,
      reason: 'never-ready',
      checks: [always('x <= 1')],
    } as const;
    const { run, events } = makeRun(spec);
    const lines = events.map((event) => `${JSON.stringify(event)}\n`).join('');
    const reportHtml = renderReports({ run, events: lines, host: '', page }).files['report.html'] ?? '';
    const data = /application\/json">([^]*?)<\/script>/.exec(reportHtml)?.[1] ?? '';
    const { span, lanes } = unpackPageData(JSON.parse(data));
    assert.deepEqual(span, { fromMs: -40_000, toMs: 0 });
    assert.deepEqual(lanes[0]?.steps, [-40_000, 0, -20_000, 2]);
  });
});

describe('the run table', () => {
  const reports = [1, 2].map((seed) => renderReports(flakyWanRun(seed)).report);
  const table = buildRunTable(reports);

  it('reports the variation between runs', () => {
    const dualMaster = table.spread.find(({ measure }) => measure === 'dual-master[bursts]');
    const values = reports.map((r) => r.measures.find((m) => m.name === 'dual-master[bursts]')?.value);
    const [a, b] = values.map(Number);
    assert.equal(dualMaster?.n, 2);
    assert.equal(dualMaster.mean, ((a ?? 0) + (b ?? 0)) / 2);
    assert.ok(Math.abs((dualMaster.deviation ?? 0) - Math.abs((a ?? 0) - (b ?? 0)) / Math.SQRT2) < 1e-9);
  });

  it('excludes a run from the statistics of a measure that it has no value for', () => {
    const [first] = reports;
    assert.ok(first);
    const measures = first.measures.map((measure) => ({ ...measure, value: null }));
    const mixed = buildRunTable([first, { ...first, measures }]);
    assert.equal(mixed.spread[0]?.n, 1);
    assert.equal(mixed.spread[0].deviation, null);
  });

  it('excludes the measures of runs with a slow host, an early end or an ineffective fault', () => {
    const [first] = reports;
    assert.ok(first);
    const others = [
      { ...first, host: { ...first.host, outcome: 'spoiled' as const } },
      { ...first, dose: { ...first.dose, outcome: 'not-delivered' as const } },
      { ...first, run: { ...first.run, endReason: 'interrupted' } },
    ];
    const mixed = buildRunTable([first, ...others.map((other) => upgradeReport({ ...other, claims: undefined }))]);
    assert.equal(mixed.rows.length, 4);
    assert.deepEqual([...new Set(mixed.spread.map(({ n }) => n))], [1]);
  });

  it('replaces bidirectional control characters, as the reports do', () => {
    const withBidiControl = { ...table, scenario: 'flaky \u202Enaw' };
    for (const text of [
      renderRunTableHtml(withBidiControl, { script: '', style: '' }),
      renderRunTableMarkdown(withBidiControl),
      renderRunTableText(withBidiControl),
    ]) {
      assert.match(text, /flaky \uFFFDnaw/u);
    }
  });

  it('renders a page without scripts', () => {
    assert.doesNotMatch(renderRunTableHtml(table, { script: '', style: '' }), /<script/);
    assert.match(renderRunTableHtml(table, { script: '', style: '' }), /seed 2/);
  });

  it('links every run to its report, with failed runs first', () => {
    const [first, second] = reports;
    assert.ok(first && second);
    const passed = { ...first, verdict: { ...first.verdict, outcome: 'pass' as const } };
    const linked = buildRunTable([passed, second], ['a 1/report.html', 'b-2/report.html']);
    const page = renderRunTableHtml(linked, { script: '', style: '' });
    const found = [...page.matchAll(/<th scope="row"><a href="([^"]*)">/g)].map(([, href]) => href);
    assert.deepEqual([...new Set(found)], ['b-2/report.html', 'a%201/report.html']);
    assert.match(renderRunTableMarkdown(linked), /\[seed 1\]\(<a%201\/report\.html>\)/);
  });

  it('drops columns to fit the terminal width', () => {
    for (const width of [80, 60]) {
      const lines = renderRunTableText(table, width).split('\n');
      assert.ok(
        lines.every((line) => line.length <= width),
        lines.join('\n'),
      );
      assert.ok(lines.some((line) => line.startsWith('dual-master[bursts]')));
    }
  });

  it('shows each measure of a sweep once in a terminal, and says when statistics mix parameter values', () => {
    const swept = reports.map((report, i) => ({
      ...report,
      run: { ...report.run, variant: [`loss=${String(i)}%`] },
    }));
    assert.equal(renderRunTableText(buildRunTable(swept)).match(/dual-master\[bursts\]/gu).length, 1);
    assert.match(renderRunTableMarkdown(buildRunTable(swept)), /^### All parameter values together\n\n\| measure /m);
    assert.doesNotMatch(renderRunTableMarkdown(table), /All parameter values/);
  });

  it('counts the values of a non-numeric measure', () => {
    const [first] = reports;
    const [measure] = first?.measures ?? [];
    assert.ok(first && measure);
    const states = ['fw-a', 'fw-b', 'fw-a', null].map((value) => ({
      ...first,
      measures: [{ ...measure, name: 'master', value, unit: '' }],
    }));
    assert.match(renderRunTableText(buildRunTable(states)), /master {2}fw-a 2x, fw-b 1x/);
  });

  it('is empty if there are no runs', () => {
    assert.deepEqual(buildRunTable([]).rows, []);
  });
});
