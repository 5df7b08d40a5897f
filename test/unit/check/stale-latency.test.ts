import assert from 'node:assert/strict';
import { evaluateCheck } from '../../../src/check/evaluate-check.ts';
import { createCheckContext } from '../../../src/check/evaluate-run.ts';
import { evaluateMeasure } from '../../../src/check/measures.ts';
import type { CheckResult } from '../../../src/check/result.ts';
import type { PlannedCheck } from '../../../src/plan/plan.ts';
import type { RunEvent } from '../../../src/events/events.ts';
import { always, back, during, edge, eventually, makeMeasure, makeRun, never, S, that } from './make-run.ts';

/** A ping loses every packet from 1.01 s to `outageEndS`, in a step from 1 s to 3 s. Its `rtt` keeps a value until 2.41 s. */
function createContext(outageEndS = 3.01) {
  const { run, events } = makeRun({
signals: {
'ping.answered': [[-1, true], [1.01, false], [outageEndS, true]],
'ping.rtt': [[-1, 123], [1.41, 132], [2.41, null], [3.41, 122]],
'spare': [[-1, false], [1.5, true], [1.6, false]],
},
types: { spare: 'boolean', 'ping.answered': 'boolean', 'ping.rtt': 'duration' },
steps: { cut: [1, 3] },
resolutionMs: 10,
more: [{ t: S, type: 'probe', probe: 'ping', since: 0 } as RunEvent],
}); // prettier-ignore
  const withCoarseRtt = events.map((event) =>
    event.type === 'signal-declared' && event.signal === 'ping.rtt' ? { ...event, resolutionNs: S } : event,
  );
  return createCheckContext(run, withCoarseRtt);
}

function evaluate(check: PlannedCheck, outageEndS?: number): CheckResult {
  return evaluateCheck(check, createContext(outageEndS));
}

describe('a percentage of a latency', () => {
  const measure = (text: string, outageEndS?: number) =>
    evaluateMeasure(makeMeasure('percent', text, during('cut')), createContext(outageEndS), 'real');

  it('is unknown if no packet was answered', () => {
    assert.equal(measure('ping.rtt < 1ms').value, null);
  });

  it('has a value if another signal decides the condition', () => {
    assert.equal(measure('not ping.answered or ping.rtt > 1ms').value, 100);
  });

  it('has the resolution of the latency signal if some packets were answered', () => {
    const { value, resolution } = measure('ping.rtt < 1ms', 1.3);
    assert.deepEqual([value, Math.round(resolution)], [100, 71]);
  });
});

describe('a latency check', () => {
  const start = edge('cut', 'start');
  const checks = [
    always('ping.rtt < 1ms', {}, during('cut')),
    always('ping.rtt < 1ms', { total: 5 }, during('cut')),
    never('ping.rtt > 1ms', during('cut')),
    back('ping.rtt < 1ms', start, 1),
    eventually('ping.rtt < 1ms', start, 1),
    that('ping.rtt < 1ms', edge('cut', 'start', 1.2)),
  ];
  for (const [i, check] of checks.entries()) {
    it(`is inconclusive if no packet was answered (${String(i)}: ${check.form})`, () => {
      const { outcome, notes } = evaluate(check);
      assert.equal(outcome, 'inconclusive');
      assert.match(notes[0], /^ping\.rtt could not be measured: no packet or request sent in /);
    });

    it(`passes if some packets were answered (${String(i)}: ${check.form})`, () => {
      assert.equal(evaluate(check, 1.3).outcome, 'pass');
    });
  }

  it('is inconclusive if another signal decides only part of the window', () => {
    const partlyDecidedChecks = [
      always('spare or ping.rtt < 1ms', {}, during('cut')),
      that('not spare and ping.rtt < 1ms', edge('cut', 'start', 1.2)),
    ];
    assert.deepEqual(
      partlyDecidedChecks.map((check) => evaluate(check).outcome),
      ['inconclusive', 'inconclusive'],
    );
  });

  it('passes if another signal decides the condition', () => {
    const check = always('not ping.answered or ping.rtt < 1ms', {}, during('cut'));
    assert.equal(evaluate(check).outcome, 'pass');
  });
});
