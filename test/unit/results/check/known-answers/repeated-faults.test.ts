/** Grades the verdicts on a series of cuts, whose outages are known by construction. */
import assert from 'node:assert/strict';
import { evaluateCheck } from '../../../../../src/results/check/evaluate-check.ts';
import { createCheckContext } from '../../../../../src/results/check/evaluate-run.ts';
import { after, always, back, during, edge, makeMeasure, makeRun, onMeasures, S } from '../make-run.ts';
import { makeProbeRun } from '../probe-run.ts';
import { createDice, range, seeds } from '../reference/world.ts';

const COUNT = 6;

/** Returns a flap that starts at 3 s. */
function createFlap(onS: number, offS: number) {
  const cuts = range(0, COUNT).map((i) => [3 + i * (onS + offS), 3 + i * (onS + offS) + onS]);
  const edges = cuts.flat();
  const more = edges.slice(1, -1).map((atS, i) => {
    const t = Math.round(atS * S);
    return { t, type: 'edge', step: 'flap', edge: i % 2 === 0 ? 'off' : 'on', scheduled: t, from: t, to: t };
  });
  const isCut = (fromS, toS = fromS) => cuts.some(([on, off]) => toS >= on && fromS < off);
  return { isCut, spec: { steps: { flap: [3, edges.at(-1)] }, more, endS: Math.ceil(edges.at(-1)) + 6 } };
}

describe('the verdicts on repeated faults', () => {
  it('are right at every rate, and definite if the probe is much faster than the faults', () => {
    for (const seed of seeds) {
      const { roll, pick } = createDice(seed, 'flap');
      const [onS, offS, rate] = [pick([0.25, 0.5, 0.75, 3]), pick([0.25, 0.5, 0.75, 2]), pick([1, 1, 2, 50])];
      const { isCut, spec } = createFlap(onS, offS);
      const getRttMs = (sentS) => (isCut(sentS) ? null : 0.2);
      const { context } = makeProbeRun({ ...spec, rate, phaseS: roll(1000) / 1000, getRttMs });
      const label = `seed ${seed}: ${JSON.stringify({ onS, offS, rate })}`;
      for (const [key, value] of Object.entries({ total: COUNT * onS, longest: onS, episodes: COUNT })) {
        for (const [factor, expected] of [[5 / 6, 'fail'], [1.5, 'pass']]) {
          const { outcome } = evaluateCheck(always('ping.answered', { [key]: value * factor }), context);
          assert.ok(outcome === expected || (outcome === 'inconclusive' && rate < 50), `${label}: ${key}, ${outcome}`);
        } // prettier-ignore
      }
      assert.notEqual(evaluateCheck(back('ping.answered', edge('flap', 'start'), 2), context).outcome, 'pass', label);
    }
  });

  it('pass a failover measure only with a backup path, whether the flap ends while it is on or off', () => {
    const { isCut, spec } = createFlap(3, 2);
    const [startS, lastOffS] = spec.steps.flap;
    for (const steps of [
      spec.steps,
      { flap: [startS, lastOffS + 1] },
      { flap: [startS, lastOffS + 1], other: [lastOffS - 4, lastOffS + 2] },
    ]) {
      const t = lastOffS * S;
      const lastOff = steps === spec.steps ? [] : [{ ...spec.more[0], t, scheduled: t, from: t, to: t }];
      for (const hasBackup of [false, true]) {
        const getRttMs = (sentS) => (isCut(sentS) && !(hasBackup && isCut(sentS - 1)) ? null : 0.2);
        const { context } = makeProbeRun({ ...spec, steps, more: [...spec.more, ...lastOff], rate: 50, getRttMs });
        for (const [form, limit] of Object.entries({ time: '20s', longest: '4s', count: '9' })) {
          const m = makeMeasure(form, 'not ping.answered', after(edge('flap', 'start')));
          const { outcome } = evaluateCheck(onMeasures(`m < ${limit}`, { m }), context);
          assert.equal(outcome, hasBackup ? 'pass' : 'inconclusive', `${form}: ${JSON.stringify(steps)}`);
        }
      }
    }
  });

  it('blame a fault for the requests in flight, but not for an outage before them', () => {
    const { isCut, spec } = createFlap(1, 1);
    const check = always('ping.answered', {}, { ...during('run'), graceNs: 0 });
    for (const delayName of ['rtt', 'latency']) {
      for (const [rttMs, timeoutS] of [[1, 0.2], [150, 0.2], [1, 1], [150, 5]]) {
        const evaluate = (isDown) => {
          const getRttMs = (sentS) => (isCut(sentS, sentS + rttMs / 1000) || isDown(sentS) ? null : rttMs);
          return evaluateCheck(check, makeProbeRun({ ...spec, rate: 50, timeoutS, delayName, getRttMs }).context);
        };
        assert.equal(evaluate(() => false).outcome, 'pass');
        const { outcome, notes } = evaluate((sentS) => sentS > 6.2 && sentS < 6.5);
        // A request, unlike a packet, may have been retransmitting until the next fault.
        const mayBeInFlight = delayName === 'latency' && timeoutS >= 1;
        assert.equal(outcome, mayBeInFlight ? 'inconclusive' : 'fail');
        if (mayBeInFlight) assert.match(notes[0], /Lower the probe's 'timeout'/u);
      } // prettier-ignore
    }
  });

  it('allow for every step of a counter between two polls', () => {
    const { run, events } = makeRun({ signals: { errors: [[-1, 0], [5, 1], [9, 6]] }, types: { errors: 'count' }, resolutionMs: 1000 }); // prettier-ignore
    const evaluate = (limit) =>
      evaluateCheck(onMeasures(`m <= ${limit}`, { m: makeMeasure('count', 'errors') }), createCheckContext(run, events))
        .outcome;
    assert.deepEqual([1, 3, 6].map(evaluate), ['fail', 'inconclusive', 'pass']);
  });
});
