import assert from 'node:assert/strict';
import { mergeEqualNotices } from '../../../../src/model/topology/topology.ts';

const position = { file: 'a.clab.yml', line: 1, column: 1 };
const notice = (node, message, more = {}) => ({ node, key: 'binds', message, position, ...more });
const merge = (notices) => mergeEqualNotices(notices).map(({ node, message }) => [node, message]);

describe('mergeEqualNotices', () => {
  it('merges equal notices into one that lists the nodes', () => {
    const notices = [
      notice('a', 'no x'),
      notice('a', 'no y'),
      notice('b', 'no x'),
      notice('c', 'no x', { driver: 'netns' }),
    ];
    assert.deepEqual(merge(notices), [
      [undefined, 'no x (a, b)'],
      ['a', 'no y'],
      ['c', 'no x'],
    ]);
  });

  it('lists only the first nodes of many', () => {
    const many = Array.from({ length: 12 }, (_, k) => notice(`r${k}`, 'no x'));
    assert.deepEqual(merge(many), [[undefined, 'no x (r0, r1, r2, r3, r4 and 7 more)']]);
  });
});
