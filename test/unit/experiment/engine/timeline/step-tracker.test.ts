import assert from 'node:assert/strict';
import type { PlannedStep } from '../../../../../src/experiment/plan/plan.ts';
import type { EventLog } from '../../../../../src/experiment/engine/event-log.ts';
import { StepTracker } from '../../../../../src/experiment/engine/timeline/step-tracker.ts';
import { SignalBoard } from '../../../../../src/experiment/engine/signal-board.ts';
import { convertOlderTargets } from '../../../../../src/experiment/plan/target/older-targets.ts';
import { parseExpression } from '../../../../../src/input/scenario/expression/parse.ts';

const S = 1e9;
const position = { file: 's.yml', line: 1, column: 1 };
const plan = { seed: 1, topology: { nodes: [], links: [] }, groups: {} };
const nullLog = { add: () => undefined } as unknown as EventLog;

function createBoard(): SignalBoard {
  const spec = { about: '', valueType: 'count', unit: '', resolutionNs: 1 } as const;
  return new SignalBoard(nullLog, [
    { ...spec, path: 'x.n' },
    { ...spec, path: 'x.name' },
  ]);
}

function step(id: string, startS: number, endS: number, overrides: Partial<PlannedStep> = {}): PlannedStep {
  const active = [{ fromNs: startS * S, toNs: endS * S }];
  return {
    id,
    position,
    startNs: startS * S,
    endNs: endS * S,
    active,
    faults: [],
    describe: '',
    ...overrides,
  };
}

const toTarget = (link) => ({ directions: [{ link, direction: 'a>b' }], endpoints: [] });
const live = { key: 'end', signal: 'x.name', choices: { r1: toTarget('l1'), r2: toTarget('l2') } };
/** The step `a` from the stored plan of an older run. `x.name` selects its target. */
const STEPS_BY_ROLE = convertOlderTargets({
  ...plan,
  steps: [
    step('a', 5, 9, { faults: [{ kind: 'black-hole', params: {}, target: { directions: [], endpoints: [] }, live }] }),
  ],
}).steps;

const toConditions = (text: string) => [{ text, expression: parseExpression(text) }];

/** Returns the step `a`, from 1 s to 9 s. Its guard trips when `x.n > 1` has been true for 2 s. */
function guardedStep(then: 'heal' | 'stop'): PlannedStep {
  const guard = { name: 'g', conditions: toConditions('x.n > 1'), holdNs: 2 * S, then } as const;
  return step('a', 1, 9, { guard, ends: { type: 'guard' } });
}

/** Formats a placed step as 'a 1..9', and any other step by its state. */
function formatPlacement(tracker: StepTracker, nowS: number): string[] {
  return [...tracker.place(nowS * S)].map(([id, placed]) => {
    if (placed.type !== 'placed') return `${id} ${placed.type}`;
    return `${id} ${String(placed.step.startNs / S)}..${String(placed.step.endNs / S)}`;
  });
}

/** Sets the signal's value from `atS` on. */
function setSignal(signals: SignalBoard, tracker: StepTracker, value: number | string, atS: number): void {
  signals.set(typeof value === 'string' ? 'x.name' : 'x.n', value, atS * S);
  tracker.updateFromSignals(atS * S);
}

function startStep(tracker: StepTracker, id: string, nowS: number): boolean {
  const placed = tracker.place(nowS * S).get(id);
  assert.ok(placed?.type === 'placed');
  return tracker.markStarted(placed.step);
}

function createTracker(steps, board, plan): StepTracker {
  const tracker = new StepTracker(board, plan);
  tracker.add(steps, plan.groups);
  return tracker;
}

describe('StepTracker', () => {
  it('ends a step when its guard has held long enough, but not if the hold is interrupted', () => {
    const signals = createBoard();
    const tracker = createTracker([guardedStep('heal'), step('b', 8, 9)], signals, plan);
    startStep(tracker, 'a', 1);
    setSignal(signals, tracker, 2, 3);
    assert.deepEqual(formatPlacement(tracker, 3), ['a 1..5', 'b 8..9']);
    setSignal(signals, tracker, 1, 4);
    assert.deepEqual(formatPlacement(tracker, 4), ['a 1..9', 'b 8..9']);
    setSignal(signals, tracker, 2, 6);
    assert.deepEqual(formatPlacement(tracker, 6), ['a 1..8', 'b 8..9']);
    assert.equal(tracker.checkGuardTrip('a', 8 * S)?.conditionText, 'x.n > 1');
    assert.equal(tracker.checkGuardTrip('a', 7 * S), undefined);
  });

  it('holds back steps while a guard may stop the timeline, and releases them if it does not', () => {
    const signals = createBoard();
    const tracker = createTracker([guardedStep('stop'), step('b', 4, 7), step('c', 6, 7)], signals, plan);
    startStep(tracker, 'a', 1);
    setSignal(signals, tracker, 2, 3);
    assert.deepEqual(formatPlacement(tracker, 3), ['a 1..5', 'b 4..5', 'c waiting']);
    setSignal(signals, tracker, 1, 4);
    assert.deepEqual(formatPlacement(tracker, 4), ['a 1..9', 'b 4..7', 'c 6..7']);
    setSignal(signals, tracker, 2, 5);
    startStep(tracker, 'b', 5);
    assert.ok(tracker.checkGuardTrip('a', 7 * S));
    tracker.markEnded('a', 7 * S);
    assert.deepEqual(formatPlacement(tracker, 7.1), ['a 1..7', 'b 4..7', 'c 6..7']);
  });

  it('waits without polling until a due guard is reported', () => {
    const signals = createBoard();
    const tracker = createTracker([guardedStep('stop'), step('b', 6, 7)], signals, plan);
    startStep(tracker, 'a', 1);
    setSignal(signals, tracker, 2, 3);
    // The guard is due, but the link namespace has not reported the boundary yet.
    const placed = tracker.place(5.001 * S).get('b');
    assert.deepEqual(placed, { type: 'waiting', untilNs: Infinity });
  });

  it('ends a step immediately if its guard is true at the start', () => {
    const signals = createBoard();
    const a = guardedStep('stop');
    const guard = { ...(a.guard ?? assert.fail()), holdNs: 0 };
    const tracker = createTracker([{ ...a, guard }, step('b', 6, 7)], signals, plan);
    setSignal(signals, tracker, 2, 0);
    assert.deepEqual(formatPlacement(tracker, 0), ['a 1..1.000001', 'b waiting']);
    startStep(tracker, 'a', 1);
    assert.ok(tracker.checkGuardTrip('a', 1 * S + 1000));
    tracker.markEnded('a', 1 * S + 1000);
    assert.deepEqual(formatPlacement(tracker, 2), ['a 1..1.000001', 'b skipped']);
  });

  it('truncates running steps and skips later ones after a stop', () => {
    const signals = createBoard();
    const tracker = createTracker([guardedStep('stop'), step('b', 4, 20), step('c', 8, 9)], signals, plan);
    startStep(tracker, 'a', 1);
    startStep(tracker, 'b', 4);
    setSignal(signals, tracker, 2, 5);
    tracker.checkGuardTrip('a', 7 * S);
    tracker.markEnded('a', 7 * S);
    assert.deepEqual(formatPlacement(tracker, 7), ['a 1..7', 'b 4..7', 'c skipped']);
  });

  it('follows a live target until the step starts, and then keeps it', () => {
    const signals = createBoard();
    const tracker = createTracker(STEPS_BY_ROLE, signals, plan);
    const targetLinkAt = (nowS: number): string | undefined => {
      const placed = tracker.place(nowS * S).get('a');
      assert.ok(placed?.type === 'placed');
      const [first] = placed.step.faults;
      return placed.step.skipReason ?? first?.target.directions[0]?.link;
    };
    assert.equal(targetLinkAt(0), 'x.name was unknown, which does not name a target in the lab');
    setSignal(signals, tracker, 'r1', 1);
    assert.equal(targetLinkAt(1), 'l1');
    setSignal(signals, tracker, 'r2', 2);
    assert.equal(targetLinkAt(2), 'l2');
    assert.equal(startStep(tracker, 'a', 5), true);
    setSignal(signals, tracker, 'r1', 6);
    assert.equal(targetLinkAt(6), 'l2');
  });

  it('skips a step if the signal names no target', () => {
    const signals = createBoard();
    const tracker = createTracker(STEPS_BY_ROLE, signals, plan);
    setSignal(signals, tracker, 'none', 1);
    assert.equal(startStep(tracker, 'a', 5), false);
    assert.deepEqual(formatPlacement(tracker, 5), ['a skipped']);
  });
});
