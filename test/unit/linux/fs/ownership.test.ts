import assert from 'node:assert/strict';
import { chmodSync, chownSync, constants, linkSync, lstatSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  isTrustedDirectory,
  makePrivateDirectory,
  listOwnedEntries,
  openOwnedFile,
} from '../../../../src/linux/fs/ownership.ts';
import { userRuntimePath, runtimeDirectory } from '../../../../src/linux/paths/runtime-directory.ts';
import { asUser } from '../../../as-user.ts';
import { useTempDirectory } from '../../../scratch.ts';

/** The first UID is in every Debian passwd(5) file, and the second is in none. */
const NOBODY = 65534;
const UNKNOWN = 64321;

describe('ownership checks', () => {
  const base = useTempDirectory();
  const at = (name: string): string => join(base.path(), name);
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
      makePrivateDirectory(at('a/labs'));
      assert.equal(lstatSync(at('a/labs')).mode & 0o777, 0o700);
      makePrivateDirectory(at('a/labs'));
    } finally {
      process.umask(umask);
    }
  });

  it("rejects another user's directory and names the owner", function () {
    requireRoot(this);
    mkdirSync(at('labs'));
    writeFileSync(at('labs/planted'), '');
    for (const [owner, name] of [
      [NOBODY, 'nobody'],
      [UNKNOWN, String(UNKNOWN)],
    ] as const) {
      chownSync(at('labs'), owner, owner);
      const message = new RegExp(`cannot use .*labs: it is a directory owned by user ${name}`);
      assert.throws(
        () => makePrivateDirectory(at('labs')),
        expectedError(message, `mv ${at('labs')} ${at('labs')}.old`),
      );
      assert.deepEqual(listOwnedEntries(at('labs')), []);
    }
  });

  it('suggests another location if the user cannot move the directory', function () {
    requireRoot(this);
    chmodSync(base.path(), 0o1777);
    mkdirSync(at('labs'));
    const error = expectedError(/owned by user root/, 'export XDG_RUNTIME_DIR=$(mktemp -d)');
    assert.throws(() => asUser(UNKNOWN, () => makePrivateDirectory(at('labs'))), error);
    chownSync(base.path(), UNKNOWN, UNKNOWN);
    const movableError = expectedError(/owned by user root/, `mv ${at('labs')} ${at('labs')}.old`);
    assert.throws(() => asUser(UNKNOWN, () => makePrivateDirectory(at('labs'))), movableError);
  });

  it('rejects symlinks and hard links', () => {
    mkdirSync(at('real'), { mode: 0o700 });
    writeFileSync(at('real/run'), '', { mode: 0o600 });
    symlinkSync(at('real'), at('labs'));
    assert.throws(() => makePrivateDirectory(at('labs')), /labs: it is a link owned by user/);
    assert.deepEqual(listOwnedEntries(at('labs')), []);
    symlinkSync('run', at('real/link'));
    assert.deepEqual(listOwnedEntries(at('real')), ['run']);
    symlinkSync('real/run', at('journal'));
    linkSync(at('real/run'), at('second'));
    for (const name of ['journal', 'second']) {
      assert.throws(() => openOwnedFile(at(name), constants.O_RDONLY), /is a link owned by user/);
    }
  });

  it('rejects a directory that other users can write to', () => {
    mkdirSync(at('labs'));
    chmodSync(at('labs'), 0o777);
    const error = expectedError(/labs is writable by other users/, `chmod go-w ${at('labs')}`);
    assert.throws(() => makePrivateDirectory(at('labs')), error);
    assert.throws(() => listOwnedEntries(at('labs')), error);
  });

  it('omits entries that belong to other users', function () {
    requireRoot(this);
    for (const name of ['mine', 'theirs']) mkdirSync(at(name));
    chownSync(at('theirs'), NOBODY, NOBODY);
    assert.deepEqual(listOwnedEntries(base.path()), ['mine']);
    assert.deepEqual(listOwnedEntries(at('nowhere')), []);
  });

  it('uses XDG_RUNTIME_DIR only if it belongs to this user', function () {
    requireRoot(this);
    mkdirSync(at('ann'), { mode: 0o700 });
    const environment = { XDG_RUNTIME_DIR: at('ann') };
    assert.equal(runtimeDirectory(environment), at('ann'));
    assert.equal(userRuntimePath(environment, 'chaos-labs'), at('ann/chaos-labs'));
    chownSync(at('ann'), UNKNOWN, UNKNOWN);
    assert.equal(runtimeDirectory(environment), undefined);
    assert.match(userRuntimePath(environment, 'chaos-labs'), /\/chaos-labs-0$/);
    // The parent's owner could move root's directory away.
    mkdirSync(at('ann/root'), { mode: 0o700 });
    assert.equal(runtimeDirectory({ XDG_RUNTIME_DIR: at('ann/root') }), undefined);
    assert.equal(runtimeDirectory({ XDG_RUNTIME_DIR: 'relative' }), undefined);
    assert.equal(runtimeDirectory({ XDG_RUNTIME_DIR: at('nowhere') }), undefined);
  });

  it('trusts a world-writable directory only if it has the sticky bit', () => {
    mkdirSync(at('shared'));
    for (const [mode, isSafe] of [
      [0o777, false],
      [0o1777, true],
      [0o755, true],
    ] as const) {
      chmodSync(at('shared'), mode);
      assert.equal(isTrustedDirectory(at('shared')), isSafe, mode.toString(8));
    }
  });
});
