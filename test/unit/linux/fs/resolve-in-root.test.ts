import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { resolveInRoot } from '../../../../src/linux/fs/resolve-in-root.ts';

describe('resolveInRoot', () => {
  let root = '';
  before(() => {
    root = mkdtempSync(join(tmpdir(), 'root-'));
    for (const name of ['run', 'etc/frr', 'var']) mkdirSync(join(root, name), { recursive: true });
    symlinkSync('/run', join(root, 'var/run'));
    symlinkSync('../etc', join(root, 'var/conf'));
    symlinkSync('/../../../etc/passwd', join(root, 'etc/out'));
    symlinkSync('loop', join(root, 'loop'));
  });
  after(() => {
    rmSync(root, { recursive: true });
  });

  it('resolves symlinks as a process inside the root would', () => {
    assert.equal(resolveInRoot(root, '/etc/frr/frr.conf'), `${root}/etc/frr/frr.conf`);
    assert.equal(resolveInRoot(root, '/var/run/x'), `${root}/run/x`);
    assert.equal(resolveInRoot(root, '/var/conf/./frr//x'), `${root}/etc/frr/x`);
    assert.equal(resolveInRoot(root, '/'), root);
  });

  it('never escapes the root', () => {
    assert.equal(resolveInRoot(root, '/etc/out'), `${root}/etc/passwd`);
    assert.equal(resolveInRoot(root, '/../../etc'), `${root}/etc`);
  });

  it('keeps missing components unchanged and rejects a symlink loop', () => {
    assert.equal(resolveInRoot(root, '/new/dir/file'), `${root}/new/dir/file`);
    assert.throws(() => resolveInRoot(root, '/loop/x'), /too many symbolic links/);
  });
});
