import assert from 'node:assert/strict';
import { getPlanError, plan, replaceInBase } from '../fixture.ts';

const S = 1e9;
const SEEDS = Array.from({ length: 100 }, (_, i) => i + 1);

const withTimes = (times: string): string => replaceInBase('at: 20s, for: 5m', times);

function planStep(text: string, seed: number, id = 'bursts') {
  const step = plan(text, { seed }).steps.find((candidate) => candidate.id === id);
  assert.ok(step);
  return step;
}

describe('random step times', () => {
  it('cover the range of the distribution in whole milliseconds', () => {
    const starts = SEEDS.map((seed) => planStep(withTimes("at: 'uniform(5s, 10s)', for: 5m"), seed).startNs);
    assert.ok(starts.every((ns) => ns >= 5 * S && ns <= 10 * S && ns % 1e6 === 0));
    assert.ok(Math.min(...starts) < 5.5 * S && Math.max(...starts) > 9.5 * S);
  });

  it('can be added to a point in time, and can use parameters @slow', () => {
    const text = replaceInBase('after: bursts + 20s', "after: 'bursts + 20s + uniform(0s, 2 * $advert)'");
    const gaps = SEEDS.map((seed) => planStep(text, seed, 'flapping').startNs - 340 * S);
    assert.ok(gaps.every((ns) => ns > 0 && ns <= 2 * S));
    assert.ok(Math.max(...gaps) > 1.8 * S);
  });

  it('move the steps that follow', () => {
    const text = withTimes('at: exp(5s), for: 5m + exp(5s)');
    assert.equal(planStep(text, 3, 'flapping').startNs, planStep(text, 3).endNs + 20 * S);
  });

  it('draw the start and the duration independently', () => {
    const { startNs, endNs } = planStep(withTimes('at: exp(5m), for: exp(5m)'), 1);
    assert.notEqual(endNs - startNs, startNs);
  });

  it('do not change when another step is added', () => {
    const text = withTimes('at: exp(5s), for: 5m');
    const earlier = '  - { id: earlier, at: 1h + exp(1s), for: 1s, black-hole: { link: dci } }\n';
    const extended = text.replace('timeline:\n', `timeline:\n${earlier}`);
    assert.notEqual(extended, text);
    assert.equal(planStep(extended, 7).startNs, planStep(text, 7).startNs);
  });

  it('are never negative or zero @slow', () => {
    const starts = SEEDS.map((seed) => planStep(withTimes("at: 'normal(1ms, 1s)', for: 5m"), seed).startNs);
    assert.equal(Math.min(...starts), 1e6);
  });

  // These distributions are so narrow that every seed draws the same whole number of milliseconds.
  for (const [times, drawn] of [
    ["at: 'normal(5s, 1us)', until: 2s", 'the step ends 3s before it starts'],
    ["at: '1s - normal(5s, 1us)', for: 1s", 'the step starts 4s too early'],
    ["at: 1s, for: 'normal(5s, 1us)', times: 2, every: 2s", 'the step lasts 5s'],
  ] as const) {
    it(`name the seed in the error for ${times}`, () => {
      const { hint } = getPlanError(withTimes(times), { seed: 3 }).problems[0]!;
      assert.equal(hint, `with seed 3, ${drawn}; random times must be valid for every seed that you run`);
    });
  }

  it('name the seed if they leave a window empty', () => {
    const text = [
      'name: s',
      'lab: lab.clab.yml',
      "timeline: [{ id: cut, at: 'normal(5s, 1us)', for: 1s, black-hole: { link: dci } }]",
      'observe: { gw: { vrrp: { group: 51 } } }',
      'expect: [{ name: up, always: gw.masters == 1, during: 6s .. cut.start }]',
    ].join('\n');
    const [problem] = getPlanError(text, { seed: 3 }).problems;
    assert.match(problem?.hint ?? '', /^with seed 3, it is empty/, problem?.message);
  });

  it('name the seed only if the invalid step depends on a random time', () => {
    const getHint = (at: string): string | undefined => {
      const text = withTimes(`at: ${at}, for: 5m`).replace('bursts + 20s, for: 1m', 'bursts + 20s, until: 1s');
      return getPlanError(text, { seed: 3 }).problems[0]!.hint;
    };
    assert.match(getHint('exp(5s)') ?? '', /^with seed 3,/);
    assert.equal(getHint('5s'), undefined);
  });

  for (const [times, message] of [
    ['at: 1s, for: 1s, times: 2, every: exp(5s)', /cannot use the distribution 'exp' here.*'at', 'after', 'for'/],
    ['at: 1s + random(5s), for: 5m', /unknown distribution 'random'/],
    ['at: 1s, for: uniform(5m)', /'uniform\(5m\)' has the wrong number of arguments/],
    ["at: 'uniform(9s, 5s)', for: 5m", /the maximum must be above it/],
    ["at: 'uniform(9 * $advert, 5s)', for: 5m", /uniform\(9 \* \$advert, 5s\) is uniform\(9s, 5s\)/],
    ['at: uniform(5s, 9s), for: 5m', /put the whole value in quotes/],
  ] as const) {
    it(`rejects ${times}`, () => {
      const error = getPlanError(withTimes(times));
      assert.match(JSON.stringify([error.message, error]), message);
    });
  }
});
