import assert from 'node:assert/strict';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  checkBasicTools,
  checkBuildTools,
  checkCache,
  checkFaultPrograms,
  checkPrograms,
} from '../../../../src/experiment/kernel/host/doctor-checks.ts';
import { missingBuildPackages } from '../../../../src/experiment/kernel/build/toolchain.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('the checks of chaos doctor', () => {
  const directory = useTempDirectory();
  const userPath = process.env['PATH'];
  afterEach(() => {
    process.env['PATH'] = userPath;
  });

  /** Puts a program that always fails first in PATH. */
  function breakProgram(name: string): string {
    const path = join(directory.path(), name);
    writeFileSync(path, '#!/bin/sh\necho "broken library" >&2\nexit 1\n', { mode: 0o755 });
    process.env['PATH'] = `${directory.path()}:${userPath}`;
    return path;
  }

  it('offers the package of a program that is missing', () => {
    const { ok, fix } = checkPrograms('x', [{ argv: ['no-such-program'], package: 'its-package' }]);
    assert.deepEqual([ok, fix], [false, ['apt-get', 'install', '-y', 'its-package']]);
  });

  it('fails for a program that exists but does not work', () => {
    breakProgram('setpriv');
    const { ok, optional, detail, fix } = checkBasicTools().find(({ name }) => name === 'util-linux');
    assert.deepEqual([ok, optional, fix], [false, false, undefined]);
    assert.equal(detail, 'setpriv failed (broken library)');
  });

  it("does not need sbin in the user's PATH", () => {
    process.env['PATH'] = '/usr/bin:/bin';
    assert.deepEqual(
      checkBasicTools().filter(({ ok }) => !ok),
      [],
    );
  });

  it('runs the program of a fault', () => {
    const path = breakProgram('strace');
    assert.equal(checkFaultPrograms([{ fault: 'disk-slow', path, package: 'strace' }])[0].ok, false);
  });

  it("compiles with the compiler in the user's PATH", function () {
    if (missingBuildPackages().length > 0) this.skip();
    assert.equal(checkBuildTools()[0].ok, true, checkBuildTools()[0].detail);
    breakProgram('gcc');
    const [{ ok, detail }] = checkBuildTools();
    assert.equal(ok, false);
    assert.match(detail, /^gcc failed \(broken library\)/);
  });

  it('writes to the cache and leaves nothing behind', () => {
    assert.equal(checkCache({ XDG_CACHE_HOME: directory.path() }).ok, true);
    assert.deepEqual(readdirSync(directory.path()), []);
  });

  it('fails for a cache that cannot be written', () => {
    writeFileSync(join(directory.path(), 'chaos'), '');
    const { ok, detail } = checkCache({ XDG_CACHE_HOME: directory.path() });
    assert.equal(ok, false);
    assert.match(detail, /XDG_CACHE_HOME/);
  });
});
