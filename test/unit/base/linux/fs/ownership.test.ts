import assert from 'node:assert/strict';
import { chmodSync, chownSync, constants, linkSync, lstatSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  isTrustedDirectory,
  makePrivateDirectory,
  listOwnedEntries,
  openOwnedFile,
} from '../../../../../src/base/linux/fs/ownership.ts';
import { userRuntimePath, runtimeDirectory } from '../../../../../src/base/linux/paths/runtime-directory.ts';
import { asUser } from '../../../../as-user.ts';
import { useTempDirectory } from '../../../../scratch.ts';

/** The first UID is in every Debian passwd(5) file, and the second is in none. */
const NOBODY_UID = 65534;
const UNKNOWN_UID = 64321;

describe('ownership checks', () => {
  const base = useTempDirectory();
  const tempPath = (name: string): string => join(base.path(), name);
  const expectedError = (message: RegExp, hint: string) => ({
    code: 'cannot-run-here',
    message,
    hint,
  });

  /** Only root can change a file's owner and temporarily switch users. */
  function requireRoot(context: Mocha.Context): void {
    if (process.getuid?.() === 0) return;
    assert(process.env['CHAOS_TESTS_SKIP_NOTHING'] === undefined, 'needs root');
    context.skip();
  }

  it('creates a private directory regardless of the umask', () => {
    const umask = process.umask(0);
    try {
      makePrivateDirectory(tempPath('a/labs'));
      assert.equal(lstatSync(tempPath('a/labs')).mode & 0o777, 0o700);
      makePrivateDirectory(tempPath('a/labs'));
    } finally {
      process.umask(umask);
    }
  });

  it("rejects another user's directory and names the owner", function () {
    requireRoot(this);
    mkdirSync(tempPath('labs'));
    writeFileSync(tempPath('labs/planted'), '');
    for (const [owner, name] of [
      [NOBODY_UID, 'nobody'],
      [UNKNOWN_UID, String(UNKNOWN_UID)],
    ] as const) {
      chownSync(tempPath('labs'), owner, owner);
      const message = new RegExp(`cannot use .*labs: it is a directory owned by user ${name}`);
      assert.throws(
        () => makePrivateDirectory(tempPath('labs')),
        expectedError(message, `mv ${tempPath('labs')} ${tempPath('labs')}.old`),
      );
      assert.deepEqual(listOwnedEntries(tempPath('labs')), []);
    }
  });

  it('suggests another location if the user cannot move the directory', function () {
    requireRoot(this);
    chmodSync(base.path(), 0o1777);
    mkdirSync(tempPath('labs'));
    const error = expectedError(/owned by user root/, 'export XDG_RUNTIME_DIR=$(mktemp -d)');
    assert.throws(() => asUser(UNKNOWN_UID, () => makePrivateDirectory(tempPath('labs'))), error);
    chownSync(base.path(), UNKNOWN_UID, UNKNOWN_UID);
    const movableError = expectedError(/owned by user root/, `mv ${tempPath('labs')} ${tempPath('labs')}.old`);
    assert.throws(() => asUser(UNKNOWN_UID, () => makePrivateDirectory(tempPath('labs'))), movableError);
  });

  it('rejects symlinks and hard links', () => {
    mkdirSync(tempPath('real'), { mode: 0o700 });
    writeFileSync(tempPath('real/run'), '', { mode: 0o600 });
    symlinkSync(tempPath('real'), tempPath('labs'));
    assert.throws(() => makePrivateDirectory(tempPath('labs')), /labs: it is a link owned by user/);
    assert.deepEqual(listOwnedEntries(tempPath('labs')), []);
    symlinkSync('run', tempPath('real/link'));
    assert.deepEqual(listOwnedEntries(tempPath('real')), ['run']);
    symlinkSync('real/run', tempPath('journal'));
    linkSync(tempPath('real/run'), tempPath('second'));
    for (const name of ['journal', 'second']) {
      assert.throws(() => openOwnedFile(tempPath(name), constants.O_RDONLY), /is a link owned by user/);
    }
  });

  it('rejects a directory that other users can write to', () => {
    mkdirSync(tempPath('labs'));
    chmodSync(tempPath('labs'), 0o777);
    const error = expectedError(/labs is writable by other users/, `chmod go-w ${tempPath('labs')}`);
    assert.throws(() => makePrivateDirectory(tempPath('labs')), error);
    assert.throws(() => listOwnedEntries(tempPath('labs')), error);
  });

  it('omits entries that belong to other users', function () {
    requireRoot(this);
    for (const name of ['mine', 'theirs']) mkdirSync(tempPath(name));
    chownSync(tempPath('theirs'), NOBODY_UID, NOBODY_UID);
    assert.deepEqual(listOwnedEntries(base.path()), ['mine']);
    assert.deepEqual(listOwnedEntries(tempPath('nowhere')), []);
  });

  it('uses XDG_RUNTIME_DIR only if it belongs to this user', function () {
    requireRoot(this);
    mkdirSync(tempPath('ann'), { mode: 0o700 });
    const environment = { XDG_RUNTIME_DIR: tempPath('ann') };
    assert.equal(runtimeDirectory(environment), tempPath('ann'));
    assert.equal(userRuntimePath(environment, 'chaos-labs'), tempPath('ann/chaos-labs'));
    chownSync(tempPath('ann'), UNKNOWN_UID, UNKNOWN_UID);
    assert.equal(runtimeDirectory(environment), undefined);
    assert.match(userRuntimePath(environment, 'chaos-labs'), /\/chaos-labs-0$/);
    // The parent's owner could move root's directory away.
    mkdirSync(tempPath('ann/root'), { mode: 0o700 });
    assert.equal(runtimeDirectory({ XDG_RUNTIME_DIR: tempPath('ann/root') }), undefined);
    assert.equal(runtimeDirectory({ XDG_RUNTIME_DIR: 'relative' }), undefined);
    assert.equal(runtimeDirectory({ XDG_RUNTIME_DIR: tempPath('nowhere') }), undefined);
  });

  it('trusts a world-writable directory only if it has the sticky bit', () => {
    mkdirSync(tempPath('shared'));
    for (const [mode, isSafe] of [
      [0o777, false],
      [0o1777, true],
      [0o755, true],
    ] as const) {
      chmodSync(tempPath('shared'), mode);
      assert.equal(isTrustedDirectory(tempPath('shared')), isSafe, mode.toString(8));
    }
  });
});
