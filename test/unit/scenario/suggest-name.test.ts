import assert from 'node:assert/strict';
import { suggestName } from '../../../src/scenario/suggest-name.ts';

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
    it(`${word} → ${expected ?? 'nothing'}`, () =>
      assert.equal(suggestName(word, names), expected));
  }
});
