import assert from 'node:assert/strict';
import { groupBySharedKeys } from '../../../../src/base/collections/union-find.ts';

describe('groupBySharedKeys', () => {
  const groups = (...words: readonly string[]) => groupBySharedKeys(words, (word) => [...word]);

  it('groups items that share a key, in their original order', () => {
    assert.deepEqual(groups('ab', 'x', 'bc', 'y', 'xz'), [['ab', 'bc'], ['x', 'xz'], ['y']]);
  });

  it('merges two groups through a later item that has keys of both', () => {
    assert.deepEqual(groups('a', 'b', 'c', 'ca'), [['a', 'c', 'ca'], ['b']]);
  });

  it('skips items without keys', () => {
    assert.deepEqual(groups('', 'a', ''), [['a']]);
  });
});
