import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { formatAptSource, type DebianMirror } from '../../../base/linux/debian/debian-mirror.ts';
import { runBuildCommand, type BuildCommandOptions } from './build-command.ts';
import { PrivateApt } from './private-apt.ts';
import { TESTED_SOURCE_HINT } from './series-failure.ts';
import { parseSeriesName, type KernelSeries } from '../series.ts';

/** A downloaded Debian package linux-source-X.Y: an archive of the kernel with Debian's (security) patches. */
export interface KernelSource {
  readonly package: string;
  /** The package version, such as 7.3.4-1~bpo13+1. */
  readonly version: string;
  readonly path: string;
}

/** The mirror has answered, but it has no such suite or package, and the snapshot archive did not supply one. */
export class SeriesUnavailableError extends ChaosError {
  constructor(message: string) {
    super('cannot-run-here', message, { hint: TESTED_SOURCE_HINT });
  }
}

/**
 * Downloads the tested source of a kernel series (such as 6.12) from the mirror, or else from the snapshot archive. If
 * neither supplies it, this downloads the mirror's newest point release. The files are kept in `command.cwd`.
 */
export async function downloadKernelSource(
  series: KernelSeries,
  mirror: DebianMirror,
  command: BuildCommandOptions,
  onStep: (step: string) => void,
): Promise<KernelSource> {
  const { name, suite, tested } = series;
  const pkg = `linux-source-${name}`;
  const apt = new PrivateApt(join(command.cwd, 'mirror'), formatAptSource(mirror, suite), command);
  onStep(`looking for Linux ${name} in Debian ${suite}`);
  const versions = await apt.listVersions(pkg).catch(keepFailure);

  const downloads = listSnapshotUrls(pkg, series, mirror).map((url) => ({
    origin: 'the snapshot archive',
    start: () => apt.downloadFile(url, tested.sha256),
  }));
  if (Array.isArray(versions) && versions.includes(tested.version))
    downloads.unshift({ origin: 'the mirror', start: () => apt.downloadPackage(pkg, tested.version) });
  let lastFailure = '';
  for (const { origin, start } of downloads) {
    onStep(`downloading ${pkg} ${tested.version} from ${origin}`);
    const result = await start().catch(keepFailure);
    if (typeof result === 'string') return { package: pkg, version: tested.version, path: result };
    const [reason = ''] = result.message.split('\n');
    onStep(`warning: ${reason}`);
    lastFailure = `\n${origin}: ${reason}`;
  }

  if (versions instanceof ChaosError) throw versions;
  // A release candidate (7.3~rc1) does not belong to the series.
  const newest = versions.find((version) => parseSeriesName(version) === name);
  if (newest === undefined) throw new SeriesUnavailableError(`the mirror has no ${pkg} in ${suite}${lastFailure}`);
  if (newest !== tested.version)
    onStep(`warning: the tested version ${tested.version} is not available; downloading ${newest} instead`);
  return { package: pkg, version: newest, path: await apt.downloadPackage(pkg, newest) };
}

/** Returns the error of a failed download. Throws any other error, such as an interrupt. */
function keepFailure(error: unknown): ChaosError {
  if (error instanceof ChaosError && error.code === 'cannot-run-here') return error;
  throw error;
}

/** The first URL does not depend on a time. A private copy of the snapshot archive may have only the second. */
function listSnapshotUrls(pkg: string, { tested }: KernelSeries, { snapshot }: DebianMirror): readonly string[] {
  if (snapshot === undefined) return [];
  return [
    `${snapshot}/file/${tested.sha1}`,
    `${snapshot}/archive/debian/${tested.snapshot}/pool/main/l/linux/${pkg}_${tested.version}_all.deb`,
  ];
}

/**
 * Nine tenths of the archive are for other architectures and unused devices, and are not unpacked. Kconfig files and
 * Makefiles are kept, because make reads all of them.
 */
const EXCLUDED_PATHS = [
  'Documentation/*/*',
  'arch/[a-tv-wyz]*/*.[chS]',
  'arch/*/*.dts*',
  'drivers/[adefghijklopqrsuvwxyz]*/*.[chS]',
  'drivers/clk/*.[ch]',
  'drivers/crypto/*.[ch]',
  'drivers/media/*.[ch]',
  'drivers/net/ethernet/*.[ch]',
  'drivers/net/wireless/*.[ch]',
  'rust/*.rs',
  'samples/*.[ch]',
  'sound/*.[ch]',
  // The kernel itself includes part of tools/lib.
  'tools/[a-km-z]*/*',
];

/**
 * Unpacks the source archive in the .deb into the directory `tree`.
 * @param files the files to unpack; by default, all that a build needs
 */
export async function unpackKernelSource(
  source: KernelSource,
  tree: string,
  command: BuildCommandOptions,
  files?: readonly string[],
): Promise<void> {
  const scratch = `${tree}.deb`;
  for (const path of [scratch, tree]) rmSync(path, { recursive: true, force: true });
  mkdirSync(tree, { recursive: true });
  await runBuildCommand(['dpkg-deb', '-x', source.path, scratch], command);
  const archive = join(scratch, 'usr', 'src', `${source.package}.tar.xz`);
  const selection =
    files?.map((file) => `${source.package}/${file}`) ??
    EXCLUDED_PATHS.map((pattern) => `--exclude=${source.package}/${pattern}`);
  // Decompress the blocks in parallel.
  const tar = ['tar', '--force-local', '-I', 'xz -dT0', '-xf', archive, '--strip-components=1', '-C', tree] as const;
  await runBuildCommand([...tar, ...selection], command);
  rmSync(scratch, { recursive: true, force: true });
}
