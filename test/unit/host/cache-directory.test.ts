import assert from 'node:assert/strict';
import { chownSync, mkdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { cacheOf, ownCache, SHARED_CACHE } from '../../../src/host/cache-directory.ts';
import { scratch } from '../../scratch.ts';

describe('the cache directory', () => {
  const base = scratch();
  const isRoot = process.getuid?.() === 0;

  it('uses XDG_CACHE_HOME if it is an absolute path', () => {
    const given = join(base.path(), 'not', 'yet');
    assert.equal(cacheOf({ XDG_CACHE_HOME: given }), join(given, 'chaos'));
    const otherwise = isRoot ? SHARED_CACHE : join(homedir(), '.cache', 'chaos');
    assert.equal(cacheOf({ XDG_CACHE_HOME: 'cache' }), otherwise);
    assert.equal(cacheOf({}), otherwise);
  });

  it("ignores another user's directory when running as root", function () {
    if (!isRoot) this.skip();
    const home = join(base.path(), 'ann');
    mkdirSync(home);
    chownSync(home, 65534, 65534);
    const environment = { XDG_CACHE_HOME: join(home, '.cache') };
    assert.equal(cacheOf(environment), SHARED_CACHE);
    const { HOME } = process.env;
    process.env['HOME'] = home;
    try {
      assert.ok(!ownCache(environment).startsWith(home));
    } finally {
      process.env['HOME'] = HOME;
    }
  });
});
