import assert from 'node:assert/strict';
import type { PlannedStart, PlannedStep } from '../../../../../src/experiment/plan/plan.ts';
import { placeSteps, type StepPlacementInputs } from '../../../../../src/experiment/engine/timeline/place-steps.ts';
import { parseExpression } from '../../../../../src/input/scenario/expression/parse.ts';

const position = { file: 's.yml', line: 1, column: 1 };
const S = 1e9;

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

const edge = (of: string, which: 'start' | 'end', offsetS = 0) =>
  ({ type: 'edge', of, edge: which, offsetNs: offsetS * S }) as const;

/** Returns the start of a triggered step. The trigger is armed at `armed` and times out after `atMostS`. */
const when = (armed = edge('ready', 'start'), atMostS = 60): PlannedStart => ({
  type: 'when',
  conditions: [{ text: 'not ping.ok', expression: parseExpression('not ping.ok') }],
  holdNs: 0,
  armed,
  atMostNs: atMostS * S,
});

const defaultInputs: StepPlacementInputs = {
  nowNs: 0,
  getTriggerTimeNs: () => undefined,
  getEarlyEndNs: () => undefined,
  stop: null,
  startTimesNs: new Map(),
  endTimesNs: new Map(),
  skipped: new Map(),
};

/** Formats a placed step as 'x 3..5', and any other step by its state. */
function summarize(steps: PlannedStep[], inputs: Partial<StepPlacementInputs> = {}): string[] {
  return [...placeSteps(steps, { ...defaultInputs, ...inputs })].map(([id, placed]) => {
    if (placed.type === 'waiting') return `${id} waits until ${String(placed.untilNs / S)}`;
    if (placed.type === 'skipped') return `${id}: ${placed.reason}`;
    const { startNs, endNs, active } = placed.step;
    const spans = active.map(({ fromNs, toNs }) => `${String(fromNs / S)}..${String(toNs / S)}`);
    const window = `${String(startNs / S)}..${String(endNs / S)}`;
    return `${id} ${window}${spans.join() === window ? '' : ` (${spans.join(' ')})`}`;
  });
}

describe('placeSteps', () => {
  it('uses the planned times of fixed steps', () => {
    assert.deepEqual(summarize([step('a', 1, 2), step('b', 5, 9)]), ['a 1..2', 'b 5..9']);
  });

  it('makes a step and its followers wait for a trigger', () => {
    const steps = [step('a', 0, 2, { starts: when() }), step('b', 0, 1, { starts: edge('a', 'end', 3) })];
    assert.deepEqual(summarize(steps), ['a waits until 60', 'b waits until 60']);
    assert.deepEqual(summarize(steps, { getTriggerTimeNs: () => 7 * S }), ['a 7..9', 'b 12..13']);
  });

  it('skips a step and its followers, with reasons, when the trigger times out', () => {
    const steps = [
      step('a', 0, 2, { starts: when(edge('ready', 'start', 10), 20) }),
      step('b', 0, 1, { starts: edge('a', 'end', 3) }),
      step('c', 0, 1, { starts: when(edge('b', 'start')) }),
    ];
    assert.deepEqual(summarize(steps, { nowNs: 30 * S })[0], 'a waits until 30');
    assert.deepEqual(summarize(steps, { nowNs: 30 * S + 1, getTriggerTimeNs: () => 31 * S }), [
      "a: its trigger 'not ping.ok' did not fire within 20s",
      "b: it follows 'a', which was not injected",
      "c: it follows 'b', which was not injected",
    ]);
  });

  it('evaluates a trigger from the time at which it is armed', () => {
    const armedTimes: number[] = [];
    const steps = [step('a', 0, 2, { starts: when() }), step('b', 0, 1, { starts: when(edge('a', 'end')) })];
    summarize(steps, {
      getTriggerTimeNs: ({ id }, armedNs) => {
        armedTimes.push(armedNs / S);
        return id === 'a' ? 7 * S : undefined;
      },
    });
    assert.deepEqual(armedTimes, [0, 9]);
  });

  it('places repetitions relative to the first one', () => {
    const steps = [step('a[1]', 0, 2, { starts: when() }), step('a[2]', 5, 7, { starts: edge('a[1]', 'start') })];
    assert.deepEqual(summarize(steps, { getTriggerTimeNs: () => 10 * S }), ['a[1] 10..12', 'a[2] 15..17']);
  });

  it('shifts the periods of a flap, and truncates them at an early end', () => {
    const active = [0, 4, 8].map((s) => ({ fromNs: s * S, toNs: (s + 2) * S }));
    const ends = { type: 'condition', conditions: [], holdNs: 0 } as const;
    const steps = [step('a', 0, 10, { starts: when(), ends, active })];
    const getTriggerTimeNs = () => 50 * S;
    assert.deepEqual(summarize(steps, { getTriggerTimeNs }), ['a 50..60 (50..52 54..56 58..60)']);
    assert.deepEqual(summarize(steps, { getTriggerTimeNs, getEarlyEndNs: () => 55 * S }), ['a 50..55 (50..52 54..55)']);
    assert.deepEqual(summarize(steps, { getTriggerTimeNs, getEarlyEndNs: () => 53 * S }), ['a 50..53 (50..52)']);
  });

  it('ends a step with another step, or when that step is skipped', () => {
    const steps = [step('bg', 5, 90, { ends: edge('a', 'end', 1) }), step('a', 0, 2, { starts: when(undefined, 40) })];
    assert.equal(summarize(steps)[0], 'bg 5..90');
    assert.equal(summarize(steps, { getTriggerTimeNs: () => 7 * S })[0], 'bg 5..10');
    assert.equal(summarize(steps, { nowNs: 41 * S })[0], 'bg 5..41');
    const skipped = new Map([['a', { reason: 'x', atNs: 41 * S }]]);
    assert.equal(summarize(steps, { nowNs: 60 * S, skipped })[0], 'bg 5..41');
  });

  it('keeps the times of steps that have started or ended', () => {
    const steps = [step('a', 0, 2, { starts: when() }), step('b', 0, 1, { starts: edge('a', 'end') })];
    const started = new Map([['a', 3 * S]]);
    const ended = new Map([['a', 4 * S]]);
    assert.deepEqual(
      summarize(steps, {
        getTriggerTimeNs: () => 50 * S,
        startTimesNs: started,
        endTimesNs: ended,
      }),
      ['a 3..4', 'b 4..5'],
    );
  });

  it('ends running steps and skips later steps when a guard stops the timeline', () => {
    const stop = { atNs: 6 * S, guard: 'g', hasTripped: true };
    const steps = [step('a', 1, 2), step('b', 5, 9), step('c', 7, 8), step('d', 0, 1, { starts: when() })];
    const started = new Map([
      ['a', S],
      ['b', 5 * S],
    ]);
    assert.deepEqual(summarize(steps, { stop, startTimesNs: started }), [
      'a 1..2',
      'b 5..6',
      "c: guard 'g' stopped the timeline",
      "d: guard 'g' stopped the timeline",
    ]);
  });
});
