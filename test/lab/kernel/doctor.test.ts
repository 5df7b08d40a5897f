import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { listBuiltKernels } from '../../../src/experiment/kernel/find-kernel.ts';
import { useTempDirectory } from '../../scratch.ts';

const main = fileURLToPath(new URL('../../../dist/cli/main.js', import.meta.url));

describe('chaos doctor', () => {
  const directory = useTempDirectory();
  before(function () {
    if (process.getuid?.() !== 0 || listBuiltKernels().length === 0) this.skip();
  });

  /** Runs doctor in a private mount namespace, after the shell commands in `damage`. */
  function doctor(damage: string) {
    const script = `${damage}\nexec "$@" doctor --json two-nodes`;
    const argv = ['--mount', 'sh', '-ec', script, 'sh', process.execPath, main];
    const { status, stdout, stderr } = spawnSync('unshare', argv, {
      cwd: directory.path(),
      encoding: 'utf8',
    });
    assert.notEqual(stdout, '', stderr);
    const checks = Object.fromEntries(JSON.parse(stdout).checks.map((check) => [check.name, check]));
    return { status, checks };
  }

  it('starts a node on each kernel, and notices when one of them cannot', () => {
    writeFileSync(join(directory.path(), 'broken'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
    const { status, checks } = doctor('mount --bind broken "$(PATH=/usr/sbin:/usr/bin command -v chroot)"');
    assert.equal(status, 0);
    assert.equal(checks['a node in the embedded kernel'].ok, true);
    assert.equal(checks["a node on the host's kernel"].ok, false);
    assert.match(checks["a node on the host's kernel"].detail, /chroot/);
    assert.equal(checks['tools for chaos images build'].ok, false);
    assert.match(checks['a kernel for labs'].detail, /the host kernel cannot run labs/);
  });

  it('exits with 69 when the images are missing and cannot be built', () => {
    mkdirSync(join(directory.path(), 'cache'));
    const { status, checks } = doctor(`
      mount -t tmpfs -o ro none cache
      export XDG_CACHE_HOME=$PWD/cache
      [ ! -d /var/cache/chaos/trees ] || mount -t tmpfs none /var/cache/chaos/trees`);
    assert.equal(status, 69);
    assert.equal(checks['cache'].ok, false);
    assert.match(checks["a node on the host's kernel"].detail, /cannot be built: base, engine/);
  });
});
