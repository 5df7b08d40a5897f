import assert from 'node:assert/strict';
import { formatNs } from '../../../../src/base/text/format.ts';

describe('formatNs', () => {
  it('uses the next unit for a value that rounds to 1000', () => {
    assert.deepEqual([999_400, 999_600, 999_400_000, 999_600_000].map(formatNs), ['999 µs', '1 ms', '999 ms', '1 s']);
  });
});
