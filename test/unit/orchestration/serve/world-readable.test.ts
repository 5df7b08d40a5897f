import assert from 'node:assert/strict';
import { chmodSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { isWorldReadableDirectory } from '../../../../src/orchestration/serve/world-readable.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('isWorldReadableDirectory', () => {
  const directory = useTempDirectory();

  it('is true only if other users can read the directory and enter its parents', () => {
    const runs = join(directory.path(), 'a', 'reports');
    mkdirSync(runs, { recursive: true });
    const isReadableWith = (parentMode: number, mode: number): boolean => {
      chmodSync(directory.path(), parentMode);
      chmodSync(runs, mode);
      return isWorldReadableDirectory(runs);
    };
    assert.equal(isReadableWith(0o755, 0o755), true);
    assert.equal(isReadableWith(0o711, 0o755), true);
    assert.equal(isReadableWith(0o700, 0o755), false);
    assert.equal(isReadableWith(0o755, 0o750), false);
    assert.equal(isReadableWith(0o755, 0o711), false);
  });
});
