import { createHash, type Hash } from 'node:crypto';
import { lstatSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { toShortHex } from '../../base/linux/hash/short-checksum.ts';
import { readOrDefault } from '../../base/linux/fs/read-or-default.ts';
import { listDirectory } from '../../base/linux/fs/list-directory.ts';
import { kernelFilesDirectory } from './package-paths.ts';

const WORLD_READABLE = 0o004;

/** Files that change on their own (DHCP, clocks), and unused backup copies. */
const IGNORED_PATHS = /^\/etc\/(resolv\.conf|adjtime|\.pwd\.lock|.*-)$/;

/**
 * Returns a digest of the machine's root filesystem, for guests that use it. It covers everything that can change a
 * run: the installed packages, /etc, manually installed programs, and the guest setup. Even one more user in
 * /etc/passwd adds a system call in a daemon, and changes the run's checksum. Files that are not world-readable count
 * only by their size, so that all users get the same digest.
 * The result has 16 hex digits, and takes about 50 ms.
 */
export function computeRootFilesystemDigest(): string {
  const hash = createHash('sha256');
  hash.update(readOrEmpty('/var/lib/dpkg/status'));
  for (const directory of ['/etc', '/usr/local/sbin', '/usr/local/bin']) addTree(directory, hash);
  return toShortHex(hash.update(computeGuestSetupDigest()));
}

/** Returns a digest of the files that set up a guest. */
export function computeGuestSetupDigest(): string {
  const hash = createHash('sha256');
  for (const name of ['guest-init.sh', 'guest.fstab']) hash.update(readFileSync(join(kernelFilesDirectory, name)));
  return hash.digest('hex');
}

/** Adds the names, modes, sizes and contents below a directory, sorted by name. */
function addTree(directory: string, hash: Hash): void {
  for (const name of listDirectory(directory)) {
    const path = join(directory, name);
    const stat = lstatSync(path, { throwIfNoEntry: false });
    if (stat === undefined || IGNORED_PATHS.test(path)) continue;
    hash.update(`${path}\0${stat.mode} ${stat.isDirectory() ? 0 : stat.size}\0`);
    const isWorldReadable = (stat.mode & WORLD_READABLE) !== 0;
    if (stat.isSymbolicLink()) hash.update(readlinkSync(path));
    else if (stat.isDirectory() && isWorldReadable) addTree(path, hash);
    else if (stat.isFile() && isWorldReadable) hash.update(readOrEmpty(path));
  }
}

function readOrEmpty(path: string): Buffer | string {
  return readOrDefault('', () => readFileSync(path));
}
