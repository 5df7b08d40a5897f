import assert from 'node:assert/strict';
import { existsSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeDirectory } from '../../../../../src/base/linux/fs/make-directory.ts';
import { useTempDirectory } from '../../../../scratch.ts';

describe('makeDirectory', () => {
  const base = useTempDirectory();

  it('creates missing parents and accepts an existing directory', () => {
    makeDirectory(join(base.path(), 'a/b/c'), 0o700);
    makeDirectory(join(base.path(), 'a/b/c'));
    assert.equal(statSync(join(base.path(), 'a/b/c')).mode & 0o777, 0o700);
  });

  it('follows a symbolic link', () => {
    symlinkSync(base.path(), join(base.path(), 'link'));
    makeDirectory(join(base.path(), 'link/a'));
    assert(existsSync(join(base.path(), 'a')));
  });

  it('fails when a file is in the way', () => {
    writeFileSync(join(base.path(), 'file'), '');
    for (const name of ['file', 'file/a', 'file/a/b']) {
      assert.throws(() => makeDirectory(join(base.path(), name)), {
        code: 'usage',
        message: `${join(base.path(), 'file')} is a file, not a directory`,
      });
    }
  });

  it('fails instead of hanging when directories cannot be created', () => {
    assert.throws(() => makeDirectory('/proc/no-such/a'), {
      code: 'cannot-run-here',
      message: /cannot create the directory \/proc\/no-such\/a \(\/proc\/no-such\): directories cannot/,
    });
  });

  it('rejects a symlink loop and a name that is too long', () => {
    symlinkSync('loop', join(base.path(), 'loop'));
    assert.throws(() => makeDirectory(join(base.path(), 'loop/a')), {
      code: 'usage',
      message: /symbolic link loop/,
    });
    const long = join(base.path(), 'a'.repeat(300));
    assert.throws(() => makeDirectory(long), { code: 'usage', message: /too long/ });
  });
});
