import assert from 'node:assert/strict';
import { evaluateRun } from '../../../../src/results/check/evaluate-run.ts';
import { findManualChanges, withManualChanges } from '../../../../src/results/check/validity/manual-changes.ts';
import { findPauseTimeNs } from '../../../../src/experiment/plan/time/pause-time.ts';
import type { PlannedCheck, PlannedStep, WindowBoundary } from '../../../../src/experiment/plan/plan.ts';
import { always, healthyHostEvents, makeRun, position, S, type RunSpec } from './make-run.ts';
import type { HostEvent } from '../../../../src/model/events/host-events.ts';

const paused: HostEvent = { wall: 1500, type: 'paused' };
const manualChange: HostEvent = { wall: 1600, type: 'touched', node: 'r1' };
const cut: PlannedStep = {
  id: 'cut',
  position,
  startNs: 20 * S,
  endNs: 60 * S,
  active: [],
  faults: [],
  describe: '',
};
/** Returns the boundary at this offset from the start of a step, or from `ready`. */
const startOf = (of: string, seconds = 0): WindowBoundary => ({
  of,
  edge: 'start',
  offsetNs: seconds * S,
});

describe('a run with a manual change', () => {
  function getOutcomeAndReason(spec: RunSpec): readonly [string, string] {
    const { run, events } = makeRun({ checks: [always('x <= 1')], ...spec });
    const result = evaluateRun(run, events, [...healthyHostEvents, manualChange]);
    return [result.outcome, result.reason];
  }

  it('is inconclusive although its checks passed', () => {
    assert.deepEqual(getOutcomeAndReason({ signals: { x: [[-1, 1]] } }), [
      'inconclusive',
      'the lab was changed manually: a shell or command ran in r1. Run again without a shell, a command or a pause',
    ]);
  });

  it('has no passed check', () => {
    const { run, events } = makeRun({ checks: [always('x <= 1')], signals: { x: [[-1, 1]] } });
    const { checks } = evaluateRun(run, events, [...healthyHostEvents, manualChange]);
    assert.deepEqual(
      checks.map((check) => check.outcome),
      ['inconclusive'],
    );
  });

  it('keeps a failure', () => {
    assert.equal(getOutcomeAndReason({ signals: { x: [[-1, 2]] } })[0], 'fail');
  });
});

describe('a paused run', () => {
  const base = always('x <= 1');
  const eventually = (of: WindowBoundary, seconds: number): PlannedCheck => ({
    ...base,
    form: 'eventually',
    of,
    withinNs: seconds * S,
    holdNs: 0,
  });
  const never = (from: WindowBoundary, to: WindowBoundary): PlannedCheck => ({
    ...base,
    form: 'never',
    during: { text: '', from, to },
  });
  const cases: readonly [title: string, pauseAt: string, check: PlannedCheck, note: RegExp][] = [
    ['before the first step', 'cut', base, /ran longer/],
    ['at a time before the first step', '5s', eventually(startOf('cut'), 5), /ran longer/],
    ['after a fixed deadline', 'cut', eventually(startOf('ready'), 10), /ran longer/],
    ['inside a step', 'cut+1s', base, /after the first step/],
    ['before a fixed deadline', 'cut', eventually(startOf('ready'), 30), /changed this check's window/],
    [
      'that moves the fault out of a fixed window',
      'cut',
      never(startOf('ready'), startOf('ready', 70)),
      /changed this check's window/,
    ],
    [
      'inside a window that counts back from a step',
      'cut',
      never(startOf('cut', -5), startOf('cut')),
      /changed this check's window/,
    ],
    ['at an unknown time', 'other', base, /unknown/],
  ];
  // The expected outcomes are those of all checks together, of the `always` check and of the `eventually` check.
  for (const [pauseAt, x, expected] of [
    ['cut', 1, ['inconclusive', 'inconclusive', 'inconclusive']],
    ['cut', 2, ['fail', 'fail', 'inconclusive']],
    ['cut+1s', 1, ['inconclusive', 'inconclusive', 'inconclusive']],
    ['cut+1s', 2, ['fail', 'fail', 'fail']],
  ] as const) {
    it(`evaluates each check after a pause at ${pauseAt}, with x = ${x}`, () => {
      const checks = [base, { ...eventually(startOf('ready'), 30), name: 'fixed deadline' }];
      const { run, events } = makeRun({
        signals: { x: [[-1, x]] },
        checks,
        plan: { steps: [cut] },
      });
      const result = evaluateRun({ ...run, pauseAt }, events, [...healthyHostEvents, paused]);
      assert.deepEqual(
        [result.verdict, ...result.checks].map(({ outcome }) => outcome),
        expected,
      );
    });
  }

  it('drops the value of a measure whose fixed window no longer covers the fault, and does not pass', () => {
    const timeMeasure = (name, window) => ({ ...base, name, form: 'time', window });
    const measures = [
      timeMeasure('fixed', { text: '', from: startOf('ready'), to: startOf('ready', 30) }),
      timeMeasure('before the pause', { text: '', from: startOf('ready'), to: startOf('ready', 10) }),
    ];
    const { run, events } = makeRun({
      signals: { x: [[-1, 1]] },
      checks: [base],
      plan: { steps: [cut], measures },
    });
    const result = evaluateRun({ ...run, pauseAt: 'cut' }, events, [...healthyHostEvents, paused]);
    assert.deepEqual(
      result.measures.map(({ status }) => status),
      ['unknown', 'exact'],
    );
    assert.equal(result.outcome, 'inconclusive');
  });

  for (const [title, pauseAt, check, note] of cases) {
    it(`cannot pass with a pause ${title}`, () => {
      const { run } = makeRun({ signals: {}, checks: [check], plan: { steps: [cut] } });
      const changes = findManualChanges({ ...run, pauseAt }, [...healthyHostEvents, paused]);
      const [result] = withManualChanges([{ name: check.name, outcome: 'pass' }], changes);
      assert.equal(result.outcome, 'inconclusive');
      assert.match(result.notes.join(), note);
    });
  }
});

describe('the time of --pause-at', () => {
  it('is a step, a step with an offset, or a time', () => {
    const times = ['cut', 'cut+1.5s', 'cut + 200ms', '2m'].map((text) => findPauseTimeNs([cut], text));
    assert.deepEqual(times, [20 * S, 21.5 * S, 20.2 * S, 120 * S]);
  });

  it('accepts the start and the end of a step', () => {
    const times = ['cut.start', 'cut.end', 'cut.end + 1s'].map((text) => findPauseTimeNs([cut], text));
    assert.deepEqual(times, [20 * S, 60 * S, 61 * S]);
  });

  it('accepts the time formats of scenarios and reports', () => {
    const times = ['4m50s', '1.272 s', 'cut+1m1s'].map((text) => findPauseTimeNs([cut], text));
    assert.deepEqual(times, [290 * S, 1.272 * S, 81 * S]);
  });

  it('is undefined for any other text', () => {
    for (const text of ['', 'cat', 'cat+1s', 'cut+', 'cut+1', '-1s', '1constructor']) {
      assert.equal(findPauseTimeNs([cut], text), undefined, text);
    }
  });
});
