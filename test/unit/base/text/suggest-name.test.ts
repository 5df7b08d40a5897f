import assert from 'node:assert/strict';
import { didYouMean, suggestName } from '../../../../src/base/text/suggest-name.ts';

describe('suggestName', () => {
  const names = ['impair', 'black-hole', 'carrier-loss', 'admin-down', 'dci', 'users-a.ok'];
  const cases: readonly (readonly [string, string | undefined])[] = [
    ['impiar', 'impair'],
    ['Impair', 'impair'],
    ['blackhole', 'black-hole'],
    ['carrier', 'carrier-loss'],
    ['dcii', 'dci'],
    ['user-a.ok', 'users-a.ok'],
    ['zebra', undefined],
    ['x', undefined],
  ];
  for (const [word, expected] of cases) {
    it(`${word} → ${expected ?? 'nothing'}`, () => assert.equal(suggestName(word, names), expected));
  }
});

describe('didYouMean', () => {
  it('returns a hint only if a candidate is close enough', () => {
    assert.equal(didYouMean('sed', ['seed']), 'did you mean seed?');
    assert.equal(didYouMean('sed', ['seed'], JSON.stringify), 'did you mean "seed"?');
    assert.equal(didYouMean('zebra', ['seed']), undefined);
  });
});
