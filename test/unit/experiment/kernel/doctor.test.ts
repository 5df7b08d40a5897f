import { strict as assert } from 'node:assert';
import { findConfinementProblem } from '../../../../src/experiment/kernel/host/boot-check.ts';
import { collectFixCommands, type DoctorCheck } from '../../../../src/experiment/kernel/host/doctor.ts';
import { checkConfinement } from '../../../../src/experiment/kernel/host/doctor-checks.ts';
import { findProgram } from '../../../../src/experiment/kernel/find-program.ts';
import { requireMemoryDirectory } from '../../../../src/experiment/kernel/host/memory-directory.ts';

describe('doctor', () => {
  it('combines packages into one command and removes duplicate fixes', () => {
    const check = (ok: boolean, ...fix: string[]): DoctorCheck => ({
      name: 'n',
      ok,
      optional: true,
      detail: '',
      fix,
    });
    const install = ['apt-get', 'install', '-y'];
    const commands = collectFixCommands({
      ok: false,
      checks: [
        check(false, ...install, 'nftables', 'frr'),
        check(true, ...install, 'not-needed'),
        check(false, ...install, 'frr', 'bc'),
        check(false, 'chaos', 'kernel', 'build'),
        check(false, 'chaos', 'kernel', 'build'),
      ],
    });
    const sudo = process.getuid?.() === 0 ? [] : ['sudo'];
    assert.deepEqual(commands, [
      [...sudo, ...install, 'bc', 'frr', 'nftables'],
      ['chaos', 'kernel', 'build'],
    ]);
  });
});

describe('collectFixCommands', () => {
  const checks: DoctorCheck[] = [
    { name: 'n', ok: false, optional: true, detail: '', fix: ['chaos', 'kernel', 'build'] },
    {
      name: 'c',
      ok: false,
      optional: true,
      detail: '',
      fix: ['chaos', 'lab', 'containerlab'],
      onlyFor: '--driver containerlab',
    },
  ];

  it('omits fixes that ordinary runs do not need', () => {
    assert.deepEqual(collectFixCommands({ ok: true, checks }), [['chaos', 'kernel', 'build']]);
  });

  it('returns the fixes for an option when that option is given', () => {
    const commands = collectFixCommands({ ok: true, checks }, '--driver containerlab');
    assert.deepEqual(commands, [['chaos', 'lab', 'containerlab']]);
  });
});

describe('findProgram', () => {
  it('finds programs in a given PATH, and ignores files that are not executable', () => {
    assert.equal(findProgram('sh', '/nowhere:/bin'), '/bin/sh');
    assert.equal(findProgram('no-such-program'), undefined);
    assert.equal(findProgram('/etc/passwd'), undefined);
  });
});

describe('requireMemoryDirectory', () => {
  it('rejects a size that no directory can hold, and suggests another directory', () => {
    assert.throws(() => requireMemoryDirectory(2 ** 40), {
      code: 'cannot-run-here',
      hint: /set TMPDIR to a writable directory/,
    });
  });
});

describe('confinement check', () => {
  it('fails when the machine cannot confine the kernel', () => {
    const output = ['Core dump limits :', 'files are not confined: Function not implemented', 'boots'];
    const confinementProblem = findConfinementProblem(output);
    const { ok, detail } = checkConfinement({ warp: true }, { confinementProblem });
    assert.equal(ok, false);
    assert.match(detail, /^files are not confined: Function not implemented: run only labs/);
    assert.equal(checkConfinement({ warp: true }, { confinementProblem: findConfinementProblem(['boots']) }).ok, true);
    assert.equal(checkConfinement({ warp: false }, { confinementProblem: undefined }).ok, false);
  });
});
