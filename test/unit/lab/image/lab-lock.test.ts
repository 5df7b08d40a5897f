import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../../../../src/base/errors/chaos-error.ts';
import {
  getLockedPackages,
  packageLockPathFor,
  lockFromManifests,
  readLabLock,
  addToLabLock,
  writeLabLock,
} from '../../../../src/lab/image/locks/lab-lock.ts';
import { useTempDirectory } from '../../../scratch.ts';

const haproxy = { version: '2.6.12-1+deb12u4', sha256: 'a'.repeat(64) };
const zsh = { version: '1:5.9-4~x', sha256: 'b'.repeat(64) };
const manifest = { name: 'x', layers: ['1'], release: 'bookworm', packages: {}, config: {} };

describe('lab package lock', () => {
  const { path } = useTempDirectory();
  let lab = '';
  let file = '';
  let locked = {};
  beforeEach(() => {
    lab = join(path(), 'pair.clab.yml');
    file = join(path(), 'pair.clab.lock.json');
    writeFileSync(lab, 'name: pair\n');
    locked = addToLabLock({ file, packages: {} }, { ...manifest, added: { zsh, haproxy } });
  });

  it('is next to the lab file, and absent for a piped lab', () => {
    assert.equal(packageLockPathFor(lab), file);
    assert.equal(packageLockPathFor('-'), undefined);
    assert.equal(packageLockPathFor(join(path(), 'gone.yml')), undefined);
  });

  it('survives writing and reading, and leaves no temporary file', () => {
    assert.deepEqual(readLabLock(lab), { file, packages: {} });
    const messages = [];
    writeLabLock(locked, (line) => messages.push(line));
    assert.match(messages.join(), /locked the package versions in .*pair\.clab\.lock\.json/);
    const read = readLabLock(lab);
    assert.deepEqual(read, locked);
    assert.deepEqual(Object.keys(getLockedPackages(read, 'bookworm')), ['haproxy', 'zsh']);
    assert.deepEqual(getLockedPackages(read, 'trixie'), {});
    assert.deepEqual(readdirSync(path()).sort(), ['pair.clab.lock.json', 'pair.clab.yml']);
  });

  it('is unchanged if all packages are already locked', () => {
    assert.equal(addToLabLock(locked, { ...manifest, added: { zsh } }), locked);
    assert.equal(addToLabLock(locked, manifest), locked);
  });

  it('rejects an invalid file and reports the position', () => {
    writeLabLock(locked, () => undefined);
    const text = readFileSync(file, 'utf8');
    const invalidTexts = [
      [text.replace(haproxy.sha256, 'a'), /^expected a SHA-256 digest/],
      [text.replace(haproxy.version, String.raw`1\nPin: release *`), /^expected a Debian package version/],
      [text.replace('chaos.packages/1', 'chaos.packages/2'), /^expected chaos\.packages\/1$/],
      [text.replace('"haproxy"', '<<<<<<< HEAD\n"haproxy"'), /./],
    ];
    for (const [changed, pattern] of invalidTexts) {
      assert.notEqual(changed, text);
      writeFileSync(file, changed);
      assert.throws(
        () => readLabLock(lab),
        (error) => {
          assert.ok(error instanceof ChaosError);
          assert.equal(error.code, 'invalid');
          assert.match(error.problems[0]?.message ?? '', pattern);
          assert.ok((error.problems[0]?.position.line ?? 0) > 1);
          return true;
        },
      );
    }
  });

  it('can be derived from the images of a run', () => {
    const lock = lockFromManifests([{ ...manifest, added: { zsh } }, manifest, { ...manifest, added: { haproxy } }]);
    assert.deepEqual(getLockedPackages(lock, 'bookworm'), { zsh, haproxy });
    assert.equal(lock.file, undefined);
  });
});
