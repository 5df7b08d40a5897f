import assert from 'node:assert/strict';
import {
  findLockDifferences,
  matchesAddedPackages,
  extendedImageName,
  packagesNotInImage,
  extendedImageRecipeDigest,
} from '../../../../src/lab/image/debian/added-packages.ts';

const haproxy = { version: '2.6.12-1', sha256: 'a'.repeat(64) };
const lua = { version: '5.3.6-2', sha256: 'b'.repeat(64) };
const baseImage = {
  name: 'keepalived',
  layers: ['1', '2'],
  release: 'bookworm',
  packages: {},
  config: {},
};
const request = { baseImage, packages: ['haproxy'] };
const added = { haproxy, lua };
const manifest = { ...baseImage, name: 'x', recipe: extendedImageRecipeDigest(request, added), added };

describe('images with added packages', () => {
  it('omits packages that the image or the base already has', () => {
    assert.deepEqual(packagesNotInImage('keepalived', ['curl', 'haproxy', 'keepalived']), ['haproxy']);
  });

  it('names the image after its packages, and shortens a long name', () => {
    assert.equal(extendedImageName(request), 'keepalived+haproxy');
    const manyPackages = Array.from({ length: 50 }, (_, n) => `package-${n}`);
    const [longName, otherLongName] = [manyPackages, [...manyPackages, 'zsh']].map((packages) =>
      extendedImageName({ baseImage, packages }),
    );
    assert.ok(longName.length < 100);
    assert.notEqual(longName, otherLongName);
  });

  it('does not match a different lower image, package list or package file', () => {
    assert.ok(matchesAddedPackages(manifest, request, {}));
    assert.ok(!matchesAddedPackages(manifest, { ...request, packages: ['haproxy', 'zsh'] }, {}));
    assert.ok(!matchesAddedPackages(manifest, { ...request, baseImage: { ...baseImage, layers: ['1', '3'] } }, {}));
    assert.ok(!matchesAddedPackages(manifest, { ...request, baseImage: { ...baseImage, release: 'trixie' } }, {}));
    assert.ok(!matchesAddedPackages({ ...manifest, added: { haproxy } }, request, {}));
    assert.ok(!matchesAddedPackages(baseImage, request, {}));
  });

  it('matches only if it has no other version of a locked package', () => {
    assert.ok(matchesAddedPackages(manifest, request, { haproxy, zsh: lua }));
    const newer = { ...haproxy, version: '2.6.12-2' };
    assert.ok(!matchesAddedPackages(manifest, request, { haproxy: newer }));
    assert.deepEqual(findLockDifferences(added, { haproxy: newer, lua }), [
      { name: 'haproxy', locked: newer, actual: haproxy },
    ]);
    const tampered = { ...lua, sha256: 'c'.repeat(64) };
    assert.deepEqual(findLockDifferences(added, { lua: tampered }), [{ name: 'lua', locked: tampered, actual: lua }]);
  });
});
