import assert from 'node:assert/strict';
import { baseScenario, getProblemAtMark, plan } from './fixture.ts';

const MEASURES = `measure:
  split: { time: gw.masters > 1 }
  leader: { value: gw.master, at: run.end }
  extra: { max: gw.gap, only: b }`;
const withCompare = (compare: string): string =>
  `${baseScenario.replace('measure:', MEASURES)}variants: { a: {}, b: {}, c: {} }
sweep: { advert: [500ms, 1s] }
compare: ${compare}`;
const expecting = (entry: string): string => withCompare(`{ baseline: a, expect: [{ ${entry} }] }`);
const options = { set: { variant: 'a' } };

describe('planComparison', () => {
  it('applies an entry without of to every other variant', () => {
    const { compare } = plan(expecting(`measure: 'dual-master[deaf]', is: lower, tolerance: 10%`), options);
    assert.deepEqual(
      compare?.expect.map(({ of, tolerance }) => [of, tolerance?.value]),
      [['b', 0.1], ['c', 0.1]],
    ); // prettier-ignore
  });

  it('spells parameter values as the sweep does', () => {
    const text = withCompare('{ baseline: { advert: 1000ms }, expect: [{ measure: split, of: 0.5s, is: same }] }');
    assert.deepEqual(plan(text, options).compare, {
      parameter: 'advert',
      baseline: '1s',
      measures: null,
      expect: [{ measure: 'split', of: '500ms', is: 'same', tolerance: null }],
    });
  });

  const cases: readonly (readonly [string, string, RegExp])[] = [
    ['an unknown baseline', withCompare('{ baseline: ¶d }'), /unknown variant 'd'/],
    ['a baseline without variants', `${baseScenario}compare: { baseline: ¶d }`, /has no 'variants'/],
    ['a parameter that is not swept', withCompare('{ baseline: { ¶loss: 30% } }'), /not a parameter in 'sweep'/],
    ['a value that is not swept', withCompare('{ baseline: { advert: ¶2s } }'), /does not give 'advert' the value 2s/],
    ['two parameters', withCompare('{ baseline: ¶{ advert: 1s, variant: a } }'), /exactly one parameter/],
    ['a single variant', `${baseScenario}variants: { a: {} }\ncompare: { baseline: ¶a }`, /nothing to compare/],
    ['an unknown measure', withCompare('{ baseline: a, measures: [¶spilt] }'), /unknown measure 'spilt'/],
    ['a measure that is not a number', expecting('measure: ¶leader, is: same'), /not a number/],
    ['a measure that the baseline lacks', expecting('measure: ¶extra, is: same'), /variant=a has no measure 'extra'/],
    ['a measure without its step', expecting('measure: ¶dual-master, is: same'), /has no measure 'dual-master'/],
    ['an unknown variant', expecting('measure: split, of: ¶d, is: same'), /unknown variant 'd'/],
    ['the baseline as the compared variant', expecting('measure: split, of: ¶a, is: same'), /with itself/],
    ['an unknown relation', expecting('measure: split, is: ¶better'), /better/],
    ['a tolerance without the unit', expecting('measure: split, is: same, tolerance: ¶5'), /does not have the unit/],
    ['a negative tolerance', expecting('measure: split, is: same, tolerance: ¶-5s'), /-5s/],
  ]; // prettier-ignore
  for (const [name, text, message] of cases) {
    it(`rejects ${name}`, () => {
      assert.match(getProblemAtMark(text, 'invalid', text.includes('variants') ? options : {}).message, message);
    });
  }
});
