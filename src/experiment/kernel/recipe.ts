import { strict as assert } from 'node:assert';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { toShortHex, shortChecksum } from '../../base/linux/hash/short-checksum.ts';
import { kernelFilesDirectory } from './package-paths.ts';

/**
 * The directory of the recipe: the configuration and patches of the embedded kernel. See the README.md in that
 * directory.
 */
export const recipeDirectory: string = join(kernelFilesDirectory, 'recipe');

/** `lab` has the features that typical labs need. `full` adds those that Docker needs. */
export type KernelConfig = 'lab' | 'full';

const CONFIGS: Readonly<Record<KernelConfig, readonly string[]>> = {
  lab: ['lab.config'],
  full: ['lab.config', 'full.config'],
};

const PATCH_SERIES_SUFFIX = /\.(?:for|only)-([\d.]+)\.patch$/;

/** Returns the content for KCONFIG_ALLCONFIG. */
export function readRecipeConfig(config: KernelConfig): string {
  return CONFIGS[config].map((name) => readFileSync(join(recipeDirectory, name), 'utf8')).join('');
}

/**
 * The -O1 flag compiles a third faster than -O2, and runs are just as fast. BPF's arena.c has an assertion that only
 * -O2 can prove. User-Mode Linux normally makes every call indirect, so that modules can be loaded anywhere, and
 * inlines no memcpy(). This kernel loads no modules.
 */
export const COMPILER_FLAGS = ['KCFLAGS=-O1 -mcmodel=small -fbuiltin', 'CFLAGS_arena.o=-O2'] as const;

/** Returns the common headers to precompile. They only affect the build time. */
export function readRecipeHeaders(): string {
  return readFileSync(join(recipeDirectory, 'headers.h'), 'utf8');
}

/**
 * Returns the paths of the patches for a kernel series (such as 6.12), in order.
 * - `NNNN-name.patch` applies to every series.
 * - `NNNN-name.for-SERIES.patch` is one variant of a patch. Every series must have a variant.
 * - `NNNN-name.only-SERIES.patch` applies to one series. Other series do not need it.
 */
export function listRecipePatches(series: string): readonly string[] {
  return [...Map.groupBy(listPatchNames(), (name) => name.slice(0, 4))].flatMap(([number, variants]) => {
    const chosen = variants.filter((name) => (PATCH_SERIES_SUFFIX.exec(name)?.[1] ?? series) === series);
    const isOptional = variants.every((name) => name.includes('.only-'));
    assert.ok(
      chosen.length === 1 || (isOptional && chosen.length === 0),
      `patch ${number} has ${chosen.length} variants for Linux ${series}`,
    );
    return chosen.map((name) => join(recipeDirectory, name));
  });
}

function listPatchNames(): readonly string[] {
  return readdirSync(recipeDirectory)
    .filter((name) => name.endsWith('.patch'))
    .sort();
}

/** Returns the SHA-256 of the configuration, patches and flags, as 16 hex digits. */
export function kernelRecipeDigest(config: KernelConfig = 'lab'): string {
  return recipeDigests.getOrInsertComputed(config, () => hashRecipe(config));
}

/** Each run asks for the digest several times. */
const recipeDigests = new Map<KernelConfig, string>();

function hashRecipe(config: KernelConfig): string {
  const hash = createHash('sha256').update(`${COMPILER_FLAGS.join(' ')}\0`);
  for (const name of [...CONFIGS[config], ...listPatchNames()])
    hash
      .update(`${name}\0`)
      .update(readFileSync(join(recipeDirectory, name)))
      .update('\0');
  return toShortHex(hash);
}

/** Returns the digest of a recipe and an exact source version, as 16 hex digits. */
export function kernelBuildDigest(recipe: string, sourceVersion: string): string {
  return shortChecksum(`${recipe} ${sourceVersion}`);
}
