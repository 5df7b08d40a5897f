import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { CachedListing } from '../../../../../src/base/linux/fs/cached-listing.ts';
import { ConfinedPath } from '../../../../../src/base/linux/fs/confined-path.ts';

describe('CachedListing', () => {
  let root = '';
  let listing: CachedListing;
  const list = () => listing.list(new ConfinedPath(root, '/run/frr'), performance.now() * 1e6);
  /** Polls until the listing is reused. */
  async function settle() {
    list();
    await wait(25);
    return list();
  }

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'root-'));
    listing = new CachedListing();
  });
  afterEach(() => rmSync(root, { recursive: true }));

  it('reuses a listing until the directory changes or is replaced', async () => {
    assert.deepEqual(await settle(), []);
    mkdirSync(join(root, 'run/frr'), { recursive: true });
    assert.equal(await settle(), list());
    for (const name of ['a', 'b', 'c']) {
      writeFileSync(join(root, 'run/frr', name), '');
      assert.ok(list().includes(name), 'sees each change within a clock tick');
    }
    await settle();
    renameSync(join(root, 'run'), join(root, 'old'));
    mkdirSync(join(root, 'run/frr'), { recursive: true });
    assert.deepEqual(list(), []);
  });

  it('sees changes behind an absolute symbolic link', async () => {
    mkdirSync(join(root, 'run'));
    mkdirSync(join(root, 'sockets'));
    symlinkSync('/sockets', join(root, 'run/frr'));
    await settle();
    writeFileSync(join(root, 'sockets/a'), '');
    assert.deepEqual(list(), ['a']);
  });
});
