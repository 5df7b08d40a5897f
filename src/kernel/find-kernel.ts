import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { findPrebuiltDirectories } from '../linux/paths/prebuilt.ts';
import { kernelCaches } from './package-paths.ts';
import { kernelRecipeDigest, type KernelConfig } from './recipe.ts';
import { selectedSeries, parseSeriesName, type KernelSeries } from './series.ts';

/** A User-Mode-Linux kernel that can be started here. */
export interface EmbeddedKernel {
  readonly path: string;
  /** names its bytes: SHA-256, 16 hex digits (another compiler makes another kernel of the same recipe) */
  readonly digest: string;
  readonly version: string;
  readonly source: 'built' | 'packaged';
  /** deterministic, with the warp clock (our patches); a packaged kernel has the real clock only */
  readonly warp: boolean;
  /** has nftables at a device's ingress and forwarding there, of which every wire of a lab is made */
  readonly wires: boolean;
  /** runs guest processes under seccomp instead of ptrace (Linux since 6.16): twice as fast */
  readonly seccomp: boolean;
  /** why the build did not use a preferred series, one line for each */
  readonly fallbackReasons?: readonly string[];
}

/** info.json beside a built kernel. */
export interface KernelInfo {
  readonly schema: 'chaos.kernel/1';
  readonly recipe: string;
  /** of recipe and source; the name of its directory */
  readonly digest: string;
  /** of the kernel's bytes: SHA-256, 16 hex digits */
  readonly binary?: string;
  readonly version: string;
  readonly seccomp: boolean;
  readonly builtAt: string;
  readonly buildSeconds: number;
  readonly fallbackReasons?: readonly string[];
}

/** Where Debian's package user-mode-linux has its kernel. */
const PACKAGED_KERNEL_PATHS = ['/usr/bin/linux.uml'];
const PACKAGED_CONFIG = '/usr/share/doc/user-mode-linux/config.gz';

/** The command that makes one. */
export function kernelBuildHint(config: KernelConfig = 'lab'): string {
  const series = selectedSeries();
  const options = [config === 'full' ? ' --full' : '', series ? ` --series ${series.name}` : ''];
  return `chaos kernel build${options.join('')}`;
}

/**
 * The kernel that `chaos kernel build` made with this version's recipe; otherwise Debian's packaged one.
 * If CHAOS_KERNEL_SERIES is set, only a kernel of that series.
 * @param preferred digests that go before others, whatever their series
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

/** Of those of our recipe, the ones that runs take here. */
export function listDefaultKernels(): readonly EmbeddedKernel[] {
  return [listBuiltKernels('lab'), listBuiltKernels('full')].flatMap((kernels) =>
    kernels.slice(0, 1),
  );
}

/** The one that a run says it has. */
export function findKernelByDigest(digest: string): EmbeddedKernel | undefined {
  const all = [...listKernelsOfRecipe('lab'), ...listKernelsOfRecipe('full'), findPackagedKernel()];
  return all.find((kernel) => kernel?.digest === digest);
}

/** The kernels of this recipe and of the selected series, if there is one. The best kernel comes first. */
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

/** A kernel of our recipe, in the directory that it was put into. */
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
 * Every finished build, of this recipe or another, and the directory that it is in: of the packages that come with ours,
 * whose bytes are everybody's, then of the caches.
 */
export function listCachedKernels(): { readonly info: KernelInfo; readonly directory: string }[] {
  const inCaches = kernelCaches()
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
  const path = PACKAGED_KERNEL_PATHS.find((candidate) => existsSync(candidate));
  if (path === undefined) return undefined;
  return {
    path,
    digest: createHash('sha256').update(readFileSync(path)).digest('hex').slice(0, 16),
    version: 'packaged',
    source: 'packaged',
    warp: false,
    wires: packagedKernelSupportsWires(),
    seccomp: false,
  };
}

/** The package says what its kernel was built with; Debian 12's has no wires. */
function packagedKernelSupportsWires(): boolean {
  if (!existsSync(PACKAGED_CONFIG)) return false;
  const config = gunzipSync(readFileSync(PACKAGED_CONFIG)).toString();
  const has = (name: string): boolean => new RegExp(`^CONFIG_${name}=[ym]$`, 'm').test(config);
  return ['NF_TABLES_NETDEV', 'NFT_FWD_NETDEV', 'VETH', 'BRIDGE'].every(has);
}
