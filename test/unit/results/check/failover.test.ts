/** Has the examples in the comments of the failover rules. */
import assert from 'node:assert/strict';
import { evaluateCheck } from '../../../../src/results/check/evaluate-check.ts';
import { createCheckContext } from '../../../../src/results/check/evaluate-run.ts';
import { listMissingFailovers } from '../../../../src/results/check/evaluators/failover.ts';
import { back, edge, eventually, makeRun, S } from './make-run.ts';

const START_S = 10;

/** Returns the times in seconds at which a timeline such as `##  ##` turns on and off. */
function listChanges(timeline: string) {
  return [...timeline.matchAll(/#+/gu)].flatMap(({ 0: text, index }) => [
    START_S + index,
    START_S + index + text.length,
  ]);
}

function evaluateForms(fault: string, outage: string) {
  const faultTimes = listChanges(fault);
  const more = faultTimes.slice(1, -1).map((atS, i) => {
    const t = atS * S;
    return { t, type: 'edge', step: 'cut', edge: i % 2 === 0 ? 'off' : 'on', scheduled: t, from: t, to: t };
  });
  const x = [[-1, 1], ...listChanges(outage).map((atS, i) => [atS, i % 2])];
  const { run, events } = makeRun({ signals: { x }, steps: { cut: [START_S, faultTimes.at(-1)] }, more });
  const evaluate = (check) => evaluateCheck(check, createCheckContext(run, events)).outcome;
  const start = edge('cut', 'start');
  return { back: evaluate(back('x == 1', start, 30, 2)), eventually: evaluate(eventually('x == 1', start, 30)) };
}

describe('a failover', () => {
  for (const [fault, outage, expected] of [
    ['##########', '##', { back: 'pass', eventually: 'pass' }],
    ['##########', '##########', { back: 'inconclusive', eventually: 'inconclusive' }],
    ['##########', '##   ####', { back: 'inconclusive', eventually: 'pass' }],
    ['####    ####    ####', '####', { back: 'pass', eventually: 'inconclusive' }],
    ['####    ####    ####', '##              ####', { back: 'inconclusive', eventually: 'pass' }],
    ['####    ####', '####', { back: 'pass', eventually: 'inconclusive' }],
    ['####    ##', '####', { back: 'inconclusive', eventually: 'inconclusive' }],
  ]) {
    it(`gives ${expected.back} for back and ${expected.eventually} for eventually with the fault '${fault}' and the outage '${outage}'`, () => {
      assert.deepEqual(evaluateForms(fault, outage), expected);
    });
  }

  it('must survive the faults that are active when the check starts, or else the first fault', () => {
    const x = [
      [-1, 1],
      [10, 0],
      [40, 1],
    ];
    const { run, events } = makeRun({ signals: { x }, steps: { a: [10, 20], b: [12, 30] } });
    const listSteps = (of, fromS) => {
      const recovery = { fromNs: fromS * S, recoveredNs: 40 * S, minStableNs: 0 };
      return listMissingFailovers(back('x == 1', of, 50), recovery, createCheckContext(run, events)).map(
        ({ step }) => step,
      );
    };
    assert.deepEqual(listSteps(edge('run', 'start'), 0), ['a']);
    assert.deepEqual(listSteps(edge('a', 'start'), 10), ['a']);
    assert.deepEqual(listSteps(edge('a', 'start', 5), 15), ['b', 'a']);
    assert.deepEqual(listSteps(edge('a', 'end'), 20), ['b']);
  });
});
