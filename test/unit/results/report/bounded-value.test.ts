import assert from 'node:assert/strict';
import { evaluateCheck } from '../../../../src/results/check/evaluate-check.ts';
import { createCheckContext } from '../../../../src/results/check/evaluate-run.ts';
import { evaluateMeasure } from '../../../../src/results/check/measures/measures.ts';
import { formatBudget, formatMeasureCell, formatValueOrBound } from '../../../../src/results/report/format-values.ts';
import { evaluateLogs } from '../../../../src/results/report/render-reports.ts';
import { renderRunTableHtml, renderRunTableMarkdown, renderRunTableText } from '../../../documents.ts';
import { always, makeMeasure, makeRun, onMeasures } from '../check/make-run.ts';
import { makeProbeRun } from '../check/probe-run.ts';
import { makeTable } from './curves/sample-sweep.ts';

const endless = (value) => ({ form: 'longest', value, status: 'partial', bounds: [value, null] });

describe('the limit of a check', () => {
  it('comes with the range of the observed time, if the resolution does not explain it', () => {
    const use = { of: 'total', unit: 'ms', observed: 0, allowed: 5000, resolution: 100 };
    assert.equal(formatBudget([{ ...use, bounds: [0, 6000] }]), 'total 0 s (or up to 6 s; limit 5 s)');
    assert.equal(formatBudget([{ ...use, bounds: [0, 200] }]), 'total 0 s (limit 5 s)');
  });

  it('has that range in a check that passed, because slow answers can hide an outage', () => {
    const getRttMs = (sentS) => (sentS >= 2 && sentS < 4 ? 1200 : 1);
    const checks = [always('ping.answered', { total: 5 })];
    const { run, events } = makeProbeRun({ getRttMs, rate: 1, phaseS: 0.1, timeoutS: 5, checks });
    const [{ outcome, budget, notes }] = evaluateLogs({ run, events, digest: '', host: '' }).report.checks;
    assert.equal(outcome, 'pass');
    assert.match(formatBudget(budget), /^total 0 s \(or up to [\d.]+ s; limit 5 s\)$/);
    assert.match(notes[0], /^the total time may have been 0 s to /);
  });
});

describe('the range of a measure', () => {
  /** The requests that are sent from 4 s on get their answers only after this time. */
  const freeze = (lengthS) => (sentS) => 1 + (sentS >= 4 ? Math.max(0, 1000 * (4 + lengthS - sentS)) : 0);
  const evaluate = (form, spec) => {
    const { context } = makeProbeRun({ steps: { fault: [4, 14] }, endS: 30, phaseS: 0.01, timeoutS: 5, ...spec });
    const m = makeMeasure(form, 'not ping.answered');
    return { measure: evaluateMeasure(m, context), check: evaluateCheck(onMeasures('m >= 0', { m }), context) };
  };

  for (const [situation, spec, expected] of [
    ['a slow probe without faults', { rate: 0.2, steps: {}, getRttMs: freeze(0) }, /^0 s$/],
    ['a fast probe under a harmless fault', { rate: 5, getRttMs: freeze(0) }, /^0 s$/],
    ['a slow probe that can have missed a freeze', { rate: 0.2, getRttMs: freeze(0) }, /^0 s \(or up to 10 s\)$/],
    ['a fast probe with a slow answer', { rate: 5, getRttMs: freeze(0.36) }, /^0 s \(or up to 5\d\d ms\)$/],
  ]) {
    it(`is right for the time of ${situation}`, () => {
      assert.match(formatValueOrBound(evaluate('time', spec).measure), expected);
    });
  }

  it('is shown for a percentage that slow answers have widened', () => {
    const { measure } = evaluate('percent', { rate: 10, getRttMs: (sentS) => (sentS >= 4 && sentS < 14 ? 3000 : 1) });
    assert.match(formatValueOrBound(measure), /^0 % \(or up to \d+(\.\d+)? %\)$/);
  });

  it('is the same for a percentage in its check and in the table', () => {
    const waited = { rate: 10, getRttMs: freeze(3) };
    const lost = { rate: 10, getRttMs: (sentS) => (sentS >= 4 && sentS < 7 ? null : 1) };
    for (const spec of [waited, lost]) {
      const { measure, check } = evaluate('percent', spec);
      const [, inCheck] = / was (.*)$/.exec(check.observed.replace(/; limit [^)]*| \(limit .*/, ''));
      assert.equal(formatMeasureCell(measure), `${inCheck} (n = 1)`);
    }
  });
});

describe('an outage that never ended', () => {
  for (const [form, condition, better, expected] of [
    ['longest', 'x > 1', 'lower', '≥ 12 s'],
    ['time', 'x > 1', 'lower', '≥ 12 s'],
    ['percent', 'x > 1', 'lower', '≥ 12 %'],
    ['percent', 'x == 1', 'higher', '≤ 88 %'],
    ['count', 'x > 1', 'lower', '1'],
  ]) {
    it(`makes { ${form}: ${condition} } read ${expected}`, () => {
      const { run, events } = makeRun({ signals: { x: [[-1, 1], [88, 2]] }, endS: 100 }); // prettier-ignore
      const measure = evaluateMeasure({ ...makeMeasure(form, condition), better }, createCheckContext(run, events));
      assert.equal(formatValueOrBound(measure), expected);
    });
  }

  it('makes only those statistics a bound that its true length can change', () => {
    const table = makeTable({ 'a=1': [1, 2, endless(12)] });
    assert.match(renderRunTableText(table), /outage +1 s +2 s +≥ 12 s +≥ 5 s +- +3\n/);
    assert.match(renderRunTableMarkdown(table), /Measured outage: 1 s to ≥ 12 s in 3 runs/);
    assert.match(renderRunTableHtml(table), /data-label="outage">≥ 12 s</);
    assert.match(renderRunTableText(makeTable({ 'a=1': [endless(1), 2, 3] })), /outage +≥ 1 s +≥ 2 s +≥ 3 s +≥ 2 s/);
  });

  it('does not make the statistics of values with a range look exact', () => {
    const waited = { form: 'time', value: 2, bounds: [1, 5] };
    const table = makeTable({ 'a=1': [waited, waited, endless(13)] });
    assert.match(renderRunTableText(table), /outage +≥ 1 s +≥ 1 s +≥ 13 s +≥ 5 s/);
  });

  it('makes a point of a curve a bound, without a confidence interval', () => {
    const notConverged = { value: null, status: 'not-converged', bounds: [12, null] };
    const table = makeTable({ 'a=1': [1, 1], 'a=2': [2, endless(12)], 'a=3': [notConverged, notConverged] });
    assert.match(renderRunTableText(table), /\n2 +≥ 7\n3 +≥ 12\n[^]*only a bound in 3 of 6 runs/);
    const html = renderRunTableHtml(table);
    assert.match(html, /ranges from 1 s \(a=1\) to ≥ 12 s \(a=3\)/);
    assert.equal(html.match(/class="error-bar bound"/g).length, 2);
  });

  it('is not the low end of the range of a curve', () => {
    const html = renderRunTableHtml(makeTable({ 'a=1': [endless(2)], 'a=2': [3], 'a=3': [4] }));
    assert.match(html, /ranges from 3 s \(a=2\) to 4 s \(a=3\), apart from ≥ 2 s \(a=1\)/);
  });

  it('is not reported as the same value in all runs of a sweep', () => {
    assert.match(renderRunTableText(makeTable({ 'a=1': [endless(12)], 'a=2': [endless(12)] })), /\n1 +≥ 12\n2 +≥ 12\n/);
  });
});
