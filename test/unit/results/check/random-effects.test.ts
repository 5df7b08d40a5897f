import assert from 'node:assert/strict';
import { evaluateRandomEffects } from '../../../../src/orchestration/batch/decision/effect-check.ts';
import { evaluateRun } from '../../../../src/results/check/evaluate-run.ts';
import { healthyHostEvents, makeRun, position, S } from './make-run.ts';

const STEPS = { 'lossy[1]': [10, 20], 'lossy[2]': [30, 40] };

/** @param hits the dropped packets on two links in each of two repetitions. Each of the four has 100 packets. */
function evaluate({ hits = [0, 0, 0, 0], dose = {}, impairment = {}, profile, step = {}, file = {} }) {
  const target = { directions: [], endpoints: [] };
  const faults = [{ kind: 'impair', params: { match: {}, impairment, profile }, target }];
  const steps = Object.entries(STEPS).map(([id, [startS, endS]]) => {
    const [startNs, endNs] = [startS * S, endS * S];
    return { id, position, startNs, endNs, active: [{ fromNs: startNs, toNs: endNs }], faults, describe: '', ...step };
  });
  const more = hits.map((hit, i) => ({
    ...{ t: 40 * S, type: 'dose', step: `lossy[${1 + (i >> 1)}]`, fault: 0, link: ['dci', 'core'][i % 2] },
    ...{ direction: 'a>b', quantity: 'impair', asked: 0.01, measured: hit / 100, seen: 100, hit, ...dose },
  }));
  const { run, events } = makeRun({ steps: STEPS, plan: { steps }, more });
  return evaluateRun({ ...run, ...file }, events, healthyHostEvents);
}

const getOutcome = (spec) => evaluate(spec).outcome;
const corrupt = (corruptRatio) => ({ impairment: { corruptRatio }, dose: { quantity: 'impair', asked: null } });

describe('a random fault in a single run', () => {
  it('needs one hit, on any link and in any repetition', () => {
    const outcomes = [-1, 0, 3].map((index) => getOutcome({ hits: [0, 1, 2, 3].map((i) => Number(i === index)) }));
    assert.deepEqual(outcomes, ['inconclusive', 'pass', 'pass']);
    assert.match(evaluate({}).reason, /burst loss of step 'lossy' hit no packet\. .*more seeds.*may-be-idle/);
  });

  it('passes with a note if the step may be idle', () => {
    const { outcome, reason } = evaluate({ step: { mayBeIdle: true } });
    assert.equal(outcome, 'pass');
    assert.match(reason, /a random fault hit no packet in 'lossy' \(loss\)/);
  });

  it('passes with a note if each packet met the risk separately', () => {
    for (const quantity of ['loss', 'duplicate'])
      assert.match(evaluate({ dose: { quantity } }).reason, /; a random fault hit no packet in 'lossy'/);
  });

  it('may miss with the rare bursts of a profile, but not with frequent ones', () => {
    const outcomes = [0.005, 0.3].map((asked) => getOutcome({ dose: { asked }, profile: 'any' }));
    assert.deepEqual(outcomes, ['pass', 'inconclusive']);
  });

  it('has a note if an effect that is not counted may have missed', () => {
    // 400 packets escape 0.1 % with a probability of 0.67, and 2 % with 0.0003.
    assert.match(evaluate(corrupt(0.001)).reason, /; a random fault may have hit no packet in 'lossy' \(corruption\)/);
    assert.doesNotMatch(evaluate(corrupt(0.02)).reason, /no packet/);
  });

  it('passes with a note if the packets may have been too far apart to be reordered', () => {
    const { outcome, reason } = evaluate({ ...corrupt(0), impairment: { delayNs: 1e6, reorderRatio: 0.5 } });
    assert.equal(outcome, 'pass');
    assert.match(reason, /may have hit no packet in 'lossy' \(reordering\)/);
  });
});

describe('a random fault in a batch', () => {
  const runSeed = (spec, ...variant) => {
    const { outcome, randomEffects } = evaluate({ ...spec, file: { hasOtherSeeds: true } });
    assert.equal(outcome, 'pass');
    return { variant, randomEffects };
  };
  const [miss, hit] = [{}, { hits: [1, 0, 0, 0] }];
  const decide = (...runs) => evaluateRandomEffects(runs)?.outcome;

  it('needs one seed with an effect, and has no check if all seeds had one', () => {
    assert.equal(decide(runSeed(miss), runSeed(miss)), 'inconclusive');
    assert.equal(decide(runSeed(miss), runSeed(hit)), 'pass');
    assert.equal(decide(runSeed(hit), runSeed(hit)), undefined);
  });

  it('does not count a seed with other parameters, or one without a measurement', () => {
    assert.equal(decide(runSeed(miss, 'loss=1%'), runSeed(hit, 'loss=9%')), 'inconclusive');
    assert.equal(decide(runSeed(miss), { variant: [] }), 'inconclusive');
  });
});
