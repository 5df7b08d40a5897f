import assert from 'node:assert/strict';
import { evaluateRun } from '../../../../src/results/check/evaluate-run.ts';
import { evaluateCheck } from '../../../../src/results/check/evaluate-check.ts';
import { makeProbeRun } from './probe-run.ts';
import { back, edge, makeRun, S, type RunSpec } from './make-run.ts';

describe('a recovery check on a probe', () => {
  /** Evaluates a check that the ping recovers within 1.5 s after step "cut" starts at 2 s. */
  function evaluateFailover(
    timeoutS: number,
    recoveredS: number,
    steps: RunSpec['steps'] = { cut: [2, 4] },
    downAgainS?: number,
  ) {
    const { run, events } = makeRun({
      signals: {
        'ping.answered': [
          [-1, true],
          [2, false],
          [recoveredS, true],
          ...(downAgainS === undefined ? [] : [[downAgainS, false] as const]),
        ],
      },
      types: { 'ping.answered': 'boolean' },
      steps,
      checks: [back('ping.answered', edge('cut', 'start'), 1.5, 0.5)],
      plan: {
        probes: [{ id: 'ping', kind: 'icmp', params: { timeout: timeoutS * S }, ok: { lossBelow: 0, windowNs: 0 } }],
      },
    });
    return evaluateRun(run, events, []).checks.find(({ name }) => name === 'it')!;
  }

  it('is inconclusive if every answer may have arrived after the fault ended', () => {
    const { outcome, notes } = evaluateFailover(1, 3.1);
    assert.equal(outcome, 'inconclusive');
    assert.match(notes[0]!, /^the answers may have arrived only after the fault ended, .* up to 1 s /);
  });

  for (const [recoveredS, downAgainS, expected] of [
    [3, 9.9, 'inconclusive'],
    [3, 8.9, 'fail'],
    [6, 9.9, 'fail'],
  ] as const) {
    it(`is '${expected}' if it recovers at ${recoveredS} s and is down ${downAgainS} s into the run, before the next fault`, () => {
      const steps = { cut: [2, 3], next: [10, 11] } as const;
      assert.equal(evaluateFailover(1, recoveredS, steps, downAgainS).outcome, expected);
    });
  }

  it('is inconclusive if the timeout is longer than the fault', () => {
    assert.equal(evaluateFailover(5, 2.1).outcome, 'inconclusive');
  });

  it('passes if an answer must have arrived during the fault', () => {
    assert.equal(evaluateFailover(0.5, 3.1).outcome, 'pass');
    assert.equal(evaluateFailover(1, 2.9).outcome, 'pass');
  });

  it('passes if the observation ends because another fault starts', () => {
    assert.equal(evaluateFailover(1, 3.1, { cut: [2, 9], next: [4, 5] }).outcome, 'pass');
  });
});

describe('a failover shortly before the end of its fault', () => {
  const evaluate = (getRttMs) => {
    const { context } = makeProbeRun({ getRttMs, steps: { cut: [2, 4] }, timeoutS: 1 });
    return evaluateCheck(back('ping.answered', edge('cut', 'start'), 5), context).outcome;
  };

  it('passes if an answer arrived during the fault', () => {
    assert.equal(
      evaluate((sentS) => (sentS >= 2 && sentS < 3.7 ? null : 1)),
      'pass',
    );
  });

  it('is inconclusive if the answers waited for the end of the fault', () => {
    assert.equal(
      evaluate((sentS) => (sentS < 2 || sentS > 4 ? 1 : sentS < 3.2 ? null : (4.01 - sentS) * 1000)),
      'inconclusive',
    );
  });
});
