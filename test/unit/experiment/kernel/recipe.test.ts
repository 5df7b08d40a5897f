import { strict as assert } from 'node:assert';
import { readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import {
  kernelBuildDigest,
  readRecipeConfig,
  kernelRecipeDigest,
  recipeDirectory,
  listRecipePatches,
} from '../../../../src/experiment/kernel/recipe.ts';
import { KERNEL_SERIES } from '../../../../src/experiment/kernel/series.ts';

const allPatches = (): string[] => KERNEL_SERIES.flatMap(({ name }) => listRecipePatches(name));

describe('the kernel recipe', () => {
  it('has one patch of each number for each series', () => {
    const numbers = [...new Set(allPatches().map((path) => basename(path).slice(0, 4)))].sort();
    assert.deepEqual(
      numbers,
      numbers.map((_, k) => String(k + 1).padStart(4, '0')),
    );
    assert.ok(numbers.length >= 12);
    for (const { name } of KERNEL_SERIES) {
      const third = basename(listRecipePatches(name)[2] ?? '');
      assert.equal(third, `0003-no-host-time-stamp-counter.for-${name}.patch`);
    }
  });

  it('has no patch that no series uses', () => {
    const files = readdirSync(recipeDirectory).filter((name) => name.endsWith('.patch'));
    assert.deepEqual(new Set(allPatches().map((path) => basename(path))), new Set(files));
  });

  it('applies a patch that is marked "only" to just its series', () => {
    const hasBackport = (series: string): boolean =>
      listRecipePatches(series).some((path) => path.endsWith('pidfd-exit-status.only-6.12.patch'));
    assert.deepEqual(['6.12', '7.3'].map(hasBackport), [true, false]);
  });

  it('rejects a series that lacks a variant', () => {
    assert.throws(() => listRecipePatches('7.2'), /patch 0003 has 0 variants for Linux 7\.2/);
  });

  it('has a diff header in each patch', () => {
    for (const path of allPatches()) assert.match(readFileSync(path, 'utf8'), /^--- a\/.*\n\+\+\+ b\//m, path);
  });

  it('has no entropy source other than the seed', () => {
    const config = readRecipeConfig('lab');
    assert.match(config, /^CONFIG_UML_RANDOM=n$/m);
    assert.match(config, /^CONFIG_HW_RANDOM=n$/m);
  });

  it('includes the lab configuration in the full one, which has a different digest', () => {
    assert.ok(readRecipeConfig('full').startsWith(readRecipeConfig('lab')));
    assert.match(readRecipeConfig('full'), /^CONFIG_BPF_SYSCALL=y$/m);
    assert.notEqual(kernelRecipeDigest('full'), kernelRecipeDigest('lab'));
  });

  it('derives the build digest from the recipe and the source', () => {
    assert.match(kernelRecipeDigest(), /^[0-9a-f]{16}$/);
    const digests = [
      ['a', '7.3.4-1'],
      ['a', '7.3.4-2'],
      ['b', '7.3.4-1'],
    ].map(([recipe, version]) => kernelBuildDigest(recipe ?? '', version ?? ''));
    assert.equal(new Set(digests).size, 3);
  });
});
