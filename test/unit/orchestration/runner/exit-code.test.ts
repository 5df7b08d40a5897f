import assert from 'node:assert/strict';
import { combineExitCodes, exitCodeForError } from '../../../../src/orchestration/runner/exit-code.ts';

describe('exit codes', () => {
  it('combines codes by severity: 130 > 143 > 70 > 64 > 3 > 1 > 2 > 69 > 0', () => {
    const order = [130, 143, 70, 64, 3, 1, 2, 69, 0];
    order.forEach((code, i) => {
      assert.equal(combineExitCodes(order.slice(i).reverse()), code);
    });
  });

  it('returns a usage error for no runs', () => {
    assert.equal(combineExitCodes([]), 64);
  });

  it('treats an unknown code as an internal error', () => {
    assert.equal(combineExitCodes([17]), 70);
  });

  it('returns 64 for an invalid file and 69 for an unsuitable machine', () => {
    assert.equal(exitCodeForError('invalid'), 64);
    assert.equal(exitCodeForError('cannot-run-here'), 69);
  });
});
