import { strict as assert } from 'node:assert';
import { computeRootFilesystemDigest } from '../../../../src/experiment/kernel/root-digest.ts';

describe('computeRootFilesystemDigest', () => {
  it('returns the same digest on a second call @slow', () => {
    const digest = computeRootFilesystemDigest();
    assert.match(digest, /^[0-9a-f]{16}$/);
    assert.equal(computeRootFilesystemDigest(), digest);
  });
});
