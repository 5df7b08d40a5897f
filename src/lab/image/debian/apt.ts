import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { createTrustedKeysDirectory } from '../../../base/linux/debian/debian-keyring.ts';
import { resolveDebianMirror, formatAptSource, type DebianMirror } from '../../../base/linux/debian/debian-mirror.ts';
import type { DebianRelease } from '../../../model/service/release.ts';
import { INSTALL_ENVIRONMENT } from '../build/build-environment.ts';
import { architecture } from '../locks/package-lock.ts';

/** Stops dpkg(1) from syncing every file. `storeLayer` syncs once instead. */
export const DPKG_UNSAFE_IO = 'force-unsafe-io';

/** Returns the sources.list lines for a release, from the mirror or from the snapshot at `time`. */
export function formatReleaseSources(mirror: DebianMirror, release: DebianRelease, time?: string): readonly string[] {
  const suites = [release, `${release}-updates`, `${release}-security`];
  return suites.map((suite) => formatAptSource(mirror, suite, time));
}

/** A private apt setup that is independent of the host's packages and sources. */
export interface AptSetup {
  /** The apt.conf(5) file for APT_CONFIG. */
  readonly config: string;
  /** The directory for package lists. */
  readonly lists: string;
  /** The preferences file that pins versions. */
  readonly preferencesFile: string;
  /** The directory for downloaded packages. */
  readonly archives: string;
  /** The sources.list(5) file. */
  readonly sourcesFile: string;
  readonly mirror: DebianMirror;
}

/** Sets up apt in a directory, initially without sources. */
export async function createApt(directory: string, environment: NodeJS.ProcessEnv): Promise<AptSetup> {
  const mirror = resolveDebianMirror(environment);
  const pathTo = (...names: string[]): string => join(directory, ...names);
  const lists = pathTo('state', 'lists');
  const archives = pathTo('archives');
  const preferencesFile = pathTo('etc', 'preferences.d', 'locked');
  // Without a cache directory, every apt-get call reads all lists again.
  for (const path of [join(lists, 'partial'), join(archives, 'partial'), pathTo('cache'), pathTo('log')]) {
    mkdirSync(path, { recursive: true });
  }
  for (const name of ['apt.conf.d', 'preferences.d', 'sources.list.d']) {
    mkdirSync(pathTo('etc', name), { recursive: true });
  }
  createTrustedKeysDirectory(pathTo('etc', 'trusted.gpg.d'), environment);
  writeFileSync(pathTo('state', 'status'), '');
  const config = pathTo('apt.conf');
  const settings = [
    `APT::Architecture "${architecture}";`,
    '#clear APT::Architectures;',
    `APT::Architectures { "${architecture}"; };`,
    'APT::Install-Recommends "false";',
    // A lab may have locked an older version than this machine's image has.
    'APT::Get::allow-downgrades "true";',
    // The user that apt would switch to cannot read this directory.
    'APT::Sandbox::User "root";',
    'Acquire::Languages "none";',
    // apt considers itself essential, but no built-in image needs it.
    'pkgCacheGen::ForceEssential ",";',
    `DPkg::Options { "--${DPKG_UNSAFE_IO}"; };`,
    `Dir "${pathTo()}";`,
    `Dir::Etc "${pathTo('etc')}";`,
    // Trust only Debian's keys, not the other keys of the host.
    'Dir::Etc::Trusted "/dev/null";',
    `Dir::Etc::TrustedParts "${pathTo('etc', 'trusted.gpg.d')}";`,
    `Dir::State "${pathTo('state')}";`,
    `Dir::State::status "${pathTo('state', 'status')}";`,
    `Dir::Cache "${pathTo('cache')}";`,
    `Dir::Cache::archives "${archives}";`,
    `Dir::Log "${pathTo('log')}";`,
    ...(await readHostNetworkSettings()),
  ];
  writeFileSync(config, `${settings.join('\n')}\n`);
  return { config, lists, preferencesFile, archives, sourcesFile: pathTo('etc', 'sources.list'), mirror };
}

/** Converts settings such as 'Acquire::Retries=0' to command-line arguments of apt-get. */
export function toAptOptions(...settings: string[]): readonly string[] {
  return settings.flatMap((setting) => ['-o', setting]);
}

export function writeSources({ sourcesFile }: AptSetup, lines: readonly string[]): void {
  writeFileSync(sourcesFile, lines.map((line) => `${line}\n`).join(''));
}

/** Returns only the network settings of the host's apt, such as proxies and timeouts. */
async function readHostNetworkSettings(): Promise<readonly string[]> {
  const { stdout } = await execa('apt-config', ['dump']);
  return stdout.split('\n').filter((line) => /^Acquire::(https?|Retries)\b.*"[^"]+"/.test(line));
}

interface AptOptions {
  readonly env?: Readonly<Record<string, string>>;
  /** 0 means no timeout. */
  readonly timeoutMs?: number;
  /** Set this when apt runs dpkg. The user's variables (TMPDIR, proxies) must not reach package scripts. */
  readonly runsScripts?: boolean;
}

/** Runs apt-get with this setup. On failure, the error contains its output. */
export async function runApt(
  apt: Pick<AptSetup, 'config'>,
  argv: readonly string[],
  { env = {}, timeoutMs = 0, runsScripts = false }: AptOptions = {},
): Promise<string> {
  const { stdout } = await execa('apt-get', ['--quiet=2', '--yes', ...argv], {
    env: { ...INSTALL_ENVIRONMENT, APT_CONFIG: apt.config, ...env },
    extendEnv: !runsScripts,
    stdin: 'ignore',
    timeout: timeoutMs,
  });
  return stdout;
}
