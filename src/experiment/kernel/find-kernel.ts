import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { shortChecksum } from '../../base/linux/hash/short-checksum.ts';
import { findPrebuiltDirectories } from '../../base/linux/paths/prebuilt.ts';
import { kernelCacheDirectories } from './package-paths.ts';
import { kernelRecipeDigest, type KernelConfig } from './recipe.ts';
import { selectedSeries, parseSeriesName, type KernelSeries } from './series.ts';

/** A User-Mode Linux kernel that can be started on this machine. */
export interface EmbeddedKernel {
  readonly path: string;
  /** The SHA-256 of the binary, as 16 hex digits. Different compilers produce different binaries from one recipe. */
  readonly digest: string;
  readonly version: string;
  readonly source: 'built' | 'packaged';
  /**
   * True if the kernel is deterministic and has the warp clock (virtual time that skips idle periods). Both need the
   * chaos patches. Debian's packaged kernel only supports real time.
   */
  readonly warp: boolean;
  /** True if the kernel supports lab links, which need nftables ingress hooks and forwarding. */
  readonly wires: boolean;
  /**
   * True if guest processes run under seccomp instead of ptrace, which is twice as fast. This needs Linux 6.16 or
   * later.
   */
  readonly seccomp: boolean;
  /** The reasons why the build fell back from a preferred kernel series (such as 7.3), one line per series. */
  readonly fallbackReasons?: readonly string[];
}

/**
 * The content of info.json, next to a built kernel. `recipe` is the digest of the kernel's configuration and patches.
 */
export interface KernelInfo {
  readonly schema: 'chaos.kernel/1';
  readonly recipe: string;
  /** The digest of the recipe and the source. It is also the directory name. */
  readonly digest: string;
  /** The SHA-256 of the binary, as 16 hex digits. */
  readonly binary?: string;
  readonly version: string;
  readonly seccomp: boolean;
  readonly builtAt: string;
  readonly buildSeconds: number;
  readonly fallbackReasons?: readonly string[];
}

/** The kernel of Debian's user-mode-linux package. */
const PACKAGED_KERNEL = '/usr/bin/linux.uml';
const PACKAGED_CONFIG = '/usr/share/doc/user-mode-linux/config.gz';

/** Returns the command that builds this kernel. */
export function kernelBuildHint(config: KernelConfig = 'lab'): string {
  const series = selectedSeries();
  const options = [config === 'full' ? ' --full' : '', series ? ` --series ${series.name}` : ''];
  return `chaos kernel build${options.join('')}`;
}

/**
 * Finds the kernel that `chaos kernel build` made with this version's recipe, or else Debian's packaged kernel. If
 * CHAOS_KERNEL_SERIES is set, it only returns a kernel of that series.
 * @param preferred digests that take precedence, regardless of their series
 */
export function findKernel(
  config: KernelConfig = 'lab',
  preferred: readonly string[] = [],
): Promise<EmbeddedKernel | undefined> {
  return Promise.resolve(
    listKernelsOfRecipe(config).find(({ digest }) => preferred.includes(digest)) ??
      listBuiltKernels(config)[0] ??
      (selectedSeries() === undefined ? findPackagedKernel() : undefined),
  );
}

/** Returns the built kernel that runs use by default, for each configuration. */
export function listDefaultKernels(): readonly EmbeddedKernel[] {
  return [listBuiltKernels('lab'), listBuiltKernels('full')].flatMap((kernels) => kernels.slice(0, 1));
}

/** Finds the kernel with the digest that a run has recorded. */
export function findKernelByDigest(digest: string): EmbeddedKernel | undefined {
  const all = [...listKernelsOfRecipe('lab'), ...listKernelsOfRecipe('full'), findPackagedKernel()];
  return all.find((kernel) => kernel?.digest === digest);
}

/**
 * Returns the kernels that were built with the current configuration and patches, newest version first. If a series is
 * selected, it only returns kernels of that series.
 */
export function listBuiltKernels(
  config: KernelConfig = 'lab',
  series: KernelSeries | undefined = selectedSeries(),
): EmbeddedKernel[] {
  return listKernelsOfRecipe(config).filter(
    ({ version }) => series === undefined || parseSeriesName(version) === series.name,
  );
}

function listKernelsOfRecipe(config: KernelConfig): EmbeddedKernel[] {
  const recipe = kernelRecipeDigest(config);
  return listCachedKernels()
    .filter(({ info }) => info.recipe === recipe)
    .sort((a, b) => b.info.version.localeCompare(a.info.version, 'en', { numeric: true }))
    .map(({ info, directory }) => toEmbeddedKernel(info, directory));
}

/** Describes the built kernel in `directory`. */
export function toEmbeddedKernel(info: KernelInfo, directory: string): EmbeddedKernel {
  return {
    path: join(directory, 'linux'),
    digest: info.binary ?? info.digest,
    version: info.version,
    source: 'built',
    warp: true,
    wires: true,
    seccomp: info.seccomp,
    ...(info.fallbackReasons && { fallbackReasons: info.fallbackReasons }),
  };
}

/**
 * Returns every finished build of any recipe, with its directory. Prebuilt packages come before the caches, because
 * their binaries are the same for all users.
 */
export function listCachedKernels(): { readonly info: KernelInfo; readonly directory: string }[] {
  const inCaches = kernelCacheDirectories()
    .filter((cache) => existsSync(cache))
    .flatMap((cache) => readdirSync(cache).map((name) => join(cache, name)));
  return [...findPrebuiltDirectories('kernel'), ...inCaches]
    .filter((directory) => existsSync(join(directory, 'info.json')))
    .flatMap((directory) => {
      const text = readFileSync(join(directory, 'info.json'), 'utf8');
      const info = JSON.parse(text) as KernelInfo | { readonly schema: string };
      return info.schema === 'chaos.kernel/1' ? [{ info: info as KernelInfo, directory }] : [];
    });
}

function findPackagedKernel(): EmbeddedKernel | undefined {
  if (!existsSync(PACKAGED_KERNEL)) return undefined;
  return {
    path: PACKAGED_KERNEL,
    digest: shortChecksum(readFileSync(PACKAGED_KERNEL)),
    version: 'packaged',
    source: 'packaged',
    warp: false,
    wires: packagedKernelSupportsLinks(),
    seccomp: false,
  };
}

/** Returns whether Debian's packaged kernel has the options that lab links need. The kernel of Debian 12 does not. */
function packagedKernelSupportsLinks(): boolean {
  if (!existsSync(PACKAGED_CONFIG)) return false;
  const config = gunzipSync(readFileSync(PACKAGED_CONFIG)).toString();
  const has = (name: string): boolean => new RegExp(`^CONFIG_${name}=[ym]$`, 'm').test(config);
  return ['NF_TABLES_NETDEV', 'NFT_FWD_NETDEV', 'VETH', 'BRIDGE'].every(has);
}
