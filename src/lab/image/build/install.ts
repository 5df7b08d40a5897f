import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { MNT_DETACH, MOUNT_FLAG } from '../../../base/linux/syscall/mount.ts';
import { DPKG_UNSAFE_IO, runApt, toAptOptions, type AptSetup } from '../debian/apt.ts';
import { runInChroot } from './chroot.ts';
import { DPKG_STATUS_PATH } from '../debian/dpkg-status.ts';
import { architecture } from '../locks/package-lock.ts';

const APT_ARCHIVES_PATH = 'var/cache/apt/archives';

/** Images contain no documentation or translations. */
const EXCLUDED_PATHS = ['doc', 'doc-base', 'groff', 'info', 'linda', 'lintian', 'locale', 'man'].map(
  (name) => `/usr/share/${name}/*`,
);

/** The dpkg options of every image. License files are kept. */
const DPKG_OPTIONS = [
  ...EXCLUDED_PATHS.map((path) => `path-exclude=${path}`),
  'path-include=/usr/share/doc/*/copyright',
];

/** The directories of apt and dpkg that no base package creates. */
const REQUIRED_DIRECTORIES = [
  ...['apt.conf.d', 'preferences.d', 'sources.list.d'].map((name) => `etc/apt/${name}`),
  'etc/dpkg/dpkg.cfg.d',
  `${APT_ARCHIVES_PATH}/partial`,
  ...['auxfiles', 'partial'].map((name) => `var/lib/apt/lists/${name}`),
  ...['alternatives', 'info', 'triggers', 'updates'].map((name) => `var/lib/dpkg/${name}`),
  'var/log/apt',
];

/**
 * Creates a root file system from Debian's essential packages and `packages`. All of them must already be downloaded.
 */
export async function bootstrapRoot(root: string, apt: AptSetup, packages: readonly string[]): Promise<void> {
  const pathTo = (...names: string[]): string => join(root, ...names);
  for (const name of REQUIRED_DIRECTORIES) mkdirSync(pathTo(name), { recursive: true });
  writeFileSync(pathTo(DPKG_STATUS_PATH), '');
  writeFileSync(pathTo('var/lib/dpkg/arch'), `${architecture}\n`);
  writeFileSync(pathTo('etc/dpkg/dpkg.cfg.d/99mmdebstrap'), `${DPKG_OPTIONS.join('\n')}\n`);
  writeFileSync(pathTo('etc/fstab'), '# UNCONFIGURED FSTAB FOR BASE SYSTEM\n');
  const essential = await listEssentialFiles(apt);
  // Extract the essential packages with tar first, because dpkg needs a working system to run in. dpkg then installs
  // them properly.
  await execa('bash', ['-c', UNPACK_SCRIPT, 'unpack', root, ...essential], { stdin: 'ignore' });
  // Unmounting this bind mount later also removes the mounts below it.
  libc.mount(root, root, null, MOUNT_FLAG.BIND, null);
  try {
    mountChrootFileSystems(root, apt);
    const files = essential.map((path) => join('/', APT_ARCHIVES_PATH, basename(path)));
    const dpkg = ['dpkg', '--install', '--force-depends', `--${DPKG_UNSAFE_IO}`, ...files];
    await runInChroot(root, dpkg);
    await runAptInRoot(root, apt, packages);
  } finally {
    libc.umount2(root, MNT_DETACH);
  }
}

/** `dpkg-deb --extract` would replace symbolic links with directories. */
const UNPACK_SCRIPT = `set -euo pipefail
root=$1; shift
for deb; do
  dpkg-deb --fsys-tarfile "$deb" |
    tar -C "$root" --keep-directory-symlink -x ${EXCLUDED_PATHS.map((path) => `--exclude='.${path}'`).join(' ')}
done`;

/** Returns the essential package files in apt's installation order. */
async function listEssentialFiles(apt: AptSetup): Promise<readonly string[]> {
  const list = join(apt.archives, '..', 'essential');
  // These options make apt do everything except call dpkg.
  const options = ['Debug::pkgDpkgPm=1', 'Debug::NoLocking=1', 'Dir::Log=/dev/null'];
  const hook = `DPkg::Pre-Install-Pkgs::=cat >"$ESSENTIAL"`;
  await runApt(apt, [...toAptOptions(...options, hook), 'install', '--no-download', '?essential'], {
    env: { ESSENTIAL: list },
  });
  return readFileSync(list, 'utf8').trimEnd().split('\n');
}

/** Installs downloaded packages in a mounted root. */
export async function installPackages(root: string, apt: AptSetup, packages: readonly string[]): Promise<void> {
  mountChrootFileSystems(root, apt);
  await runAptInRoot(root, apt, packages);
}

/** Mounts the file systems that package scripts need, without exposing the host's. */
export function mountChrootFileSystems(root: string, apt: Pick<AptSetup, 'archives'>): void {
  const pathTo = (...names: string[]): string => join(root, ...names);
  libc.mount('proc', pathTo('proc'), 'proc', 0, null);
  libc.mount('dev', pathTo('dev'), 'tmpfs', 0, 'mode=755');
  for (const device of ['full', 'null', 'random', 'tty', 'urandom', 'zero']) {
    writeFileSync(pathTo('dev', device), '');
    libc.mount(`/dev/${device}`, pathTo('dev', device), null, MOUNT_FLAG.BIND, null);
  }
  symlinkSync('/proc/self/fd', pathTo('dev', 'fd'));
  libc.mount('run', pathTo('run'), 'tmpfs', 0, 'mode=755');
  libc.mount('tmp', pathTo('tmp'), 'tmpfs', 0, 'mode=1777');
  // The dpkg in the chroot reads the packages from here.
  mkdirSync(pathTo(APT_ARCHIVES_PATH), { recursive: true });
  libc.mount(apt.archives, pathTo(APT_ARCHIVES_PATH), null, MOUNT_FLAG.BIND, null);
  // Keeps packages from starting their services. `normalizeLayer` removes the file.
  writeFileSync(pathTo('usr', 'sbin', 'policy-rc.d'), '#!/bin/sh\nexit 101\n', { mode: 0o755 });
}

async function runAptInRoot(root: string, apt: AptSetup, packages: readonly string[]): Promise<void> {
  const options = toAptOptions(
    `Dir::State::status=${join(root, DPKG_STATUS_PATH)}`,
    `Dir::Cache::archives=${join(root, APT_ARCHIVES_PATH)}`,
    `DPkg::Chroot-Directory=${root}`,
  );
  await runApt(apt, [...options, 'install', '--no-download', ...packages], { runsScripts: true });
}
