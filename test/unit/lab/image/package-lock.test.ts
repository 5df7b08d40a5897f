import assert from 'node:assert/strict';
import {
  compareWithLock,
  getPackageLock,
  formatAptPreferences,
  type PackageLock,
} from '../../../../src/lab/image/locks/package-lock.ts';
import { RECIPES } from '../../../../src/lab/image/recipes.ts';
import { RELEASES } from '../../../../src/model/service/release.ts';

const lock: PackageLock = {
  release: 'bookworm',
  architecture: 'amd64',
  packages: { keepalived: { version: '1:2.2.7-1+b2', sha256: 'aa' } },
};
const file = 'keepalived_1%3a2.2.7-1+b2_amd64.deb';

describe('package lock', () => {
  it('accepts the locked file', () => {
    assert.deepEqual(compareWithLock([{ file, sha256: 'aa' }], lock), {
      versionMismatches: [],
      checksumMismatches: [],
    });
  });

  it('rejects a different file with the locked version', () => {
    const { versionMismatches, checksumMismatches } = compareWithLock([{ file, sha256: 'bb' }], lock);
    assert.deepEqual(versionMismatches, []);
    assert.deepEqual(checksumMismatches, ['keepalived 1:2.2.7-1+b2: sha256 bb, locked aa']);
  });

  it('reports different versions and unlocked packages', () => {
    const files = ['keepalived_1%3a2.2.8-1_amd64.deb', 'constructor_1_all.deb'];
    const { versionMismatches, checksumMismatches } = compareWithLock(
      files.map((name) => ({ file: name, sha256: 'aa' })),
      lock,
    );
    assert.deepEqual(versionMismatches, ['keepalived 1:2.2.8-1 instead of 1:2.2.7-1+b2', 'constructor 1']);
    assert.deepEqual(checksumMismatches, []);
  });

  it('pins its versions for apt', () => {
    const expected = 'Package: keepalived\nPin: version 1:2.2.7-1+b2\nPin-Priority: 1001\n';
    assert.equal(formatAptPreferences({ keepalived: '1:2.2.7-1+b2' }), expected);
  });

  for (const release of RELEASES) {
    it(`locks every package of the built-in images for ${release}`, function () {
      if (process.arch !== 'x64') this.skip();
      const missing = Object.entries(RECIPES).flatMap(([image, recipe]) => {
        const { packages } = getPackageLock(release, image);
        return recipe.packages.filter((name) => !Object.hasOwn(packages, name));
      });
      assert.deepEqual(missing, []);
    });
  }
});
