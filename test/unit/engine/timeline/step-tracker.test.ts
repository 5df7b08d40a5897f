import assert from 'node:assert/strict';
import type { PlannedStep } from '../../../../src/plan/plan.ts';
import type { EventLog } from '../../../../src/engine/event-log.ts';
import { StepTracker } from '../../../../src/engine/timeline/step-tracker.ts';
import { SignalBoard } from '../../../../src/engine/signal-board.ts';
import { parseExpression } from '../../../../src/scenario/expression/parse.ts';

const S = 1e9;
const position = { file: 's.yml', line: 1, column: 1 };
const nullLog = { add: () => undefined } as unknown as EventLog;

function createBoard(): SignalBoard {
  const spec = { about: '', valueType: 'count', unit: '', resolutionNs: 1 } as const;
  return new SignalBoard(nullLog, [
    { ...spec, path: 'x.n' },
    { ...spec, path: 'x.name' },
  ]);
}

function step(id: string, startS: number, endS: number, more: Partial<PlannedStep> = {}): PlannedStep {
  const active = [{ fromNs: startS * S, toNs: endS * S }];
  return {
    id, position, startNs: startS * S, endNs: endS * S, active, faults: [], describe: '', ...more,
  };
} // prettier-ignore

const when = (text: string) => [{ text, expression: parseExpression(text) }];

function guarded(then: 'heal' | 'stop'): PlannedStep {
  const guard = { name: 'g', conditions: when('x.n > 1'), holdNs: 2 * S, then } as const;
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
function set(signals: SignalBoard, tracker: StepTracker, value: number | string, atS: number): void {
  signals.set(typeof value === 'string' ? 'x.name' : 'x.n', value, atS * S);
  tracker.updateFromSignals(atS * S);
}

function startStep(tracker: StepTracker, id: string, nowS: number): boolean {
  const placed = tracker.place(nowS * S).get(id);
  assert.ok(placed?.type === 'placed');
  return tracker.markStarted(placed.step);
}

describe('StepTracker', () => {
  it('ends a step when its guard has held long enough, but not if the hold is interrupted', () => {
    const signals = createBoard();
    const live = new StepTracker([guarded('heal'), step('b', 8, 9)], signals);
    startStep(live, 'a', 1);
    set(signals, live, 2, 3);
    assert.deepEqual(formatPlacement(live, 3), ['a 1..5', 'b 8..9']);
    set(signals, live, 1, 4);
    assert.deepEqual(formatPlacement(live, 4), ['a 1..9', 'b 8..9']);
    set(signals, live, 2, 6);
    assert.deepEqual(formatPlacement(live, 6), ['a 1..8', 'b 8..9']);
    assert.equal(live.checkGuardTrip('a', 8 * S)?.conditionText, 'x.n > 1');
    assert.equal(live.checkGuardTrip('a', 7 * S), undefined);
  });

  it('holds back steps while a guard may stop the timeline, and releases them if it does not', () => {
    const signals = createBoard();
    const live = new StepTracker([guarded('stop'), step('b', 4, 7), step('c', 6, 7)], signals);
    startStep(live, 'a', 1);
    set(signals, live, 2, 3);
    assert.deepEqual(formatPlacement(live, 3), ['a 1..5', 'b 4..5', 'c waiting']);
    set(signals, live, 1, 4);
    assert.deepEqual(formatPlacement(live, 4), ['a 1..9', 'b 4..7', 'c 6..7']);
    set(signals, live, 2, 5);
    startStep(live, 'b', 5);
    assert.ok(live.checkGuardTrip('a', 7 * S));
    live.markEnded('a', 7 * S);
    assert.deepEqual(formatPlacement(live, 7.1), ['a 1..7', 'b 4..7', 'c 6..7']);
  });

  it('waits without polling until a due guard is reported', () => {
    const signals = createBoard();
    const live = new StepTracker([guarded('stop'), step('b', 6, 7)], signals);
    startStep(live, 'a', 1);
    set(signals, live, 2, 3);
    // The guard is due, but the link namespace has not reported the boundary yet.
    const placed = live.place(5.001 * S).get('b');
    assert.deepEqual(placed, { type: 'waiting', untilNs: Infinity });
  });

  it('ends a step immediately if its guard is true at the start', () => {
    const signals = createBoard();
    const a = guarded('stop');
    const guard = { ...(a.guard ?? assert.fail()), holdNs: 0 };
    const live = new StepTracker([{ ...a, guard }, step('b', 6, 7)], signals);
    set(signals, live, 2, 0);
    assert.deepEqual(formatPlacement(live, 0), ['a 1..1.000001', 'b waiting']);
    startStep(live, 'a', 1);
    assert.ok(live.checkGuardTrip('a', 1 * S + 1000));
    live.markEnded('a', 1 * S + 1000);
    assert.deepEqual(formatPlacement(live, 2), ['a 1..1.000001', 'b skipped']);
  });

  it('truncates running steps and skips later ones after a stop', () => {
    const signals = createBoard();
    const live = new StepTracker([guarded('stop'), step('b', 4, 20), step('c', 8, 9)], signals);
    startStep(live, 'a', 1);
    startStep(live, 'b', 4);
    set(signals, live, 2, 5);
    live.checkGuardTrip('a', 7 * S);
    live.markEnded('a', 7 * S);
    assert.deepEqual(formatPlacement(live, 7), ['a 1..7', 'b 4..7', 'c skipped']);
  });

  it("follows a live target until the step starts, and then keeps it", () => {
    const signals = createBoard();
    const target = (link: string) => ({ directions: [{ link, direction: 'a>b' as const }], endpoints: [] });
    const live = { key: 'end', signal: 'x.name', choices: { r1: target('l1'), r2: target('l2') } };
    const fault = { kind: 'black-hole', params: {}, target: { directions: [], endpoints: [] }, live };
    const steps = new StepTracker([step('a', 5, 9, { faults: [fault] })], signals);
    const links = (nowS: number): string | undefined => {
      const placed = steps.place(nowS * S).get('a');
      assert.ok(placed?.type === 'placed');
      const [first] = placed.step.faults;
      return placed.step.skipReason ?? first?.target.directions[0]?.link;
    };
    assert.equal(links(0), 'x.name was unknown, which does not name a target in the lab');
    set(signals, steps, 'r1', 1);
    assert.equal(links(1), 'l1');
    set(signals, steps, 'r2', 2);
    assert.equal(links(2), 'l2');
    assert.equal(startStep(steps, 'a', 5), true);
    set(signals, steps, 'r1', 6);
    assert.equal(links(6), 'l2');
  }); // prettier-ignore

  it('skips a step if the signal names no target', () => {
    const signals = createBoard();
    const live = { key: 'end', signal: 'x.name', choices: {} };
    const fault = {
      kind: 'black-hole',
      params: {},
      target: { directions: [], endpoints: [] },
      live,
    };
    const steps = new StepTracker([step('a', 5, 9, { faults: [fault] })], signals);
    set(signals, steps, 'none', 1);
    assert.equal(startStep(steps, 'a', 5), false);
    assert.deepEqual(formatPlacement(steps, 5), ['a skipped']);
  });
});
