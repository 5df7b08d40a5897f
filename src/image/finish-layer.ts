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
import { walkDirectory } from './layer-files.ts';

/** Emptied: what is in them is of the machine or of the moment. */
const EMPTIED_DIRECTORIES = [
  ...['dev', 'proc', 'run', 'sys', 'tmp', 'var/tmp'],
  // packages make a database, and no two are alike
  ...['etc/postgresql', 'var/lib/mysql', 'var/lib/postgresql'],
  // keys and certificates that corosync-qnetd makes for this very machine
  'etc/corosync/qnetd/nssdb',
];

/** Here directories stay, with the owners that packages gave them. */
const DIRECTORIES_WITHOUT_FILES = ['var/cache', 'var/lib/apt', 'var/lib/systemd', 'var/log'];

/** Names of files that packages or tools leave and that differ from one time to the next. */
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
  // a key that pacemaker makes for this very machine, and needs for remote nodes alone
  'etc/pacemaker/authkey',
  'etc/passwd-',
  'etc/resolv.conf',
  'etc/shadow-',
  // a key and a certificate that ssl-cert makes for this very machine
  'etc/ssl/certs/ssl-cert-snakeoil.pem',
  'etc/ssl/private/ssl-cert-snakeoil.key',
  // host keys of this very machine: whoever starts sshd calls ssh-keygen -A first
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

/** Files that are there, empty, so that something can be bound over them. */
const EMPTY_FILES = ['etc/hostname', 'etc/hosts', 'etc/machine-id', 'etc/resolv.conf'];

/**
 * Makes of a directory in which packages were installed since `startedMs` a layer: without what is not of the packages,
 * readable for everybody, and with the time stamps of the packages.
 */
export function finishLayer(root: string, startedMs: number): void {
  for (const name of EMPTIED_DIRECTORIES) {
    const directory = join(root, name);
    if (!existsSync(directory)) continue;
    for (const entry of readdirSync(directory)) {
      rmSync(join(directory, entry), { recursive: true, force: true });
    }
  }
  for (const name of DIRECTORIES_WITHOUT_FILES) {
    if (!existsSync(join(root, name))) continue;
    for (const [path, stats] of walkDirectory(join(root, name)))
      if (!stats.isDirectory()) rmSync(path);
  }
  for (const name of REMOVED_FILES) rmSync(join(root, name), { force: true });
  removeDanglingLinks(join(root, 'etc', 'ssl', 'certs'));
  // a whole tree, not one over another
  if (existsSync(join(root, 'etc', 'passwd')) && existsSync(join(root, 'proc'))) {
    for (const name of EMPTY_FILES) {
      if (!existsSync(join(root, name))) writeFileSync(join(root, name), '');
    }
  }
  const paths = [...walkDirectory(root)];
  // what was made here has the time of the newest file that came with a package
  const packagedMs = paths.map(([, stats]) => stats.mtimeMs).filter((ms) => ms < startedMs);
  const newestSeconds = Math.floor(packagedMs.reduce((a, b) => Math.max(a, b), 0) / 1000);
  for (const [path, stats] of paths.reverse()) {
    if (!stats.isSymbolicLink()) makeReadable(path, stats);
    if (stats.mtimeMs >= startedMs) lutimesSync(path, newestSeconds, newestSeconds);
  }
}

/** Links by which openssl finds certificates, to one that was removed. */
function removeDanglingLinks(directory: string): void {
  if (!existsSync(directory)) return;
  for (const name of readdirSync(directory)) {
    const path = join(directory, name);
    const isRelative = lstatSync(path).isSymbolicLink() && !readlinkSync(path).startsWith('/');
    if (isRelative && !existsSync(path)) rmSync(path);
  }
}

function makeReadable(path: string, stats: Stats): void {
  const readableMode =
    stats.mode | (stats.isDirectory() || (stats.mode & 0o111) !== 0 ? 0o555 : 0o444);
  if (stats.isCharacterDevice() || readableMode === stats.mode) return;
  chmodSync(path, readableMode & 0o7777);
}
