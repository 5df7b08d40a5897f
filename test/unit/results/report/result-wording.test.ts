import assert from 'node:assert/strict';
import { formatConditionState } from '../../../../src/results/check/explain/format-condition-state.ts';
import { explainMissingConvergence } from '../../../../src/results/check/convergence/flow-convergence.ts';
import { formatMeasure, toSentence } from '../../../../src/base/text/format.ts';
import type { PlannedStep } from '../../../../src/experiment/plan/plan.ts';
import { formatStepSummary } from '../../../../src/results/report/sections/excerpt.ts';
import {
  formatBudget,
  formatMeasureCell,
  formatValueWithLimit,
  formatSpanMs,
} from '../../../../src/results/report/format-values.ts';
import { formatEffectName, formatVerificationResult } from '../../../../src/results/report/verification-labels.ts';
import { renderRunJunit } from '../../../../src/results/report/junit.ts';
import { renderBatchMarkdown } from '../../../../src/results/report/batch/batch-markdown.ts';
import { toPrintableLine } from '../../../../src/results/report/paint.ts';
import { renderReports } from '../../../../src/results/report/render-reports.ts';
import type { Report, ReportMeasure } from '../../../../src/results/report/report.ts';
import { renderSummaryMarkdown } from '../../../../src/results/report/run-details.ts';
import { renderFailureSummary, renderTerminalDetails } from '../../../../src/results/report/run-details.ts';
import { renderTerminalSummary } from '../../../../src/results/report/terminal-summary.ts';
import {
  always,
  back,
  healthyHostEvents,
  during,
  edge,
  eventually,
  makeRun,
  never,
  S,
  that,
  type RunSpec,
} from '../check/make-run.ts';
import type { HostEvent } from '../../../../src/model/events/host-events.ts';

const OPTIONS = { color: false, reportPath: 'reports/x/report.html' };
const CUT_START = edge('cut', 'start');

/** Evaluates a run in which `ping.ok` is false from 20.5 s to 34.15 s, during the step `cut`. */
function makeReport(spec: RunSpec, host: readonly HostEvent[] = healthyHostEvents): Report {
  const { run, events } = makeRun({
    signals: { 'ping.ok': [[-1, true], [20.5, false], [34.15, true]] }, // prettier-ignore
    types: { 'ping.ok': 'boolean' },
    steps: { cut: [20, 60] },
    ...spec,
  });
  const ndjson = (records: readonly unknown[]): string =>
    records.map((record) => `${JSON.stringify(record)}\n`).join('');
  const older = { ...run, records: [] };
  return renderReports({ run: older, events: ndjson(events), host: ndjson(host) }).report;
}

function renderAllFormats(report: Report): readonly string[] {
  return [
    renderTerminalSummary(report, OPTIONS),
    renderTerminalDetails(report, OPTIONS),
    renderFailureSummary(report, OPTIONS.reportPath),
    renderSummaryMarkdown(report),
    renderRunJunit(report),
  ];
}

describe('the description of a check', () => {
  const gap: RunSpec = {
    signals: {
      'ping.ok': [
        [-1, true],
        [30, null],
        [40, true],
      ],
    },
  };
  for (const [check, spec, expected, observed] of [
    [never('not ping.ok'), {}, 'ping.ok to stay true during run', 'ping.ok was false for 13.65 s in 1 episode'],
    [
      always('not ping.ok', { total: 99 }),
      {},
      'ping.ok to stay false during run; may be true for at most 99 s in total',
      'ping.ok was true for 86.35 s in 2 episodes, longest 65.85 s',
    ],
    [
      never('ping.ok and not ping.ok'),
      {},
      'never (ping.ok and not ping.ok) during run',
      '(ping.ok and not ping.ok) was never true',
    ],
    [
      eventually('not ping.ok', CUT_START, 1, 30),
      {},
      'ping.ok to become false within 1 s of cut.start, and to stay false for 30 s',
      'ping.ok never stayed false for 30 s after cut.start',
    ],
    [always('ping.ok'), gap, 'always ping.ok during run', 'ping.ok was true whenever it had a value'],
    [never('not ping.ok'), gap, 'ping.ok to stay true during run', 'ping.ok was true whenever it had a value'],
    [
      back('ping.ok', CUT_START, 2),
      gap,
      'ping.ok to be true again within 2 s of cut.start, and then to stay true until a fault starts or ends, or the run ends (at least 1 s)',
      "ping.ok was true whenever it had a value from cut.start until step 'cut' ended",
    ],
    [
      eventually('not ping.ok', CUT_START, 15),
      gap,
      'ping.ok to become false within 15 s of cut.start',
      'ping.ok never became false while it had a value after cut.start',
    ],
  ] as const) {
    it(`reads "${expected}" and "${observed}"`, () => {
      const [found] = makeReport({ ...spec, checks: [check] }).checks;
      assert.deepEqual([found.expected, found.observed], [expected, observed]);
    });
  }

  it('says that a recovery must last until a fault starts or ends, even without a hold time', () => {
    const evaluate = (relapseS) => {
      const changes = [-1, 20.5, 21, relapseS, relapseS + 3].map((atS, i) => [atS, i % 2 === 0]);
      return makeReport({ signals: { 'ping.ok': changes }, checks: [back('ping.ok', CUT_START, 2, 0)] }).checks[0];
    };
    assert.deepEqual([evaluate(50).outcome, evaluate(70).outcome], ['fail', 'pass']);
    assert.match(evaluate(50).expected, /, and then to stay true until a fault starts or ends, or the run ends$/);
  });

  it('says how long a recovery must last', () => {
    const [{ notes }] = makeReport({ checks: [back('ping.ok', CUT_START, 20, 30)] }).checks;
    assert.deepEqual(notes, [
      "the recovery was observed for only 25.85 s before step 'cut' ended, which is 4.15 s less than 'hold' and the signal's resolution require. Make the step or 'recovery' longer, or start the next step later",
    ]);
  });

  it('shows when a condition ended before its hold time', () => {
    const [{ chain }] = makeReport({ checks: [eventually('not ping.ok', CUT_START, 1, 30)] }).checks;
    assert.deepEqual(
      chain?.events.map(({ atMs, text }) => [atMs, text]),
      [
        [20_000, 'the check starts waiting: ping.ok = true'],
        [20_500, 'the condition is met: ping.ok = false'],
        [21_000, 'the time limit (1 s) expires'],
        [34_150, 'the condition ends too early, after 13.65 s: ping.ok = true'],
      ],
    );
  });

  it('omits very small changes from the excerpt', () => {
    const signals = {
      rtt: [
        [-1, 100],
        [19, 120],
        [20, 5e6],
      ],
    } as const;
    const spec = { signals, types: { rtt: 'duration' }, checks: [always('rtt < 1ms')] } as const;
    const lines = makeReport(spec).checks[0].excerpt.filter((line) => line.includes('signal'));
    assert.deepEqual(
      lines.map((line) => line.trim()),
      ['20.000 s  signal rtt: 0 ms -> 5 ms'],
    );
  });

  it('describes a negated signal by its own value', () => {
    const condition = { text: 'not ping.ok', value: false, signals: { 'ping.ok': true } };
    assert.equal(formatConditionState(condition), 'ping.ok is true');
  });

  it('says that the chain shows the last of several outages', () => {
    const signals = { 'ping.ok': [[-1, true], [21, false], [22, true], [30, false], [31, true]] } as const; // prettier-ignore
    const [{ chain }] = makeReport({ signals, checks: [back('ping.ok', CUT_START, 2)] }).checks;
    assert.equal(chain?.events[0].text, 'the last of 2 violations begins: ping.ok = false');
  });

  it('summarizes a step with the service that it kills, and with the direction of a one-way fault', () => {
    const topology = { links: [{ id: 'wire', a: { node: 'a' }, b: { node: 'b' } }] };
    const toTarget = (...directions) => ({ directions: directions.map((direction) => ({ link: 'wire', direction })) });
    const faults = [
      { kind: 'kill', params: { service: 'bgpd' }, target: { nodes: ['r2'] } },
      { kind: 'black-hole', params: {}, target: toTarget('a>b') },
      { kind: 'black-hole', params: {}, target: toTarget('a>b', 'b>a') },
    ];
    const summary = formatStepSummary({ id: 'cut', faults }, topology);
    assert.equal(summary, 'cut: kill bgpd on r2, black-hole wire (a → b), black-hole wire');
  });

  it('shows a very short period as one time', () => {
    assert.equal(formatSpanMs({ fromMs: 25_130, toMs: 25_130.123 }), '25.13 s');
  });

  it('explains a convergence that was observed for too short a time', () => {
    assert.match(
      explainMissingConvergence('fib', 'too-early', ''),
      /^fib recovered, but the next event or the end of the run came before/u,
    );
  });

  it('does not say that the lab never became ready if the log is missing', () => {
    const { run } = makeRun({ checks: [always('ping.ok')] });
    const ended = { wall: 1999, type: 'engine-ended', code: 0, signal: null };
    const host = [...healthyHostEvents, ended].map((record) => `${JSON.stringify(record)}\n`).join('');
    const { verdict, checks } = renderReports({ run, events: '', host }).report;
    assert.deepEqual(
      [verdict.outcome, verdict.reason, checks[0].notes],
      ['inconclusive', 'events.ndjson is missing or empty', ['the log ends before it shows that the lab was ready']],
    );
  });

  it('does not call an action a fault', () => {
    const step = { id: 'cut', describe: 'run ip', active: [], faults: [], act: { node: 'a' } };
    const plan = { steps: [step] } as unknown as RunSpec['plan'];
    const { excerpt } = makeReport({ plan, checks: [always('ping.ok')] }).checks[0];
    assert.match(excerpt.join('\n'), /action cut starts/u);
  });

  it('says "Both checks passed" for two passed checks', () => {
    const checks = ['a', 'b'].map((name) => ({ ...back('ping.ok', CUT_START, 20), name }));
    assert.match(renderTerminalSummary(makeReport({ checks }), OPTIONS), /^PASS +Both checks passed\./u);
  });
});

describe('fault verification', () => {
  it('names the effect that is counted', () => {
    assert.equal(formatEffectName({ quantity: 'cut' }), 'loss');
    const carrier = { quantity: 'carrier', judged: 'not-counted' } as const;
    assert.deepEqual(
      [formatEffectName(carrier), formatVerificationResult(carrier)],
      ['carrier removed', 'not measured from packets'],
    );
  });
});

describe('a failed check', () => {
  for (const [check, expected] of [
    [back('ping.ok', CUT_START, 10), 'Recovered after 14.15 s (limit 10 s)'],
    [always('ping.ok'), 'ping.ok was false for 13.65 s in 1 episode'],
    [
      always('ping.ok', { longest: 4, total: 5, episodes: 3 }),
      'ping.ok was false for 13.65 s in 1 episode (limit 4 s per episode and 5 s in total)',
    ],
    [never('not ping.ok'), 'ping.ok was false for 13.65 s in 1 episode'],
    [eventually('ping.ok', edge('cut', 'start', 1), 2), 'ping.ok became true after 13.15 s (limit 2 s)'],
    [that('ping.ok', edge('cut', 'start', 5)), 'ping.ok = false'],
  ] as const) {
    it(`is reported as a failure in every format: ${expected}`, () => {
      const report = makeReport({ checks: [{ ...check, name: 'ping works' }] });
      const text = `Failed: "ping works". ${expected}.`;
      assert.equal(toSentence(report.verdict.reason), text);
      assert.match(
        renderTerminalSummary(report, OPTIONS),
        /^FAIL {2}1 of 1 check failed: "ping works"\.\n\n✗ {2}ping works/u,
      );
      assert.ok(renderTerminalDetails(report, OPTIONS).includes(text));
      assert.ok(renderFailureSummary(report, OPTIONS.reportPath).includes(text));
      assert.ok(renderSummaryMarkdown(report).includes(text));
      assert.ok(renderRunJunit(report).includes(`message="${text.replaceAll('"', '&quot;')}"`));
      const entry = { label: 'x', scenario: 'x', variant: [], seed: 1, report };
      const summary = renderBatchMarkdown([entry], { verdict: 'fail', checks: [], comparisons: [] }, {});
      assert.ok(summary.includes('- Seed 1: Failed: "ping works". '));
    });
  }

  it('reports that the signal never recovered', () => {
    const signals = { 'ping.ok': [[-1, true], [20.5, false]] } as const; // prettier-ignore
    const report = makeReport({ signals, checks: [back('ping.ok', CUT_START, 2)] });
    assert.equal(
      report.verdict.reason,
      `Failed: "it". Did not recover: ping.ok had been false for 39.5 s when step 'cut' ended (limit 2 s)`,
    );
    assert.match(renderTerminalDetails(report, OPTIONS), /measured +not reached \(limit 2 s\)/u);
  });
});

describe('the result of a run', () => {
  it('does not say that all checks passed when one is an expected failure', () => {
    const known = { ...always('ping.ok', {}, during('run'), 'bug 7'), name: 'no outage' };
    const report = makeReport({ checks: [back('ping.ok', CUT_START, 20), known] });
    assert.equal(report.verdict.reason, '1 of 2 checks passed, 1 expected failure: "no outage"');
    assert.match(renderTerminalSummary(report, OPTIONS), /^PASS {2}1 of 2 checks passed, 1 expected failure\.$/mu);
  });

  it('reports a slow host only for timing problems', () => {
    const reasonWith = (event: HostEvent): string => makeReport({}, [...healthyHostEvents, event]).verdict.reason;
    assert.match(
      reasonWith({ wall: 1500, type: 'late', count: 1, maxMs: 2000 }),
      /^the host was too slow: 1 packet was sent late/u,
    );
    assert.equal(reasonWith({ wall: 1500, type: 'killed', reason: 'timeout' }), 'the run was killed: timeout');
  });

  it('does not blame a fault for an action that failed', () => {
    const action = { step: 'promote', node: 'r1', argv: ['false'], rc: 1, expected: 0, output: '' };
    const report = makeReport({ more: [{ t: S, type: 'act', ...action, from: S, to: S }] });
    assert.equal(
      report.verdict.reason,
      "the timeline did not run as planned: action 'promote' on r1: exit code 1 (expected 0). Fix the command, or set 'rc: 1'",
    );
  });

  it('names the timeout of an action that did not finish', () => {
    const problem = "did not finish within 1s, so chaos killed it; increase 'within'";
    const action = { step: 'f', node: 'r1', argv: ['sleep', '9'], rc: null, expected: 0, output: 'waiting', problem };
    const { verdict } = makeReport({ more: [{ t: S, type: 'act', ...action, from: 0, to: S }] });
    assert.equal(verdict.outcome, 'inconclusive');
    assert.equal(
      verdict.reason,
      `the timeline did not run as planned: action 'f' on r1: ${problem} (last output: waiting)`,
    );
  });

  it('does not call the passed checks "other" if there are no others', () => {
    const report = makeReport({
      checks: [back('ping.ok', CUT_START, 20)],
      more: [{ t: S, type: 'skipped', step: 'f', reason: 'no target' }],
    });
    assert.equal(report.verdict.outcome, 'inconclusive');
    assert.match(renderTerminalSummary(report, OPTIONS), /^1 check passed\.$/mu);
  });

  it('gives no sample count for a value that is read once', () => {
    const measure = { form: 'value', value: 9, unit: 'elections', resolution: null, n: 1 } as ReportMeasure;
    assert.equal(formatMeasureCell(measure), '9 elections');
    assert.equal(formatMeasureCell({ ...measure, form: 'max' }), '9 elections (n = 1)');
  });

  it('does not say that a fault was not injected if the log ends before it', () => {
    const faults = [{ kind: 'kill', params: {}, target: { directions: [], endpoints: [], nodes: ['fw-a'] } }];
    const position = { file: 'a.yml', line: 1, column: 1 };
    const step = { id: 'late', position, startNs: 200 * S, endNs: 201 * S, active: [], faults, describe: 'kill' };
    const plan = { steps: [step as unknown as PlannedStep] };
    assert.equal(makeReport({ plan, reason: 'truncated' }).faults[0]?.measured, 'not in the log');
    assert.equal(makeReport({ plan }).faults[0]?.measured, 'not injected');
  });

  it('shows a measure of 1000 ms or more in seconds', () => {
    assert.equal(formatMeasure({ value: 32056.3, unit: 'ms' }), '32.06 s');
    assert.equal(formatMeasure({ value: 999.5, unit: 'ms' }), '999.5 ms');
  });

  it('states the value of a single signal once', () => {
    const signals = { 'ping.ok': false };
    assert.equal(formatConditionState({ text: 'ping.ok', value: false, signals }), 'ping.ok is false');
    assert.equal(
      formatConditionState({ text: 'ping.ok or false', value: false, signals }),
      'ping.ok or false is false (ping.ok = false)',
    );
  });
});

describe('limits', () => {
  const within = {
    of: 'within',
    unit: 'ms',
    observed: 35_000,
    allowed: 5000,
    resolution: 0,
  } as const;

  it('follow the observed value in parentheses', () => {
    const episodes = {
      ...within,
      of: 'episodes',
      unit: 'episodes',
      observed: 1,
      allowed: 5,
    } as const;
    assert.equal(
      formatBudget([within, { ...within, of: 'longest' }, episodes]),
      '35 s (limit 5 s), longest 35 s (limit 5 s), 1 episode (limit 5)',
    );
  });

  it('say when there is no value', () => {
    assert.equal(formatValueWithLimit({ ...within, observed: null }), 'not reached (limit 5 s)');
  });
});

describe('sentences', () => {
  it("capitalize chaos's own opening words", () => {
    assert.equal(toSentence('the lab never became ready'), 'The lab never became ready.');
    assert.equal(toSentence('all 7 checks passed'), 'All 7 checks passed.');
    assert.equal(toSentence('Did it recover?'), 'Did it recover?');
  });

  it('keep the case of a name', () => {
    for (const name of ['r1', 'ping.ok', 'a', 'all', 'it', 'lab', 'step', 'the-client', 'events.ndjson']) {
      assert.equal(toSentence(`${name} was down`), `${name} was down.`);
    }
  });

  it('keep the case of a name at the start of an answer', () => {
    const answers = [{ when: null, parts: ['r1 lost its route'] }];
    const report = makeReport({ checks: [always('ping.ok')], plan: { answers } });
    for (const text of renderAllFormats(report)) {
      assert.match(text, /r1 lost its route/u);
      assert.doesNotMatch(text, /R1|Ping\.ok/u);
    }
  });
});

describe('line breaks in a note', () => {
  it('become separators on one line', () => {
    assert.equal(toPrintableLine('first\n  second\r\n\nthird\tfourth\n'), 'first; second; third fourth');
    assert.equal(toPrintableLine('  1.000 s  indented'), '  1.000 s  indented');
  });

  for (const text of ['first\nsecond\n', 'first\r\nsecond\r\n']) {
    it(`never become U+FFFD: ${JSON.stringify(text)}`, () => {
      const report = makeReport({
        checks: [always('ping.ok', {}, during('run'), text)],
        more: [
          { t: S, type: 'notice', node: 'r1', message: text },
          { t: S, type: 'not-undone', what: [text] },
        ],
      });
      for (const shown of renderAllFormats(report)) assert.doesNotMatch(shown, /\ufffd/u);
      const summary = renderTerminalSummary(report, OPTIONS);
      assert.match(summary, /^note: r1: first; second$/mu);
      assert.match(summary, /Reason: first; second$/mu);
    });
  }
});
