import assert from 'node:assert/strict';
import { chownSync, mkdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import {
  cacheDirectory,
  userCacheDirectory,
  SHARED_CACHE,
} from '../../../../../src/base/linux/paths/cache-directory.ts';
import { useTempDirectory } from '../../../../scratch.ts';

describe('the cache directory', () => {
  const base = useTempDirectory();
  const isRoot = process.getuid?.() === 0;

  it('uses XDG_CACHE_HOME if it is an absolute path', () => {
    const cacheHome = join(base.path(), 'not', 'yet');
    assert.equal(cacheDirectory({ XDG_CACHE_HOME: cacheHome }), join(cacheHome, 'chaos'));
    const fallback = isRoot ? SHARED_CACHE : join(homedir(), '.cache', 'chaos');
    assert.equal(cacheDirectory({ XDG_CACHE_HOME: 'cache' }), fallback);
    assert.equal(cacheDirectory({}), fallback);
  });

  it("ignores another user's directory when running as root", function () {
    if (!isRoot) this.skip();
    const home = join(base.path(), 'ann');
    mkdirSync(home);
    chownSync(home, 65534, 65534);
    const environment = { XDG_CACHE_HOME: join(home, '.cache') };
    assert.equal(cacheDirectory(environment), SHARED_CACHE);
    const { HOME } = process.env;
    process.env['HOME'] = home;
    try {
      assert.ok(!userCacheDirectory(environment).startsWith(home));
    } finally {
      process.env['HOME'] = HOME;
    }
  });
});
