import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { createTrustedKeysDirectory } from '../linux/debian/debian-keyring.ts';
import {
  resolveDebianMirror,
  formatAptSource,
  type DebianMirror,
} from '../linux/debian/debian-mirror.ts';
import type { DebianRelease } from '../service/release.ts';
import { INSTALL_ENVIRONMENT } from './build-environment.ts';
import { architecture } from './package-lock.ts';

/** Of dpkg(1): it does not wait for the disk after every file. Whoever keeps a layer does, once (keep.ts). */
export const DPKG_UNSAFE_IO = 'force-unsafe-io';

/** The lines of sources.list for a release: from the mirror, or from the snapshot of `time`. */
export function releaseSourceLines(
  mirror: DebianMirror,
  release: DebianRelease,
  time?: string,
): readonly string[] {
  const suites = [release, `${release}-updates`, `${release}-security`];
  return suites.map((suite) => formatAptSource(mirror, suite, time));
}

/** apt with lists and packages of its own: what the machine has installed, or takes its packages from, is not in it. */
export interface Apt {
  /** apt.conf(5), for APT_CONFIG */
  readonly config: string;
  readonly lists: string;
  /** which versions are taken */
  readonly preferences: string;
  /** where packages are downloaded to */
  readonly archives: string;
  /** sources.list(5) */
  readonly sources: string;
  readonly mirror: DebianMirror;
}

/** Sets apt up in a directory. It has no sources yet. */
export async function createApt(directory: string, environment: NodeJS.ProcessEnv): Promise<Apt> {
  const mirror = resolveDebianMirror(environment);
  const pathTo = (...names: string[]): string => join(directory, ...names);
  const lists = pathTo('state', 'lists');
  const archives = pathTo('archives');
  const preferences = pathTo('etc', 'preferences.d', 'locked');
  // without a cache every apt-get reads all lists again
  for (const path of [
    join(lists, 'partial'),
    join(archives, 'partial'),
    pathTo('cache'),
    pathTo('log'),
  ]) {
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
    // the user that apt would change to may not read this directory
    'APT::Sandbox::User "root";',
    'Acquire::Languages "none";',
    // apt takes itself to be essential, and nothing of ours needs it
    'pkgCacheGen::ForceEssential ",";',
    `DPkg::Options { "--${DPKG_UNSAFE_IO}"; };`,
    `Dir "${pathTo()}";`,
    `Dir::Etc "${pathTo('etc')}";`,
    // Debian's keys, and no other that the machine trusts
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
  return { config, lists, preferences, archives, sources: pathTo('etc', 'sources.list'), mirror };
}

export function writeSources({ sources }: Apt, lines: readonly string[]): void {
  writeFileSync(sources, lines.map((line) => `${line}\n`).join(''));
}

/** How the machine reaches archives (proxies, time limits), and nothing else of its settings. */
async function readHostNetworkSettings(): Promise<readonly string[]> {
  const { stdout } = await execa('apt-config', ['dump']);
  return stdout.split('\n').filter((line) => /^Acquire::(https?|Retries)\b.*"[^"]+"/.test(line));
}

interface AptOptions {
  readonly env?: Readonly<Record<string, string>>;
  /** 0: as long as it takes */
  readonly timeoutMs?: number;
  /** apt runs dpkg, so no variable of the user (TMPDIR, proxies) may be passed on to package scripts. */
  readonly runsScripts?: boolean;
}

/** apt-get with these settings; what it says is in the error when it fails. */
export async function runApt(
  apt: Pick<Apt, 'config'>,
  argv: readonly string[],
  { env = {}, timeoutMs = 0, runsScripts = false }: AptOptions = {},
): Promise<string> {
  const { stdout } = await execa('apt-get', ['--quiet=2', '--yes', ...argv], {
    env: { ...INSTALL_ENVIRONMENT, APT_CONFIG: apt.config, ...env },
    ...{ extendEnv: !runsScripts, stdin: 'ignore', timeout: timeoutMs },
  });
  return stdout;
}
