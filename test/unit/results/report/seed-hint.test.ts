import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { listFixedStarts } from '../../../../src/results/report/batch/fixed-starts.ts';
import { SeedHintCollector } from '../../../../src/results/report/batch/seed-hint.ts';
import { planScenarioText, scenarioDirectory } from '../../experiment/plan/plan-bundled-scenario.ts';

const golden = JSON.parse(readFileSync(new URL('../../../golden/flaky-wan/report.json', import.meta.url), 'utf8'));

describe('the suggested random start', () => {
  const FAULT = 'for: 1s, black-hole: { link: wire }';
  const ACTION = '{ id: prepare, at: 1s, act: { as: left, argv: [ls] } }';
  const toText = (steps) =>
    ['name: a', 'lab: ../labs/two-nodes/two-nodes.clab.yml', 'params: { phase: 0s }', 'timeline:']
      .concat(steps.map((step) => `  - ${step}`))
      .concat('probes: { ping: { icmp: { from: left, to: right } } }')
      .join('\n');
  const toPlan = (text) => planScenarioText(text, `${scenarioDirectory}/a.yml`);
  const suggest = (...steps) => listFixedStarts({ plan: toPlan(toText(steps)), scenarioText: toText(steps) });

  for (const [start, suggestion] of [
    ['at: 2s', "at: 'uniform(2s, 3s)'"],
    ['at: 2m, times: 3, every: 10s', "at: 'uniform(2m, 2m1s)'"],
    ['at: 5s + $phase', "at: '5s + $phase + uniform(0s, 1s)'"],
    ['after: prepare', "after: 'prepare + uniform(0s, 1s)'"],
  ]) {
    it(`replaces "${start}" with a valid line that delays the step`, () => {
      const steps = [ACTION, `{ id: cut, ${start}, ${FAULT} }`];
      const [fixed, ...others] = suggest(...steps);
      assert.deepEqual([fixed.line, fixed.suggestion, others], [6, suggestion, []]);
      const edited = [ACTION, steps[1].replace(start.split(',')[0], () => suggestion)];
      const [before, after] = [steps, edited].map((each) => {
        const { starts, startNs } = toPlan(toText(each)).steps[1];
        return starts?.offsetNs ?? startNs;
      });
      assert.ok(after > before && after <= before + 1e9);
      assert.deepEqual(suggest(...edited), []);
    });
  }

  it('leaves out the steps that move with another fault', () => {
    const starts = ['at: 1s', 'after: s0 + 2s', 'at: s1.end + 2s', 'at: 20s'];
    const lines = suggest(...starts.map((start, i) => `{ id: s${i}, ${start}, ${FAULT} }`)).map(({ line }) => line);
    assert.deepEqual(lines, [5, 8]);
  });

  it('keeps the variables of a step with each', () => {
    assert.deepEqual(suggest(`{ each: { t: [2s, 9s] }, id: 'cut-\${t}', at: '\${t}', ${FAULT} }`), [
      { step: 'cut-2s', line: 5, suggestion: "at: '${t} + uniform(0s, 1s)'" },
    ]);
  });

  it('is absent if any start is random or triggered, or if the scenario text is unreadable', () => {
    const first = `{ id: first, at: 1s, ${FAULT} }`;
    for (const start of ['after: first + exp(2s)', 'when: { that: ping.ok, after: first.end }']) {
      assert.deepEqual(suggest(first, `{ id: second, ${start}, ${FAULT} }`), []);
    }
    const plan = toPlan(toText([first]));
    for (const scenarioText of ['', 'a: [']) assert.deepEqual(listFixedStarts({ plan, scenarioText }), []);
  });
});

describe('the hint about equal seeds', () => {
  function makeReport(seed, { outage = 0.92, recoveryMs = 0, variant = [], startMs = 2000, measure, ...fields } = {}) {
    const budget = [{ of: 'within', unit: 'ms', observed: recoveryMs, allowed: 2000, resolution: 1 }];
    const span = { fromMs: 0, toMs: 60_000 };
    return {
      run: { scenario: 'a', file: 'a.yml', seed, variant },
      verdict: { outcome: 'pass' },
      claims: [{ ...golden.claims[0], outcome: 'pass' }],
      checks: [{ name: 'recovers', outcome: 'pass', budget, window: span }],
      measures: [{ name: 'outage', value: outage, unit: 's', status: 'exact', resolution: 0.02, span, ...measure }],
      faults: [{ id: 'cut', step: 'cut', startMs, endMs: startMs + 10_000 }],
      fixedStarts: [{ step: 'cut', line: 7, suggestion: 'at: x' }],
      ...fields,
    };
  }
  function listHints(reports) {
    const collector = new SeedHintCollector();
    for (const report of reports) collector.add(report);
    return collector.listHints();
  }
  const findHint = (...runs) => listHints(runs.map((run, i) => makeReport(i + 1, run)))[0];

  it('keeps the scenarios of a batch apart', () => {
    const makeOther = (seed) =>
      makeReport(seed, { outage: 2, run: { scenario: 'b', file: 'b.yml', seed, variant: [] } });
    const hints = listHints([makeReport(1), makeOther(1), makeReport(2), makeOther(2)]);
    assert.deepEqual(
      hints.map(({ scenario }) => scenario),
      ['a', 'b'],
    );
  });

  it('appears if all measures and check times agree within their resolution', () => {
    const { text, lines } = findHint({}, { outage: 0.94 }, {});
    assert.match(text, /^3 seeds of a gave the same result\. /u);
    assert.deepEqual(lines, ['at: x # a.yml:7']);
    assert.ok(findHint({ outage: 0, recoveryMs: 900 }, { outage: 0, recoveryMs: 910 }));
  });

  it('ignores a few milliseconds in a long time, but not in a short one', () => {
    const measure = { resolution: 0.001 };
    assert.ok(findHint({ outage: 3.586, measure }, { outage: 3.594, measure }));
    assert.equal(findHint({ outage: 0.086, measure }, { outage: 0.094, measure }), undefined);
  });

  it('is absent if values that are only a few samples long differ by one sample', () => {
    const measure = { resolution: 0.01 };
    assert.equal(findHint({ outage: 0.03, measure }, { outage: 0.04, measure }), undefined);
    assert.equal(findHint({ recoveryMs: 30 }, { recoveryMs: 40 }), undefined);
    assert.ok(findHint({ outage: 0.04, measure }, { outage: 0.04, measure }));
  });

  it('lists the steps of all variants, and warns that they can overlap', () => {
    const fixedStarts = [{ step: 'cut', line: 9, suggestion: 'at: y' }];
    const [a, b] = [{ variant: ['variant=a'] }, { variant: ['variant=b'], startMs: 3000, fixedStarts }];
    assert.match(findHint(a, a, b, b).lines.join('\n'), /^at: x # a.yml:7\nat: y # a.yml:9\n# .* overlap/u);
  });

  it('is absent for one seed, and for results or starts that differ', () => {
    assert.deepEqual(listHints([makeReport(1), makeReport(1)]), []);
    for (const other of [
      { outage: 0.96 },
      { outage: null },
      { recoveryMs: 30 },
      { recoveryMs: null },
      { startMs: 2100 },
      { verdict: { outcome: 'fail' } },
      { variant: ['p=2'] },
    ]) {
      assert.equal(findHint({}, other), undefined, JSON.stringify(other));
    }
    assert.equal(findHint({}, { outage: 0.94 }, { outage: 0.9 }), undefined);
  });

  it('is absent if the equal results say nothing about a timer', () => {
    for (const run of [
      ...[0, 0.02, 10, 50, 60].map((outage) => ({ outage })),
      { measure: { answered: 1 } },
      { measure: { unit: '%' } },
      { verdict: { outcome: 'inconclusive' } },
      { fixedStarts: undefined },
    ]) {
      assert.equal(findHint(run, run), undefined, JSON.stringify(run));
    }
  });

  it('names the parameter values that it applies to, unless the sweep moves the fault', () => {
    const [a, b] = [{ variant: ['p=1'] }, { variant: ['p=2'], outage: 5 }];
    assert.match(findHint(a, a, b, b).text, /^2 seeds of a gave the same result\. /u);
    assert.match(findHint(a, a, b, { ...b, outage: 6 }).text, /the same result with p=1\. /u);
    assert.equal(findHint(a, a, { ...b, startMs: 2500 }, { ...b, startMs: 2500 }), undefined);
  });
});
