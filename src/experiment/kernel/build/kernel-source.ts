import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { createTrustedKeysDirectory } from '../../../base/linux/debian/debian-keyring.ts';
import { formatAptSource, type DebianMirror } from '../../../base/linux/debian/debian-mirror.ts';
import { runBuildCommand, throwIfInterrupted, type BuildCommandOptions } from './build-command.ts';
import { aptHint } from './series-failure.ts';
import { parseSeriesName, type KernelSeries } from '../series.ts';

/** A Debian package linux-source-X.Y: an archive of the kernel with Debian's (security) patches. */
export interface KernelSource {
  readonly package: string;
  /** The package version, such as 7.3.4-1~bpo13+1. */
  readonly version: string;
  /** Returns the path of the .deb. An incomplete download is continued. */
  readonly download: () => Promise<string>;
}

/** Matches apt's errors for a missing file on an HTTP mirror and on a local one. */
const NOT_FOUND = / 404 |File not found|No such file or directory/;

/** The mirror has answered, but it has no such suite or package. */
export class SeriesUnavailableError extends ChaosError {
  constructor(message: string) {
    super('cannot-run-here', message, {
      hint: "update chaos, set CHAOS_DEBIAN_MIRROR to a complete mirror, or set CHAOS_DEBIAN_SNAPSHOT=1 to use Debian's snapshot archive",
    });
  }
}

/**
 * Finds the newest source package of a kernel series (such as 6.12) on the Debian mirror. If that fails and the user
 * has enabled snapshots, it uses the Debian snapshot that the series was tested with. apt's files are kept in
 * `command.cwd`.
 */
export async function findKernelSource(
  series: KernelSeries,
  mirror: DebianMirror,
  command: BuildCommandOptions,
): Promise<KernelSource> {
  const findIn = (name: string, time?: string): Promise<KernelSource> => {
    const line = formatAptSource(mirror, series.suite, time);
    return new PrivateApt(join(command.cwd, name), line, command).find(series);
  };
  try {
    return await findIn('mirror');
  } catch (error) {
    const isFailure = error instanceof ChaosError && error.code === 'cannot-run-here';
    if (!isFailure || mirror.snapshot === undefined) throw error;
    return findIn('snapshot', series.snapshot);
  }
}

/**
 * Runs apt with private lists, cache and sources. It does not touch the system's apt state and needs no root, but still
 * verifies Debian's signatures.
 */
class PrivateApt {
  private readonly directory: string;
  private readonly command: BuildCommandOptions;

  constructor(directory: string, source: string, command: BuildCommandOptions) {
    this.directory = directory;
    mkdirSync(join(this.directory, 'lists', 'partial'), { recursive: true });
    mkdirSync(join(this.directory, 'cache', 'archives', 'partial'), { recursive: true });
    const resolveName = (name: string): string => join(this.directory, name);
    writeFileSync(resolveName('sources.list'), `${source}\n`);
    createTrustedKeysDirectory(resolveName('keys'));
    const settings = {
      'Dir::State::Lists': resolveName('lists'),
      'Dir::State::status': '/dev/null',
      'Dir::Cache': resolveName('cache'),
      'Dir::Etc::SourceList': resolveName('sources.list'),
      'Dir::Etc::SourceParts': '/dev/null',
      'Dir::Etc::Trusted': '/dev/null',
      'Dir::Etc::TrustedParts': resolveName('keys'),
      'Dir::Etc::Main': '/dev/null',
      'Dir::Etc::Parts': '/dev/null',
      'Dir::Etc::Preferences': '/dev/null',
      'Dir::Etc::PreferencesParts': '/dev/null',
      'APT::Sandbox::User': 'root',
      'APT::Architecture': 'amd64',
      // Otherwise an unreachable mirror is only a warning, and looks like a mirror without the package.
      'APT::Update::Error-Mode': 'any',
      'Acquire::Languages': 'none',
      'Acquire::IndexTargets::deb::DEP-11::DefaultEnabled': 'false',
      'Acquire::Retries': '3',
    };
    const lines = Object.entries(settings).map(([name, value]) => `${name} "${value}";\n`);
    writeFileSync(resolveName('apt.conf'), [...lines, ...readHostProxySettings().map((l) => `${l}\n`)].join(''));
    this.command = { ...command, cwd: directory, env: { ...command.env, APT_CONFIG: resolveName('apt.conf') } };
  }

  async find({ name, suite }: KernelSeries): Promise<KernelSource> {
    await this.update(suite);
    const pkg = `linux-source-${name}`;
    const version = this.newestVersion(pkg);
    // A release candidate (7.3~rc1) does not belong to the series.
    if (version === undefined || parseSeriesName(version) !== name)
      throw new SeriesUnavailableError(`${suite} has no package ${pkg}`);
    return { package: pkg, version, download: () => this.download(pkg, version) };
  }

  private async update(suite: string): Promise<void> {
    try {
      await runBuildCommand(['apt-get', 'update', '-q'], this.command);
    } catch (error) {
      if (!(error instanceof ChaosError) || error.code === 'interrupted') throw error;
      // Also check for "not found", because apt prints the Release file message for other HTTP errors too, such as 403
      // from a proxy.
      const { message } = error;
      if (message.includes('does not have a Release file') && NOT_FOUND.test(message))
        throw new SeriesUnavailableError(`the mirror has no suite ${suite}`);
      throw new ChaosError(error.code, message, { hint: aptHint(message) });
    }
  }

  private newestVersion(pkg: string): string | undefined {
    const env = { ...process.env, LC_ALL: 'C', ...this.command.env };
    const args = ['show', '--no-all-versions', '-o', 'APT::Cmd::Pattern-Only=true', pkg];
    const { status, signal, stdout } = spawnSync('apt-cache', args, { env, encoding: 'utf8' });
    throwIfInterrupted(status, signal);
    return status === 0 ? /^Version: (.*)$/m.exec(stdout)?.[1] : undefined;
  }

  private async download(pkg: string, version: string): Promise<string> {
    // If the file exists, apt-get verifies it and fetches it again if it is incomplete.
    await runBuildCommand(['apt-get', 'download', '-q', `${pkg}=${version}`], this.command);
    // An interrupted build may have left the file of an older version.
    const deb = readdirSync(this.directory).find((name) => name.startsWith(`${pkg}_${version}_`));
    if (deb === undefined) throw new ChaosError('cannot-run-here', `apt-get download did not produce ${pkg}*.deb`);
    return join(this.directory, deb);
  }
}

/** Returns the system's apt proxy settings, which the private configuration would otherwise lack. */
function readHostProxySettings(): readonly string[] {
  const dump = spawnSync('apt-config', ['dump'], { encoding: 'utf8' });
  return dump.stdout
    .split('\n')
    .filter((line) => /^Acquire::(https?::)?(Proxy|Proxy-Auto-Detect|CaInfo)\b.*"[^"]+";$/.test(line));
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
  deb: string,
  source: KernelSource,
  tree: string,
  command: BuildCommandOptions,
  files?: readonly string[],
): Promise<void> {
  const scratch = `${tree}.deb`;
  for (const path of [scratch, tree]) rmSync(path, { recursive: true, force: true });
  mkdirSync(tree, { recursive: true });
  await runBuildCommand(['dpkg-deb', '-x', deb, scratch], command);
  const archive = join(scratch, 'usr', 'src', `${source.package}.tar.xz`);
  const selection =
    files?.map((file) => `${source.package}/${file}`) ??
    EXCLUDED_PATHS.map((pattern) => `--exclude=${source.package}/${pattern}`);
  // Decompress the blocks in parallel.
  const tar = ['tar', '--force-local', '-I', 'xz -dT0', '-xf', archive, '--strip-components=1', '-C', tree] as const;
  await runBuildCommand([...tar, ...selection], command);
  rmSync(scratch, { recursive: true, force: true });
}
