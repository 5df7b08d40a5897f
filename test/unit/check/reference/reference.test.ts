import assert from 'node:assert/strict';
import { evaluateCheck } from '../../../../src/check/evaluate-check.ts';
import { createCheckContext } from '../../../../src/check/evaluate-run.ts';
import { evaluateMeasure } from '../../../../src/check/measures/measures.ts';
import { evaluateReached } from '../../../../src/check/evaluators/reached.ts';
import { evaluateSettled } from '../../../../src/check/evaluators/settled.ts';
import { toMeasurePath } from '../../../../src/plan/checks/answers.ts';
import { selectAnswer } from '../../../../src/report/sections/answer.ts';
import { readOutage } from '../../../../src/review/sampling/read-run.ts';
import { parseExpression } from '../../../../src/scenario/expression/parse.ts';
import { edge, S, that } from '../make-run.ts';
import { EARLIER_CHECKS, EARLIER_MEASURES } from './earlier.ts';
import { CHECKS, createMeasureCheck, createReached, MEASURES, pickCondition } from './meanings.ts';
import { createDice, createWorld, END, hideSamples, listHistories, seeds, TICK_S, toRun } from './world.ts';

function toContext(world) {
  const { run, events } = toRun(world);
  return createCheckContext(run, events);
}

/** Calls `test` with a random world for each seed. It returns whether the evaluator gave a definite result. */
function forEachWorld(name: string, test): void {
  const definite = seeds.filter((seed) => {
    const dice = createDice(seed, name);
    const world = createWorld(dice);
    const explain = (...details) =>
      `seed ${seed}: ${[world, ...details].map((each) => JSON.stringify(each)).join('\n')}`;
    return test(world, dice, explain);
  });
  // An evaluator that is always inconclusive would agree with any reference.
  assert.ok(seeds.length < 20 || definite.length >= seeds.length / 4, `only ${definite.length} definite results`);
}

describe('the evaluator, compared with every history that fits the samples', () => {
  for (const [name, create] of Object.entries({
    ...CHECKS,
    ...EARLIER_CHECKS,
    'a check on measures': createMeasureCheck,
  })) {
    it(`passes or fails ${name} only if all histories do`, () => {
      forEachWorld(name, (world, dice, explain) => {
        const { check, judge, causeTick } = create(world, dice);
        const result = evaluateCheck(check, toContext(world));
        assert.doesNotMatch(result.notes.join(), /internal error/u);
        if (result.outcome === 'inconclusive') {
          assert.ok(result.notes[0], explain(result));
          return false;
        }
        const other = listHistories(world, causeTick).find((history) => judge(history) !== result.outcome);
        if (other !== undefined) assert.fail(explain(result, other));
        return true;
      });
    });
  }

  it('reports a state as reached or not reached only if all histories agree', () => {
    forEachWorld('reached', (world, dice, explain) => {
      const { entry, judge, causeTick } = createReached(world, dice);
      const { outcome } = evaluateReached(entry, toContext(world));
      if (outcome === 'unknown') return false;
      assert.ok(
        listHistories(world, causeTick).every((history) => judge(history) === outcome),
        explain(entry, outcome),
      );
      return true;
    });
  });

  for (const [name, create] of Object.entries({ ...MEASURES, ...EARLIER_MEASURES })) {
    it(`gives bounds for ${name} that contain the value of every history`, () => {
      forEachWorld(name, (world, dice, explain) => {
        const { measure, compute, causeTick } = create(world, dice);
        const result = evaluateMeasure(measure, toContext(world), 'real');
        assert.doesNotMatch(result.notes.join(), /internal error/u);
        if (result.value === null) return false;
        const [low, high] = [result.bounds[0] ?? -Infinity, result.bounds[1] ?? Infinity];
        const outside = listHistories(world, causeTick)
          .map(compute)
          .find((value) => value < low - 1e-9 || value > high + 1e-9);
        assert.equal(outside, undefined, explain(result, outside));
        return Number.isFinite(high - low);
      });
    });
  }

  it('gives a review an outage only if every history has it, to within one sample for each change', () => {
    forEachWorld('review', (complete, dice, explain) => {
      const world = dice.roll(2) === 0 ? hideSamples(complete, dice, 1) : complete;
      const [{ cut }, { period, samples }] = [world, world.signals[0]];
      const [fromMs, toMs, resolutionMs] = [...cut, period].map((ticks) => ticks * TICK_S * 1000);
      const indicator = { type: 'service', signal: 'x', comparison: '== 1', resolutionMs };
      const { value = 0 } = readOutage(toContext(world), indicator, { phase: 'failure', fromMs, toMs }) ?? {};
      if (!Number.isFinite(value)) return false;
      const known = samples.filter(([, sampled]) => typeof sampled === 'number');
      const changes = known.filter(([, sampled], i) => i > 0 && sampled !== known[i - 1][1]);
      for (const history of listHistories({ signals: world.signals.slice(0, 1) }, END + 1)) {
        const trueMs = history.slice(...cut).filter(({ x }) => x !== 1).length * TICK_S * 1000;
        assert.ok(Math.abs(trueMs - value) <= changes.length * resolutionMs, explain(value, trueMs));
      }
      return true;
    });
  });

  it('gives an answer only if its condition has the same result in all histories', () => {
    forEachWorld('answer', (world, dice, explain) => {
      const { measure, compute, causeTick } = MEASURES.time(world, dice);
      const low = dice.roll(8) * TICK_S;
      const high = low + (1 + dice.roll(4)) * TICK_S;
      const path = toMeasurePath(measure.name);
      const answers = [
        { when: parseExpression(`${path} > ${low}s and ${path} <= ${high}s`), parts: ['true'] },
        { when: null, parts: ['false'] },
      ];
      const measures = [evaluateMeasure(measure, toContext(world), 'real')];
      const answer = selectAnswer({ answers }, { outcome: 'pass', measures });
      if (answer === undefined) return false;
      const values = listHistories(world, causeTick).map(compute);
      assert.ok(
        values.every((value) => String(value > low && value <= high) === answer),
        explain(measures, low, high),
      );
      return true;
    });
  });
});

describe('less evidence', () => {
  for (const [name, create] of Object.entries(CHECKS)) {
    it(`never turns the result of ${name} into a pass or a wrong failure`, () => {
      forEachWorld(`hidden ${name}`, (world, dice, explain) => {
        const { check, judge, causeTick } = create(world, dice);
        const hidden = hideSamples(world, dice, 5, dice.roll(2) === 0);
        const [before, after] = [world, hidden].map((each) => evaluateCheck(check, toContext(each)));
        // The log omits a sample that repeats a value. After a gap it has that sample, which can prove a real failure.
        const isProven = () => listHistories(world, causeTick).every((history) => judge(history) === 'fail');
        const isUnchanged = [before.outcome, 'inconclusive'].includes(after.outcome);
        assert.ok(isUnchanged || (after.outcome === 'fail' && isProven()), explain(hidden, before, after));
        return before.outcome !== 'inconclusive';
      });
    });
  }
});

describe('the check settled', () => {
  it('has the result of a that check at the end of the run, also if records were lost', () => {
    forEachWorld('settled', (world, dice, explain) => {
      const [text, holds] = pickCondition(world, dice);
      const condition = { text, expression: parseExpression(text) };
      // The engine decides from the last values that it received.
      const [x, y] = world.signals.map(({ samples }) => samples.at(-1)[1]).map((last) => (last?.silent ? null : last));
      const value = x === null || y === null ? null : holds({ x, y });
      const t = (END + 1) * TICK_S * S;
      const gaps = dice.roll(4) === 0 ? [{ t, type: 'gap', source: 'x', since: dice.roll(END) * TICK_S * S }] : [];
      const more = [...gaps, { t, type: 'settled', holds: value === true, conditions: [{ text, value, signals: {} }] }];
      const { run, events } = toRun(world, { more, plan: { settled: [condition] } });
      const context = createCheckContext(run, events);
      const { outcome } = evaluateSettled(run, events, context);
      assert.equal(outcome, evaluateCheck(that(text, edge('run', 'end')), context).outcome, explain(more));
      return outcome !== 'inconclusive';
    });
  });
});
