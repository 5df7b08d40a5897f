import { strict as assert } from 'node:assert';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { findKernel } from '../../../src/experiment/kernel/find-kernel.ts';
import { checkKernelBoots, findBootFailure } from '../../../src/experiment/kernel/host/boot-check.ts';
import { useTempDirectory } from '../../scratch.ts';
import { assertRunPassed } from '../run/assert-run-passed.ts';
import { compileProgram } from './compile-program.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));

/** It needs no netem, so every host kernel can run it. */
const SCENARIO = `
name: cut
lab: ${root}labs/two-nodes/two-nodes.clab.yml
probes: { ping: { icmp: { from: left, to: right } } }
ready: { that: [ping.ok] }
timeline: [{ id: cut, at: 0s, for: 1s, black-hole: { link: wire } }]
recovery: 2s
expect: [{ name: the ping recovers, back: ping.answered, of: cut.end, within: 2s }]
`;

const LINUX_6_1 = ['-DCALL=SYS_memfd_create', '-DFLAG=0x10', '-DERROR=EINVAL'];
const LINUX_5_8 = ['-DCALL=SYS_close_range', '-DERROR=ENOSYS'];
const MEMFD_NOEXEC = ['-DCALL=SYS_memfd_create', '-DFLAG=0x10', '-DERROR=EACCES'];

describe('chaos on an imitation of another host', () => {
  const directory = useTempDirectory();

  function chaosOn(host: readonly string[], argv: readonly string[]) {
    const cwd = directory.path();
    writeFileSync(join(cwd, 'cut.yml'), SCENARIO);
    const command = [process.execPath, join(root, 'dist/cli/main.js'), ...argv];
    return execa(compileProgram('fail-call', cwd, host), command, { cwd, all: true, reject: false });
  }

  /** Returns the installed kernel behind a shell script, which receives it as "$0". */
  async function wrapKernel(script: string) {
    const kernel = await findKernel();
    assert.ok(kernel?.warp, 'no built kernel was found: run chaos kernel build');
    const path = join(directory.path(), 'kernel');
    writeFileSync(path, `#!/bin/sh\n${script.replace('$0', kernel.path)}\n`, { mode: 0o755 });
    return { ...kernel, path };
  }

  it('runs a lab without MFD_EXEC, as on Debian 12', async () => {
    const { exitCode, all } = await chaosOn(LINUX_6_1, ['run', './cut.yml', '--clock', 'warp']);
    assert.equal(exitCode, 0, all);
  });

  it('boots with ptrace on a CPU with AMX', async () => {
    const library = compileProgram('amx-registers', directory.path(), ['-shared', '-fPIC']);
    const kernel = await wrapKernel(`LD_PRELOAD=${library} exec "$0" "$@"`);
    assert.equal((await checkKernelBoots({ ...kernel, seccomp: false })).problem, undefined);
  });

  it('reports a boot that hangs or ends without output', async () => {
    assert.equal((await checkKernelBoots(await wrapKernel('exec sleep infinity'), 100)).problem, 'it hangs');
    assert.equal(await findBootFailure(await wrapKernel('kill -KILL $$')), 'it ended with SIGKILL');
  });

  describe('a hardened service', () => {
    /** Runs a script in a private mount namespace, where `chaos` is a command. */
    function runScript(script: string) {
      const cwd = directory.path();
      writeFileSync(join(cwd, 'cut.yml'), SCENARIO);
      const prelude = `chaos() { "${process.execPath}" "${root}dist/cli/main.js" "$@"; }`;
      return execa('unshare', ['--mount', 'sh', '-ec', `${prelude}\n${script}`], { cwd, all: true, reject: false });
    }

    before(function () {
      if (process.getuid?.() !== 0) this.skip();
    });

    for (const call of ['mount', 'capset', 'ptrace']) {
      it(`rejects a run if a filter kills the callers of ${call}`, async () => {
        const { exitCode, all } = await chaosOn([`-DCALL=SYS_${call}`], ['run', './cut.yml']);
        assert.equal(exitCode, 69, all);
        assert.match(all, new RegExp(`the system call ${call}, .*\\n +hint: .*SystemCallErrorNumber=EPERM`));
      });
    }

    for (const [call, error, kernel, hint] of [
      ['capset', 'EPERM', 'auto', /SystemCallFilter=.*capset/],
      ['sched_setaffinity', 'EPERM', 'auto', /SystemCallFilter=.*sched_setaffinity/],
      ['socket', 'EAFNOSUPPORT', 'host', /RestrictAddressFamilies=/],
    ] as const) {
      it(`rejects a run if a filter denies ${call}`, async () => {
        const filter = [`-DCALL=SYS_${call}`, `-DERROR=${error}`];
        const { exitCode, all } = await chaosOn(filter, ['run', './cut.yml', '--kernel', kernel]);
        assert.equal(exitCode, 69, all);
        assert.match(all, hint);
      });
    }

    it('runs a lab if mount returns an error and /proc shows only processes', async () => {
      const filter = compileProgram('fail-call', directory.path(), ['-DCALL=SYS_mount', '-DERROR=EPERM']);
      const { exitCode, all } = await runScript(`
        mount -t proc -o subset=pid proc /proc
        ${filter} "${process.execPath}" "${root}dist/cli/main.js" run ./cut.yml`);
      assert.equal(exitCode, 0, all);
    });

    it('runs a lab on the host kernel from a directory below /run @extended', async () => {
      const { exitCode, all } = await runScript(`
        mount -t tmpfs runner /run
        mount --mkdir --bind . /run/runner
        cd /run/runner
        chaos run ./cut.yml --kernel host --out run`);
      const report = JSON.parse(readFileSync(join(directory.path(), 'run/report.json'), 'utf8'));
      assertRunPassed(report, { code: exitCode, output: all });
    });

    it('names a read-only directory that cannot hold the memory of the embedded kernel', async () => {
      const { exitCode, all } = await runScript(`
        mount -t tmpfs -o noexec none /dev/shm
        mkdir read-only && mount -t tmpfs -o ro none read-only
        mount --bind /var/tmp /var/tmp && mount -o remount,bind,noexec /var/tmp
        TMPDIR=$PWD/read-only XDG_RUNTIME_DIR= chaos run ./cut.yml --kernel embedded`);
      assert.equal(exitCode, 69, all);
      assert.match(all, /\/dev\/shm is mounted noexec, .*read-only is not a writable directory.*\n +hint: set TMPDIR/);
    });

    it('ends a run as inconclusive if /dev/shm runs out of space', async () => {
      const step = '{ id: fill, at: 1h, act: { as: left, argv: [dd, if=/dev/zero, of=/tmp/data, bs=4M, count=225] } }';
      const scenario = `name: fill\nlab: ${root}labs/two-nodes/two-nodes.clab.yml\ntimeline: [${step}]`;
      writeFileSync(join(directory.path(), 'fill.yml'), scenario);
      const { exitCode, all } = await runScript(`
        mount -t tmpfs -o size=3g none /dev/shm
        CHAOS_CHECKPOINTS=off chaos run ./fill.yml --clock warp --out run &
        while kill -0 $! && ! grep -qs engine-started run/host.ndjson; do sleep 0.01; done
        mount -o remount,size=600m /dev/shm
        wait $!`);
      assert.equal(exitCode, 2, all);
      assert.match(all, /usually \/dev\/shm\) is full/);
      assert.doesNotMatch(all, /internal error/);
    });

    it('completes chaos doctor without a temporary directory @extended', async () => {
      const { exitCode, all } = await runScript('TMPDIR=$PWD/missing chaos doctor ./cut.yml');
      assert.equal(exitCode, 0, all);
      assert.match(all, /missing is not a writable directory/);
    });
  });

  describe('an embedded kernel that cannot boot', () => {
    before(async function () {
      // The 6.12 series needs neither of the failing system calls.
      if ((await findKernel())?.seccomp === false) this.skip();
    });

    it('is replaced by the host kernel, with the reason', async () => {
      const { exitCode, all } = await chaosOn(LINUX_5_8, ['run', './cut.yml', '--out', 'run']);
      assert.match(all, /host kernel, real time: the embedded kernel does not boot on this machine \(SECCOMP/);
      const report = JSON.parse(readFileSync(join(directory.path(), 'run/report.json'), 'utf8'));
      assertRunPassed(report, { code: exitCode, output: all });
    });

    for (const option of ['--kernel=embedded', '--clock=warp']) {
      it(`is not replaced with ${option}`, async () => {
        const { exitCode, all } = await chaosOn(MEMFD_NOEXEC, ['run', './cut.yml', option]);
        assert.equal(exitCode, 69, all);
        assert.match(all, /does not boot on this machine \(.*vm\.memfd_noexec\)\n +hint: /);
      });
    }

    it('is reported by chaos doctor', async () => {
      assert.match((await chaosOn(LINUX_5_8, ['doctor'])).all, /embedded kernel .*SECCOMP/);
    });
  });
});
