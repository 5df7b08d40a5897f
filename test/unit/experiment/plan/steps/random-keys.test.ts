import assert from 'node:assert/strict';
import { RandomKeys } from '../../../../../src/experiment/plan/steps/random-keys.ts';
import type { StepData } from '../../../../../src/input/scenario/schema/schema-step.ts';
import { plan, replaceInBase } from '../fixture.ts';

function getKeys(...timeline: readonly StepData[]): string[] {
  const keys = new RandomKeys();
  return timeline.map((step) => keys.takeForTimes(step));
}

const cut = { for: '1s', 'black-hole': { link: 'dci' } };

describe('the names of the random numbers of steps', () => {
  it('do not depend on step ids, also in references', () => {
    const build = (first: string, second: string): string[] =>
      getKeys({ id: first, at: '$s + 5s', ...cut }, { id: second, at: `${first}.end + uniform(1s, 2s)`, ...cut });
    assert.deepEqual(build('s', 'uniform'), build('cut_1-2', 'other'));
  });

  it('do not depend on descriptions, spaces, units or the duration', () => {
    assert.deepEqual(
      getKeys({ id: 'a', at: '1s + 2s', ...cut }),
      getKeys({ id: 'a', about: 'text', at: '1000ms+2.0s', ...cut, for: '9s' }),
    );
  });

  it('are the same for faults that start at the same time, however it is written', () => {
    const getKey = (at: string): unknown => plan(replaceInBase('at: 20s', `at: ${at}`)).steps[0]?.randomKey;
    assert.equal(getKey('19s + 1000ms'), getKey('20s'));
    assert.notEqual(getKey('21s'), getKey('20s'));
  });

  it('differ between steps that look alike', () => {
    const keys = getKeys(...['a', 'b', 'c'].map((id) => ({ id, at: 'exp(5s)', ...cut })));
    assert.equal(new Set(keys).size, 3);
  });

  it('do not change when a later step is listed first', () => {
    const early = { id: 'early', at: '1s', ...cut };
    assert.equal(getKeys({ id: 'late', at: '9s', ...cut }, early)[1], getKeys(early)[0]);
  });
});
