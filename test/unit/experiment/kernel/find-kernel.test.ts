import { strict as assert } from 'node:assert';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  kernelBuildHint,
  listBuiltKernels,
  listCachedKernels,
  findKernel,
  findKernelByDigest,
} from '../../../../src/experiment/kernel/find-kernel.ts';
import type { EmbeddedKernel, KernelInfo } from '../../../../src/experiment/kernel/find-kernel.ts';
import { kernelCacheDirectory } from '../../../../src/experiment/kernel/package-paths.ts';
import { kernelRecipeDigest } from '../../../../src/experiment/kernel/recipe.ts';

describe('kernels in the cache', () => {
  const originalCacheHome = process.env['XDG_CACHE_HOME'];
  const originalSeries = process.env['CHAOS_KERNEL_SERIES'];
  let cache = '';

  beforeEach(() => {
    cache = mkdtempSync(join(tmpdir(), 'cache-'));
    process.env['XDG_CACHE_HOME'] = cache;
    delete process.env['CHAOS_KERNEL_SERIES'];
  });

  afterEach(() => {
    if (originalCacheHome === undefined) delete process.env['XDG_CACHE_HOME'];
    else process.env['XDG_CACHE_HOME'] = originalCacheHome;
    if (originalSeries === undefined) delete process.env['CHAOS_KERNEL_SERIES'];
    else process.env['CHAOS_KERNEL_SERIES'] = originalSeries;
    rmSync(cache, { recursive: true, force: true });
  });

  function addKernel(info: Partial<KernelInfo> & { readonly digest: string }): void {
    const complete: KernelInfo = {
      schema: 'chaos.kernel/1',
      recipe: kernelRecipeDigest(),
      binary: `hash of ${info.digest}`,
      version: '7.3.4-1',
      seccomp: true,
      builtAt: '2026-11-21T00:00:00.000Z',
      buildSeconds: 300,
      ...info,
    };
    const directory = join(kernelCacheDirectory(), info.digest);
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'info.json'), JSON.stringify(complete));
  }

  /** Excludes any kernels in the shared cache. */
  const listTestKernels = (): readonly EmbeddedKernel[] =>
    listBuiltKernels().filter((kernel) => kernel.path.startsWith(cache));
  const countTestKernels = (): number =>
    listCachedKernels().filter(({ directory }) => directory.startsWith(cache)).length;

  it('finds none in an empty cache', () => {
    assert.deepEqual(listTestKernels(), []);
    assert.equal(countTestKernels(), 0);
  });

  it('lists the kernels of this recipe newest first, and ignores other recipes', () => {
    addKernel({ digest: 'old', version: '7.9.1-1', seccomp: true });
    addKernel({ digest: 'new', version: '7.10.1-1' });
    addKernel({ digest: 'other', version: '9.9.9-1', recipe: 'another' });
    assert.deepEqual(
      listTestKernels().map((kernel) => kernel.digest),
      ['hash of new', 'hash of old'],
    );
    assert.equal(listTestKernels()[0]?.path, join(cache, 'chaos', 'kernel', 'new', 'linux'));
    assert.equal(countTestKernels(), 3);
  });

  it('uses the series in CHAOS_KERNEL_SERIES, unless a kernel is requested by its digest', async () => {
    addKernel({ digest: 'new', version: '7.3.999-1' });
    addKernel({ digest: 'lts', version: '6.12.999-1' });
    addKernel({ digest: 'full', version: '6.12.999-1', recipe: kernelRecipeDigest('full') });
    assert.equal((await findKernel())?.digest, 'hash of new');
    process.env['CHAOS_KERNEL_SERIES'] = '6.12';
    assert.equal((await findKernel())?.digest, 'hash of lts');
    assert.equal((await findKernel('full'))?.digest, 'hash of full');
    assert.equal((await findKernel('lab', ['hash of new']))?.digest, 'hash of new');
    assert.equal(findKernelByDigest('hash of new')?.version, '7.3.999-1');
    assert.equal(kernelBuildHint('full'), 'chaos kernel build --full --series 6.12');
  });

  it('rejects an untested series in CHAOS_KERNEL_SERIES', () => {
    process.env['CHAOS_KERNEL_SERIES'] = '6.1';
    assert.throws(() => listBuiltKernels(), { code: 'usage', hint: 'use 7.3 or 6.12' });
  });

  it('ignores unfinished builds', () => {
    mkdirSync(join(kernelCacheDirectory(), 'build'), { recursive: true });
    mkdirSync(join(kernelCacheDirectory(), 'abc.new'), { recursive: true });
    assert.deepEqual(listTestKernels(), []);
  });
});
