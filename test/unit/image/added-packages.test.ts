import assert from 'node:assert/strict';
import {
  differencesOf,
  isMadeOf,
  nameWith,
  packagesBeside,
  recipeWith,
} from '../../../src/image/added-packages.ts';

const haproxy = { version: '2.6.12-1', sha256: 'a'.repeat(64) };
const lua = { version: '5.3.6-2', sha256: 'b'.repeat(64) };
const below = {
  name: 'keepalived',
  layers: ['1', '2'],
  release: 'bookworm',
  packages: {},
  config: {},
};
const wanted = { below, packages: ['haproxy'] };
const added = { haproxy, lua };
const tree = { ...below, name: 'x', recipe: recipeWith(wanted, added), added };

describe('images with added packages', () => {
  it('omits packages that the image or the base already has', () => {
    assert.deepEqual(packagesBeside('keepalived', ['curl', 'haproxy', 'keepalived']), ['haproxy']);
  });

  it('names the image after its packages, and shortens a long name', () => {
    assert.equal(nameWith(wanted), 'keepalived+haproxy');
    const many = Array.from({ length: 50 }, (_, n) => `package-${n}`);
    const [one, other] = [many, [...many, 'zsh']].map((packages) => nameWith({ below, packages }));
    assert.ok(one.length < 100);
    assert.notEqual(one, other);
  });

  it('does not match a different lower image, package list or package file', () => {
    assert.ok(isMadeOf(tree, wanted, {}));
    assert.ok(!isMadeOf(tree, { ...wanted, packages: ['haproxy', 'zsh'] }, {}));
    assert.ok(!isMadeOf(tree, { ...wanted, below: { ...below, layers: ['1', '3'] } }, {}));
    assert.ok(!isMadeOf(tree, { ...wanted, below: { ...below, release: 'trixie' } }, {}));
    assert.ok(!isMadeOf({ ...tree, added: { haproxy } }, wanted, {}));
    assert.ok(!isMadeOf(below, wanted, {}));
  });

  it('matches only if it has no other version of a locked package', () => {
    assert.ok(isMadeOf(tree, wanted, { haproxy, zsh: lua }));
    const newer = { ...haproxy, version: '2.6.12-2' };
    assert.ok(!isMadeOf(tree, wanted, { haproxy: newer }));
    assert.deepEqual(differencesOf(added, { haproxy: newer, lua }), [
      { name: 'haproxy', locked: newer, found: haproxy },
    ]);
    const tampered = { ...lua, sha256: 'c'.repeat(64) };
    assert.deepEqual(differencesOf(added, { lua: tampered }), [
      { name: 'lua', locked: tampered, found: lua },
    ]);
  });
});
