import assert from 'node:assert/strict';
import { evaluateRun } from '../../../../../src/results/check/evaluate-run.ts';
import { makeConvergingRun, routeChange } from '../converging-run.ts';
import { healthyHostEvents } from '../make-run.ts';
import { createDice, hideSamples, listHistories, range, seeds, TICK_S } from './world.ts';

/** The fault lasts from 10 s to 30 s, and the run ends at 50 s. */
const [START, CLEARED, END] = [10, 30, 50].map((seconds) => seconds / TICK_S);
const STABLE_TICKS = 5 / TICK_S;
const LOST = 0;
const FIRST_PATH = 1;

/** Returns a flow whose packets are lost, or take path 1 or 2. It changes up to three times after the first fault event. */
function createFlow({ roll, pick }) {
  const period = pick([1, 2, 3]);
  const changeTicks = range(0, 1 + roll(3)).map(() => pick([START, CLEARED]) + roll(pick([8, 70])));
  const states = [FIRST_PATH, ...changeTicks.map((_, i) => (i % 2 === 0 ? pick([LOST, LOST, 2]) : pick([1, 2])))];
  const ticks = range(-4, END + 4).filter((tick) => (tick + 1) % period === 0);
  const samples = ticks.map((tick) => [tick, states[changeTicks.filter((each) => each <= tick).length]]);
  const world = { signals: [{ period, samples }] };
  return roll(4) === 0 ? hideSamples(world, { roll }, 1) : world;
}

/** Returns the seconds until the state stayed the same and good, or null if it did not last for 5 s. */
function computeConvergence(history, from: number, to: number) {
  const last = range(from, to).findLast((tick) => history[tick].x !== history[tick - 1].x);
  // An event without a change is hitless, unless the traffic is still down or on its detour.
  if (last === undefined) return history[from].x === FIRST_PATH ? 0 : null;
  return history[last].x === LOST || to - last < STABLE_TICKS ? null : (last - from) * TICK_S;
}

/** A lost packet has no path, so `way` keeps its value. */
function toSignals({ signals: [{ samples }] }) {
  const select = (getValue) => samples.map(([tick, state]) => [tick * TICK_S, state === null ? null : getValue(state)]);
  const changesOf = (values) => values.filter(([, value], i) => i === 0 || value !== values[i - 1][1]);
  return {
    'users.answered': changesOf(select((state) => state !== LOST)),
    'users.way': changesOf(select((state) => state).filter(([, state]) => state !== LOST)),
  };
}

describe('a convergence time, compared with every history that fits the samples @slow', () => {
  it('has bounds that contain a flow’s convergence time in every history', () => {
    const measured = seeds.flatMap((seed) => {
      const world = createFlow(createDice(seed, 'flow'));
      const resolutionMs = world.signals[0].period * TICK_S * 1000;
      const { run, events } = makeConvergingRun({ signals: toSignals(world), resolutionMs });
      const { measures } = evaluateRun(run, events, healthyHostEvents);
      return [[START, CLEARED], [CLEARED, END]].filter(([from, to], i) => {
        if (measures[i].value === null) return false;
        const [low, high] = measures[i].bounds;
        // Cause before effect: a change that was first seen after the event did not happen before it.
        for (const value of listHistories(world, from).map((history) => computeConvergence(history, from, to))) {
          assert.ok(value !== null && value >= low && value <= high, `seed ${seed}: ${value}, ${JSON.stringify(measures[i])}`);
        }
        return true;
      }); // prettier-ignore
    });
    assert.ok(seeds.length < 20 || measured.length >= seeds.length / 4, `only ${measured.length} values`);
  });

  it('is the time of the last forwarding table change, or unknown if a change can be hidden', () => {
    for (const seed of seeds) {
      const { roll, pick } = createDice(seed, 'tables');
      const changesS = range(0, 1 + roll(3)).map(() => 10 + (1 + roll(79)) * TICK_S).sort((a, b) => a - b); // prettier-ignore
      const gapS = roll(3) === 0 ? 10 + roll(78) * TICK_S : undefined;
      const values = gapS === undefined ? [[-1, 0]] : [[-1, 0], [gapS, null], [gapS + TICK_S, 0]]; // prettier-ignore
      const signals = { 'fib.unreachable': [[-1, 0]], [`fib.${pick(['unreachable', 'loops', 'changes'])}`]: values };
      const more = changesS.map((atS) => routeChange(atS, pick(['r1', 'r2'])));
      const { run, events } = makeConvergingRun({ signals, more, reroutes: false });
      const expected = gapS === undefined && changesS.at(-1) <= 25 ? changesS.at(-1) - 10 : null;
      assert.equal(evaluateRun(run, events, healthyHostEvents).measures[2].value, expected, `seed ${seed}`);
    }
  });
});
