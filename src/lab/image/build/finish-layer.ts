import {
  chmodSync,
  existsSync,
  lstatSync,
  lutimesSync,
  readdirSync,
  readlinkSync,
  rmSync,
  writeFileSync,
  type Stats,
} from 'node:fs';
import { join } from 'node:path';
import { walkDirectory } from '../layers/layer-files.ts';

/** The contents of these directories depend on the machine or the time. */
const EMPTIED_DIRECTORIES = [
  ...['dev', 'proc', 'run', 'sys', 'tmp', 'var/tmp'],
  // Packages create a database here, which is different each time.
  ...['etc/postgresql', 'var/lib/mysql', 'var/lib/postgresql'],
  // corosync-qnetd generates machine-specific keys and certificates.
  'etc/corosync/qnetd/nssdb',
];

/** Only the files are removed here. The directories keep the owners that packages gave them. */
const DIRECTORIES_WITHOUT_FILES = ['var/cache', 'var/lib/apt', 'var/lib/systemd', 'var/log'];

/** Files left by packages or tools that differ between builds. */
const REMOVED_FILES = [
  'etc/.pwd.lock',
  'etc/apt/apt.conf.d/99mmdebstrap',
  'etc/apt/preferences.d/locked',
  'etc/apt/sources.list',
  'etc/apt/sources.list.d/0001main.list',
  'etc/group-',
  'etc/gshadow-',
  'etc/hostname',
  'etc/machine-id',
  // pacemaker generates this key, and needs it only for remote nodes.
  'etc/pacemaker/authkey',
  'etc/passwd-',
  'etc/resolv.conf',
  'etc/shadow-',
  // ssl-cert generates a machine-specific key and certificate.
  'etc/ssl/certs/ssl-cert-snakeoil.pem',
  'etc/ssl/private/ssl-cert-snakeoil.key',
  // Machine-specific host keys. A lab that starts sshd must run `ssh-keygen -A` first.
  ...['ecdsa', 'ed25519', 'rsa'].flatMap((type) => [
    `etc/ssh/ssh_host_${type}_key`,
    `etc/ssh/ssh_host_${type}_key.pub`,
  ]),
  'etc/subgid-',
  'etc/subuid-',
  'usr/sbin/policy-rc.d',
  'var/lib/dbus/machine-id',
  'var/lib/dpkg/available',
  'var/lib/dpkg/diversions-old',
  'var/lib/dpkg/lock',
  'var/lib/dpkg/lock-frontend',
  'var/lib/dpkg/statoverride-old',
  'var/lib/dpkg/status-old',
  'var/lib/dpkg/triggers/Lock',
];

/** Empty files that serve as bind mount targets. */
const EMPTY_FILES = ['etc/hostname', 'etc/hosts', 'etc/machine-id', 'etc/resolv.conf'];

/**
 * Makes a newly built layer reproducible. It removes machine-specific files and makes everything world-readable. Files
 * modified since `startedMs`, the start of the installation, get the timestamp of the newest packaged file.
 */
export function normalizeLayer(root: string, startedMs: number): void {
  for (const name of EMPTIED_DIRECTORIES) {
    const directory = join(root, name);
    if (!existsSync(directory)) continue;
    for (const entry of readdirSync(directory)) {
      rmSync(join(directory, entry), { recursive: true, force: true });
    }
  }
  for (const name of DIRECTORIES_WITHOUT_FILES) {
    if (!existsSync(join(root, name))) continue;
    for (const [path, stats] of walkDirectory(join(root, name))) if (!stats.isDirectory()) rmSync(path);
  }
  for (const name of REMOVED_FILES) rmSync(join(root, name), { force: true });
  removeDanglingLinks(join(root, 'etc', 'ssl', 'certs'));
  // Only a complete root file system needs these, not an upper layer.
  if (existsSync(join(root, 'etc', 'passwd')) && existsSync(join(root, 'proc'))) {
    for (const name of EMPTY_FILES) {
      if (!existsSync(join(root, name))) writeFileSync(join(root, name), '');
    }
  }
  const paths = [...walkDirectory(root)];
  const packagedMs = paths.map(([, stats]) => stats.mtimeMs).filter((ms) => ms < startedMs);
  const newestSeconds = Math.floor(packagedMs.reduce((a, b) => Math.max(a, b), 0) / 1000);
  for (const [path, stats] of paths.reverse()) {
    if (!stats.isSymbolicLink()) makeReadable(path, stats);
    if (stats.mtimeMs >= startedMs) lutimesSync(path, newestSeconds, newestSeconds);
  }
}

/** Removes OpenSSL's lookup links to deleted certificates. */
function removeDanglingLinks(directory: string): void {
  if (!existsSync(directory)) return;
  for (const name of readdirSync(directory)) {
    const path = join(directory, name);
    const isRelative = lstatSync(path).isSymbolicLink() && !readlinkSync(path).startsWith('/');
    if (isRelative && !existsSync(path)) rmSync(path);
  }
}

function makeReadable(path: string, stats: Stats): void {
  const readableMode = stats.mode | (stats.isDirectory() || (stats.mode & 0o111) !== 0 ? 0o555 : 0o444);
  if (stats.isCharacterDevice() || readableMode === stats.mode) return;
  chmodSync(path, readableMode & 0o7777);
}
