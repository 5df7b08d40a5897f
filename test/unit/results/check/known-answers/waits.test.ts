/** One known answer for each rule under "Slow answers" in docs/reference/assumptions.md, and for each reader of a wait. */
import assert from 'node:assert/strict';
import { computeFlowConvergence } from '../../../../../src/results/check/convergence/flow-convergence.ts';
import { evaluateCheck } from '../../../../../src/results/check/evaluate-check.ts';
import { createCheckContext } from '../../../../../src/results/check/evaluate-run.ts';
import { evaluateMeasure } from '../../../../../src/results/check/measures/measures.ts';
import { totalNs } from '../../../../../src/results/check/time-spans.ts';
import { always, during, edge, makeMeasure, makeRun, never, onMeasures, S } from '../make-run.ts';
import { makeProbeRun, planImpairment } from '../probe-run.ts';

const PROBE = { rate: 10, timeoutS: 5, endS: 15, phaseS: 0.01 };
const FAULT = { steps: { fault: [4, 8] } };
const DELAY = { ...FAULT, plan: planImpairment('fault', { delayNs: 0.5 * S }) };

/** Requests that are sent from `fromS` on get their answer only after `toS`. */
const hold =
  (fromS, toS, usualMs = 1) =>
  (sentS) =>
    usualMs + (sentS >= fromS && sentS < toS ? 1000 * (toS - sentS) : 0);
const slowFrom = (fromS, slowMs, usualMs) => (sentS) => (sentS < fromS ? usualMs : slowMs);
const afterLoss = (getRttMs) => (sentS) => (sentS >= 3 && sentS < 4 ? null : getRttMs(sentS));

function measureOutage(spec) {
  const { context } = makeProbeRun({ ...PROBE, ...spec });
  const { value, bounds } = evaluateMeasure(makeMeasure('longest', 'not ping.answered'), context);
  return { value, low: bounds[0], high: bounds[1] };
}

describe('a wait', () => {
  // The upper bound of a slow answer includes the wait. That of latency has only the error of the samples.
  // prettier-ignore
  for (const [title, spec, outageS, highS] of [
    ['is an outage after a failed request, however short', { getRttMs: afterLoss(hold(4, 4.2)) }, 1.2, 1.2],
    ['is a slow answer after a failed request if the answers stay slow', { getRttMs: afterLoss(slowFrom(4, 1000, 1)) }, 1, 2],
    ['is latency under a delay fault if the answers stay slow', { ...DELAY, getRttMs: slowFrom(4, 1000, 1) }, 0, 0],
    ['is a slow answer under a delay fault otherwise', { ...DELAY, getRttMs: hold(5, 6) }, 0, 1],
    ['is a slow answer below 2.5 intervals', { rate: 2, getRttMs: hold(4, 5.6) }, 0, 1.6],
    ['is a slow answer below 100 ms', { rate: 100, getRttMs: hold(4, 4.09) }, 0, 0.09],
    ['is an outage from 100 ms at a high rate', { rate: 100, getRttMs: hold(4, 4.13) }, 0.13, 0.13],
    ['is an outage from 1.5 s at a low rate', { rate: 1, phaseS: 0, getRttMs: hold(4, 5.8) }, 1.8, 1.8],
    ['is an outage if it is long, and the answers are then fast again', { getRttMs: hold(4, 5) }, 1, 1],
    ['is a slow answer if it is long, but the answers stay slow', { ...FAULT, getRttMs: slowFrom(4, 1000, 1) }, 0, 1],
    ['is an outage if it outlasts a fault', { steps: { fault: [4, 4.9] }, getRttMs: slowFrom(4, 1000, 1) }, 1, 1],
    ['needs only a quarter more on a steady path', { getRttMs: hold(4, 5, 2000), steps: { fault: [4, 5] } }, 1, 1],
  ]) {
    it(title, () => {
      const { value, high } = measureOutage(spec);
      const errorS = 1.05 / (spec.rate ?? PROBE.rate);
      assert.ok(outageS === 0 ? value === 0 : Math.abs(value - outageS) <= errorS, `${value} s`);
      assert.ok(high >= highS - errorS && high <= highS + 2 * errorS, `up to ${high} s`);
    });
  }

  it('does not shorten the convergence time before it', () => {
    const getRttMs = (sentS) => (sentS >= 2 && sentS < 6 ? null : hold(8, 8.09)(sentS));
    const { context } = makeProbeRun({ ...PROBE, rate: 100, steps: { fault: [2, 14] }, getRttMs });
    const start = edge('fault', 'start');
    const m = makeMeasure('convergence', 'ping', { text: 'fault.start', from: start, to: start });
    assert.equal(evaluateCheck(onMeasures('m > 3s', { m }), context).outcome, 'pass');
  });

  it('is a slow answer if a busy host has delayed the probe', () => {
    const gap = { t: 4.6 * S, type: 'gap', source: 'ping', since: 4.4 * S };
    assert.equal(measureOutage({ getRttMs: hold(4, 5), more: [gap] }).value, 0);
  });

  it('of a session on a slow path has a range that is wider by the latency at each end', () => {
    const [single, session] = [false, true].map((isSession) =>
      measureOutage({ isSession, getRttMs: (sentS) => (sentS >= 4 && sentS < 7.4 ? 3400 : 400) }),
    );
    assert.ok(Math.abs(session.high - single.high - 0.8) < 0.11, JSON.stringify([single, session]));
  });
});

describe('a slow path', () => {
  const judge = (spec, comparisons) => {
    const { context } = makeProbeRun({ ...PROBE, ...spec });
    const m = makeMeasure('percent', 'ping.answered', during('fault'));
    const checks = [always('ping.answered'), ...comparisons.map((text) => onMeasures(`m ${text}`, { m }))];
    return checks.map((check) => evaluateCheck(check, context).outcome);
  };

  it('is always available if a delay fault explains its latency', () => {
    assert.deepEqual(judge({ ...DELAY, getRttMs: slowFrom(4, 1000, 1) }, ['> 99.9%']), ['pass', 'pass']);
  });

  it('has a range of availabilities if a slow answer may be an outage', () => {
    const outcomes = judge({ ...DELAY, getRttMs: hold(5, 6) }, ['== 100%', '> 90%', '> 70%']);
    assert.deepEqual(outcomes, ['pass', 'pass', 'inconclusive', 'pass']);
  });
});

describe('a request that waited out an outage', () => {
  /** A session logs the latency of its pending request for each request that is due in the meantime. */
  const holdSession = (fromS, toS) => (sentS) => (sentS >= fromS && sentS < toS ? 1000 * (toS - fromS) : 1);
  // In each of these runs, the service is down for the whole fault.
  const OUTAGES = {
    'a freeze': { getRttMs: hold(4, 8) },
    'a freeze at a high rate': { getRttMs: hold(4, 8), rate: 500 },
    'a frozen session': { getRttMs: holdSession(4.09, 8), isSession: true },
    'a loss and then a wait': { getRttMs: (sentS) => (sentS >= 4 && sentS < 6 ? null : hold(6, 8)(sentS)) },
    'slow errors': {
      getRttMs: (sentS) => (sentS >= 4 && sentS < 8 ? 4500 : 1),
      getFailure: (sentS) => (sentS >= 4 && sentS < 8 ? 'error' : undefined),
    },
  };
  for (const [title, spec] of Object.entries(OUTAGES)) {
    it(`is as long for a percentage, a check and a convergence: ${title}`, () => {
      const { context } = makeProbeRun({ ...PROBE, ...FAULT, endS: 16, ...spec });
      const judge = (check) => evaluateCheck(check, context).outcome;
      for (const [window, downPercent] of [[during('fault'), 100], [during('run'), 25]]) {
        for (const [text, percent] of [['not ping.answered', downPercent], ['ping.ok', 100 - downPercent]]) {
          const m = makeMeasure('percent', text, window);
          const { value, bounds: [low, high] } = evaluateMeasure(m, context);
          assert.ok(Math.abs(value - percent) < 1 && low <= percent && percent <= high, `${text}: ${[value, low, high]}`);
          assert.equal(judge(onMeasures('m > 90%', { m })), percent > 90 ? 'pass' : 'fail', text);
        }
      } // prettier-ignore
      const inside = { text: '', from: edge('fault', 'start', 1), to: edge('fault', 'end', -1) };
      const checks = ['ping.answered', 'not ping.answered'].flatMap((text) => [
        always(text, {}, inside),
        never(text, inside),
      ]);
      assert.deepEqual(checks.map(judge), ['fail', 'pass', 'pass', 'fail']);
      const lossesS = [[4, 8], [8, 16]].map(([fromS, toS]) => {
        const event = { fromNs: fromS * S, toNs: toS * S, causes: [] };
        return Math.round(totalNs(computeFlowConvergence('ping', event, context).losses) / S);
      }); // prettier-ignore
      assert.deepEqual(lossesS, [4, 0]);
    });
  }

  it('does not widen the margin before the next fault', () => {
    const { context } = makeProbeRun({ ...PROBE, steps: { fault: [10, 11] }, getRttMs: hold(6, 8) });
    const window = { ...during('run'), graceNs: 0 };
    assert.equal(evaluateCheck(always('ping.answered', { total: 1 }, window), context).outcome, 'fail');
  });

  it('counts as answered for a latency', () => {
    const { context } = makeProbeRun({ ...PROBE, ...FAULT, getRttMs: hold(4, 8) });
    assert.equal(evaluateMeasure(makeMeasure('max', 'ping.rtt', during('fault')), context).answered, 1);
  });

  it('is not explained with an earlier failure', () => {
    const more = [{ t: S, since: S, type: 'request-failed', probe: 'ping', problem: 'refused' }];
    const { context } = makeProbeRun({ ...PROBE, ...FAULT, getRttMs: hold(5, 7), more });
    const { outcome, notes } = evaluateCheck(always('ping.answered', { total: 1 }, during('fault')), context);
    assert.deepEqual([outcome, notes], ['fail', []]);
  });

  it('counts in every total of a matrix', () => {
    const [there, back] = ['mesh.reaches["a","b"]', 'mesh.reaches["b","a"]'];
    const lostFrom4To6 = (good, bad) => [[-1, good], [4, bad], [6, good]]; // prettier-ignore
    const stall = (pair, lengthS) => ({ t: 9 * S, type: 'probe-wait', probe: 'mesh', since: 6 * S + 1, lengthNs: lengthS * S, usualNs: 0, pairs: [pair] }); // prettier-ignore
    const { run, events } = makeRun({
      ...FAULT,
      endS: 15,
      resolutionMs: 100,
      plan: { probes: [{ id: 'mesh', kind: 'matrix', params: { timeout: S }, ok: { windowNs: 0 } }] },
      signals: {
        ...Object.fromEntries(['mesh.ok', there, back].map((name) => [name, lostFrom4To6(true, false)])),
        'mesh.unreachable': lostFrom4To6(0, 2),
        'mesh.cut': lostFrom4To6('none', 'a > b; b > a'),
      },
      more: [stall(there, 0.9), stall(back, 0.2)],
    });
    const context = createCheckContext(run, events);
    for (const [condition, timeS] of [
      ['not mesh.ok', 2.9],
      ['mesh.unreachable > 0', 2.9],
      ['mesh.unreachable == 2', 2.2],
      ['mesh.cut == "a > b"', 0.7],
    ]) {
      const { value } = evaluateMeasure(makeMeasure('time', condition), context);
      assert.ok(Math.abs(value - timeS) < 0.101, `${condition}: ${value} s`);
    }
  });
});
