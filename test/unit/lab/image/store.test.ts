import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DPKG_STATUS_PATH } from '../../../../src/lab/image/debian/dpkg-status.ts';
import { parseSnapshotTime, readLockTimes } from '../../../../src/lab/image/locks/lock-times.ts';
import { lockFileName, getPackageLock } from '../../../../src/lab/image/locks/package-lock.ts';
import { RECIPES } from '../../../../src/lab/image/recipes.ts';
import { manifestFileName, listUsableImagesIn } from '../../../../src/lab/image/store/store.ts';
import { RELEASES } from '../../../../src/model/service/release.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('stored images in snapshot mode', () => {
  const { path } = useTempDirectory();

  function store(name: string, version: string): void {
    const manifest = { name, layers: [name], release: 'bookworm', packages: {}, config: {} };
    const files = {
      [join('images', manifestFileName(manifest))]: JSON.stringify(manifest),
      [join('layers', name, DPKG_STATUS_PATH)]: `Package: libexpat1\nVersion: ${version}\n`,
    };
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(join(path(), file)), { recursive: true });
      writeFileSync(join(path(), file), text);
    }
  }

  it('skips an image in which a locked version was replaced', () => {
    store('bird', getPackageLock('bookworm').packages.libexpat1.version);
    store('frr', '99');
    const usable = (environment) => listUsableImagesIn(path(), environment).map(({ name }) => name);
    assert.deepEqual(usable({}), ['bird', 'frr']);
    assert.deepEqual(usable({ CHAOS_DEBIAN_SNAPSHOT: 'http://127.0.0.1:1' }), ['bird']);
  });

  it('finds the builds of one image, but not those of an image whose name starts in the same way', () => {
    for (const name of ['linux', 'linux+chrony', 'frr']) store(name, '1');
    const find = (wanted) => listUsableImagesIn(path(), {}, wanted).map(({ name }) => name);
    assert.deepEqual([find('linux'), find('linux+chrony'), find('bird')], [['linux'], ['linux+chrony'], []]);
  });

  it('has a snapshot time for every built-in lock', () => {
    const files = readdirSync(new URL('../../../../src/lab/image', import.meta.url));
    for (const release of RELEASES) {
      const images = Object.keys(RECIPES).filter((name) => files.includes(lockFileName(release, name)));
      const times = readLockTimes(release, images).filter((time) => parseSnapshotTime(time) > 0);
      assert.equal(times.length, images.length + 1);
    }
  });
});
