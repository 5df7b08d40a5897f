import assert from 'node:assert/strict';
import { evaluateCheck } from '../../../../../src/results/check/evaluate-check.ts';
import { createCheckContext, evaluateRun } from '../../../../../src/results/check/evaluate-run.ts';
import { appendPassNotes } from '../../../../../src/results/check/pass-notes.ts';
import {
  after,
  always,
  back,
  during,
  edge,
  eventually,
  healthyHostEvents,
  makeMeasure,
  makeRun,
  onMeasures,
  S,
  that,
} from '../make-run.ts';
import { makeProbeRun } from '../probe-run.ts';

const START = edge('cut', 'start');
const limit = (text, form, window?) => onMeasures(text, { m: makeMeasure(form, 'not ping.answered', window) });
const createRun = (downS, upS, spec = {}) =>
  makeProbeRun({
    getRttMs: (sentS) => (sentS >= downS && sentS < upS ? null : 1),
    steps: { cut: [3, 6] },
    endS: 20,
    rate: 10,
    phaseS: 0.05,
    ...spec,
  });
const getOutcomes = (checks, { context }) => checks.map((check) => evaluateCheck(check, context).outcome);

describe('equivalent forms of a check', () => {
  it('do not pass a number of outages if the last one never ends', () => {
    const checks = [always('ping.answered', { episodes: 1 }), limit('m <= 1', 'count')];
    assert.deepEqual(getOutcomes(checks, createRun(3, Infinity)), ['inconclusive', 'inconclusive']);
    assert.deepEqual(getOutcomes(checks, createRun(3, 6)), ['pass', 'pass']);
  });

  it('do not pass at the end of a run if the signal still lags behind the last fault', () => {
    const end = edge('run', 'end');
    const checks = [
      that('ping.ok', end),
      onMeasures('m', { m: makeMeasure('value', 'ping.ok', { text: '', from: end, to: end }) }),
    ];
    const evaluate = (endS) => {
      const probes = [{ id: 'ping', kind: 'icmp', params: {}, ok: { windowNs: 5 * S } }];
      const { run, events } = makeRun({
        signals: { 'ping.ok': [[-1, true]] },
        steps: { cut: [3, 6] },
        endS,
        plan: { probes },
      });
      return getOutcomes(checks, { context: createCheckContext(run, events) });
    };
    assert.deepEqual(evaluate(6.5), ['inconclusive', 'inconclusive']);
    assert.deepEqual(evaluate(12), ['pass', 'pass']);
  });

  it('pass an outage that ends with its fault only over a longer window, and with the same note', () => {
    const run = createRun(3, 6);
    const failovers = [back('ping.answered', START, 5), limit('m < 5s', 'time', after(START))];
    assert.deepEqual(getOutcomes(failovers, run), ['inconclusive', 'inconclusive']);
    for (const check of [
      always('ping.answered', { total: 5 }, during('cut', 10)),
      limit('m < 5s', 'time', during('cut', 10)),
    ]) {
      const { outcome, notes } = evaluateCheck(check, run.context);
      assert.equal(outcome, 'pass');
      assert.match(notes[0], /lasted until the fault of step 'cut' ended, so this check does not show a failover/u);
    }
  });

  it('read a limit of zero as a demand for clean samples', () => {
    const checks = [
      always('ping.answered'),
      limit('m == 0s', 'time'),
      limit('m <= 0s', 'longest'),
      limit('m == 0%', 'percent'),
    ];
    assert.deepEqual(new Set(getOutcomes(checks, createRun(0, 0))), new Set(['pass']));
    assert.deepEqual(new Set(getOutcomes(checks, createRun(4, 4.1))), new Set(['fail']));
  });

  it('name the probe in the headline if a failover passes although its signal never changed', () => {
    for (const check of [
      back('ping.answered', START, 1),
      eventually('ping.answered', START, 1),
      limit('m < 1s', 'time', after(START)),
    ]) {
      const headlines = [3, 3.5].map((upS) => {
        const { run, events } = createRun(3, upS, { checks: [check] });
        return appendPassNotes('Done', evaluateRun(run, events, healthyHostEvents).passNotes);
      });
      assert.deepEqual(headlines, ['Done (no failover was visible: the fault did not change ping.answered)', 'Done']);
    }
  });
});
