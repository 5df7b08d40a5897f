import assert from 'node:assert/strict';
import { renderOpenMetrics } from '../../../../src/results/history/open-metrics.ts';
import { makeBatchEntries, makeRunEntry } from './make-run-entries.ts';

// The grammar of OpenMetrics 1.0 for gauges.
const NAME = '[a-zA-Z_:][a-zA-Z0-9_:]*';
const LABEL = String.raw`[a-zA-Z_][a-zA-Z0-9_]*="(?:[^"\\\n]|\\[\\"n])*"`;
const SAMPLE = new RegExp(String.raw`^(${NAME})(?:\{(${LABEL}(?:,${LABEL})*)\})? (-?\d+(?:\.\d+)?(?:e[+-]?\d+)?)$`);
const META = new RegExp(`^# (TYPE|UNIT|HELP) (${NAME}) (.+)$`);

/** Validates the format and returns every sample, keyed by name and labels. */
function parseMetrics(text) {
  assert.ok(`\n${text}`.endsWith('\n# EOF\n'));
  const samples = new Map();
  const families = new Set();
  let family = '';
  for (const line of text.split('\n').slice(0, -2)) {
    const [, kind, name, value] = META.exec(line) ?? [];
    if (kind === 'TYPE') {
      assert.ok(!families.has(name), `${name} appears twice`);
      assert.equal(value, 'gauge');
      families.add((family = name));
    } else if (kind !== undefined) {
      assert.equal(name, family);
      if (kind === 'UNIT') assert.ok(name.endsWith(`_${value}`));
    } else {
      const [, metric, labels = '', number] = SAMPLE.exec(line) ?? assert.fail(line);
      assert.equal(metric, family);
      const key = `${metric}{${labels}}`;
      assert.ok(!samples.has(key), `${key} appears twice`);
      samples.set(key, Number(number));
    }
  }
  return samples;
}

describe('OpenMetrics', () => {
  it('reports the values of the latest batch in base units', () => {
    const [monday, tuesday] = ['2026-12-20', '2026-12-21'].map((day, i) => {
      const timestamp = `${day}T02:00:00.000Z`;
      return makeBatchEntries(day, 4, (seed) => seed + 10 * i, { invokedAt: timestamp, startedAt: timestamp });
    });
    tuesday[0] = { ...tuesday[0], measures: [{ name: 'outage', unit: 's', value: null }] };
    tuesday[1] = { ...tuesday[1], outcome: 'fail', checks: [{ name: 'failover', outcome: 'fail' }] };
    const samples = parseMetrics(renderOpenMetrics({ runs: [...monday, ...tuesday] }));
    const labels = 'scenario="flaky-wan",variant=""';
    assert.equal(samples.get(`chaos_measure_seconds{${labels},measure="outage",statistic="mean"}`), 13);
    assert.equal(samples.get(`chaos_measure_seconds{${labels},measure="outage",statistic="min"}`), 12);
    assert.equal(samples.get(`chaos_measure_missing_runs{${labels},measure="outage"}`), 1);
    assert.equal(samples.get(`chaos_runs{${labels},outcome="fail"}`), 1);
    assert.equal(samples.get(`chaos_runs{${labels},outcome="unfinished"}`), 0);
    assert.equal(samples.get(`chaos_check_runs{${labels},check="failover",outcome="pass"}`), 3);
    assert.equal(samples.get('chaos_night_start_time_seconds{}'), Date.UTC(2026, 11, 21, 2) / 1000);
  });

  it('counts the value from a partly observed window as missing', () => {
    const measures = [{ name: 'fast', unit: '%', value: 100, status: 'partial' }];
    const text = renderOpenMetrics({ runs: [makeRunEntry({ measures })] });
    assert.match(text, /^chaos_measure_missing_runs\{.*"fast"\} 1$/m);
    assert.doesNotMatch(text, /chaos_measure_ratio/);
  });

  const later = '2026-12-21T02:00:00.000Z';

  it('keeps a scenario that the last command did not run', () => {
    const rerun = makeRunEntry({ batch: 'b', invokedAt: later, startedAt: later });
    const samples = parseMetrics(
      renderOpenMetrics({
        runs: [makeRunEntry(), makeRunEntry({ scenario: 'other', outcome: 'fail' }), rerun],
      }),
    );
    assert.equal(samples.get('chaos_runs{scenario="other",variant="",outcome="fail"}'), 1);
    assert.equal(samples.get('chaos_runs{scenario="flaky-wan",variant="",outcome="pass"}'), 1);
    assert.equal(
      samples.get('chaos_result_time_seconds{scenario="other",variant=""}'),
      Date.UTC(2026, 11, 20, 2) / 1000,
    );
  });

  it('reports no old pass or measure when nothing could run in the last batch', () => {
    const rejected = {
      scenario: 'flaky-wan',
      variant: [],
      seed: null,
      invokedAt: later,
      reason: 'r',
    };
    const samples = parseMetrics(renderOpenMetrics({ runs: makeBatchEntries('a', 2, () => 1), notRun: [rejected] }));
    const labels = 'scenario="flaky-wan",variant=""';
    assert.equal(samples.get(`chaos_runs{${labels},outcome="pass"}`), 0);
    assert.equal(samples.get(`chaos_runs{${labels},outcome="not-run"}`), 1);
    assert.equal(samples.get('chaos_night_start_time_seconds{}'), Date.parse(later) / 1000);
    assert.ok(![...samples.keys()].some((key) => key.startsWith('chaos_measure')));
  });

  it('escapes special characters in label values', () => {
    const name = 'a "quoted"\\ one\n# EOF{x="1"} 5';
    const measures = [
      { name, unit: '%', value: 5 },
      { name: 'rate', unit: 'kbit/s', value: 1e-9 },
      { name: 'leader', unit: '', value: 'fw-a' },
    ];
    const run = makeRunEntry({
      scenario: name,
      variant: ['loss=10%'],
      measures,
      checks: [{ name, outcome: 'pass' }],
    });
    const samples = [...parseMetrics(renderOpenMetrics({ runs: [run] }))];
    const ratios = samples.filter(([key]) => key.startsWith('chaos_measure_ratio{'));
    assert.deepEqual(
      ratios.map(([, value]) => value),
      [0.05, 0.05, 0.05],
    );
    assert.ok(!samples.some(([key]) => key.includes('leader')));
  });

  it('has the same series after a hundred batches as after one', () => {
    const batches = Array.from({ length: 100 }, (_, i) => {
      const timestamp = new Date(Date.UTC(2026, 0, i + 1)).toISOString();
      return makeBatchEntries(`n${i}`, 3, (seed) => seed, { invokedAt: timestamp, startedAt: timestamp });
    });
    const [afterFirst, afterLast] = [batches.slice(0, 1), batches].map((selected) =>
      parseMetrics(renderOpenMetrics({ runs: selected.flat() })),
    );
    assert.deepEqual([...afterLast.keys()], [...afterFirst.keys()]);
  });

  it('contains only the EOF marker if there are no runs', () => {
    assert.equal(parseMetrics(renderOpenMetrics({ runs: [] })).size, 0);
  });
});
