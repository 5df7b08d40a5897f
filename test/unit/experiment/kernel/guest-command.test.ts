import { strict as assert } from 'node:assert';
import type { EmbeddedKernel } from '../../../../src/experiment/kernel/find-kernel.ts';
import { buildKernelArguments, buildKernelEnvironment } from '../../../../src/experiment/kernel/guest-command.ts';

const kernel: EmbeddedKernel = {
  path: '/home/somebody/.cache/chaos/kernel/0123/linux',
  digest: '0123',
  version: '7.3.4',
  source: 'built',
  warp: true,
  wires: true,
  seccomp: true,
};
const engine = ['/chaos/dist/experiment/engine/engine-main.js', '/run-dir'];

describe('the command line of the embedded kernel', () => {
  it("makes the machine's mount use the old system call, before the first mount", () => {
    const argv = buildKernelArguments({ kernel, clock: 'real', memoryMb: 64, engine });
    assert.ok(argv.slice(0, argv.indexOf('--')).includes('LIBMOUNT_FORCE_MOUNT2=always'));
  });

  it('contains no machine-specific paths', () => {
    const line = buildKernelArguments({ kernel, clock: 'warp', memoryMb: 2048, engine }).join(' ');
    const paths = line.match(/\/[\w./-]+/g) ?? [];
    const known = /^\/(dev\/root|proc\/self\/fd\/\d\/\.|bin\/sh|mnt|mnt\/guest-init\.sh|node\/node)$/;
    const unknown = paths.filter((path) => !known.test(path) && !engine.includes(path));
    assert.deepEqual(unknown, []);
  });

  it('skips idle time only with the warp clock', () => {
    const warp = buildKernelArguments({ kernel, clock: 'warp', memoryMb: 64, engine });
    const real = buildKernelArguments({ kernel, clock: 'real', memoryMb: 64, engine });
    assert.ok(warp.includes('time-travel=inf-cpu'));
    assert.ok(!real.some((word) => word.startsWith('time-travel')));
  });

  it('passes no unsupported options to an unpatched kernel', () => {
    const packaged = { ...kernel, source: 'packaged', warp: false, seccomp: false } as const;
    const words = buildKernelArguments({ kernel: packaged, clock: 'real', memoryMb: 64, engine });
    assert.ok(words.includes('uml_dir=/dev/null'));
    assert.ok(!words.includes('seccomp=on'));
  });

  it('rejects arguments that the kernel would split', () => {
    for (const word of ['a b', 'a"b', '', 'a\nb', "it's"])
      assert.throws(
        () => buildKernelArguments({ kernel, clock: 'warp', memoryMb: 64, engine: [word] }),
        assert.AssertionError,
      );
  });
});

describe('the seed of the embedded kernel', () => {
  it('is hashed, so that consecutive seeds are unrelated', () => {
    const [first, second] = [1, 2].map((seed) => BigInt(buildKernelEnvironment('warp', seed)['UML_SEED'] ?? 0));
    assert.ok(first !== undefined && second !== undefined);
    const differentBits = (first ^ second).toString(2).replaceAll('0', '').length;
    assert.ok(differentBits > 10, `only ${differentBits} bits differ`);
    assert.equal(buildKernelEnvironment('warp', 1)['UML_SEED'], first.toString());
  });

  it('is not set in real time, where runs do not repeat anyway', () => {
    assert.equal(buildKernelEnvironment('real', 1)['UML_SEED'], undefined);
  });
});
