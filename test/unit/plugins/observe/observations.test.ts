import assert from 'node:assert/strict';
import { withMonotonicTime } from '../../../../src/plugins/observe/observations.ts';

describe('withMonotonicTime', () => {
  it('drops unchanged values, and never dates a change before the previous one', () => {
    const log: unknown[] = [];
    const set = withMonotonicTime((...args) => {
      log.push(args);
    });
    // The arguments are the signal, its value, the time of the observation, and optionally the time of the change.
    set('a', 1, 100);
    set('a', 1, 110);
    set('a', 2, 90);
    set('b', 2, 90);
    set('a', 3, 200, 150);
    set('a', 4, 210, 120);
    assert.deepEqual(log, [
      ['a', 1, 100, 100],
      ['a', 2, 100, 100],
      ['b', 2, 90, 90],
      ['a', 3, 200, 150],
      ['a', 4, 210, 150],
    ]);
  });
});
