import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { getOwn } from '../../../base/collections/maps.ts';
import { RECIPES } from '../recipes.ts';
import type { DebianRelease } from '../../../model/service/release.ts';

/**
 * The package versions of the built-in images, so that every machine builds the same images. scripts/lock-images.mjs
 * writes it.
 */
export interface PackageLock {
  readonly release: string;
  /** The dpkg architecture name. */
  readonly architecture: string;
  /** Every package of every image, with the SHA-256 of its file. */
  readonly packages: Readonly<Record<string, LockedPackage>>;
}

export interface LockedPackage {
  readonly version: string;
  readonly sha256: string;
  /** In a lab's lock: a time at which the archive had this version ('20250520T000000Z'). */
  readonly lockedAt?: string;
  /**
   * Whether another version may be used if this one is no longer available. It is set in memory for labs that ship with
   * chaos, and is never stored.
   */
  readonly isReplaceable?: true;
}

const NODE_ARCHITECTURES: Readonly<Record<string, string>> = { x64: 'amd64' };
/** The architecture of this machine, as dpkg and OCI name it. */
export const architecture: string = NODE_ARCHITECTURES[process.arch] ?? process.arch;

/**
 * Returns the package lock of a Debian release for this machine's architecture, or an empty lock if there is none. If
 * `image` has a separate lock file, its entries are added to the shared ones.
 */
export function getPackageLock(release: DebianRelease, image?: string): PackageLock {
  const shared = readLockCached(release);
  if (image === undefined || RECIPES[image]?.hasOwnLockFile !== true) return shared;
  const { packages } = readLockCached(release, image);
  return { ...shared, packages: { ...shared.packages, ...packages } };
}

const lockCache = new Map<string, PackageLock>();

function readLockCached(release: DebianRelease, image?: string): PackageLock {
  const file = lockFileName(release, image);
  return lockCache.getOrInsertComputed(file, () => readLock(release, file));
}

/** Returns a name such as 'bookworm-amd64.lock.json' or 'bookworm-amd64.etcd.lock.json'. */
export function lockFileName(release: DebianRelease, image?: string): string {
  const suffix = image === undefined ? '' : `.${image}`;
  return `${release}-${architecture}${suffix}.lock.json`;
}

function readLock(release: DebianRelease, file: string): PackageLock {
  const path = join(dirname(fileURLToPath(import.meta.url)), file);
  if (!existsSync(path)) return { release, architecture, packages: {} };
  return JSON.parse(readFileSync(path, 'utf8')) as PackageLock;
}

/** Returns apt_preferences(5) that pin these versions. A pin has no effect if apt does not know its version. */
export function formatAptPreferences(versions: Readonly<Record<string, string>>): string {
  return Object.entries(versions)
    .map(([name, version]) => `Package: ${name}\nPin: version ${version}\nPin-Priority: 1001\n`)
    .join('\n');
}

/** A downloaded package. Its file name looks like frr_8.4.4-1_amd64.deb, with `:` written as %3a. */
export interface PackageFile {
  readonly file: string;
  readonly sha256: string;
}

export function parsePackageFileName(file: string): { readonly name: string; readonly version: string } {
  const [name = '', version = ''] = file.replaceAll('%3a', ':').split('_');
  return { name, version };
}

export interface LockComparison {
  /** The packages for which the archive had a different version. */
  readonly versionMismatches: readonly string[];
  /** The packages with the locked version but a different checksum. */
  readonly checksumMismatches: readonly string[];
}

/** Compares downloaded packages with the lock. */
export function compareWithLock(files: readonly PackageFile[], lock: Pick<PackageLock, 'packages'>): LockComparison {
  const versionMismatches: string[] = [];
  const checksumMismatches: string[] = [];
  // There is no lock for this architecture.
  if (Object.keys(lock.packages).length === 0) return { versionMismatches, checksumMismatches };
  for (const { file, sha256 } of files) {
    const { name, version } = parsePackageFileName(file);
    const locked = getOwn(lock.packages, name);
    if (locked?.version !== version) {
      versionMismatches.push(`${name} ${version}${locked ? ` instead of ${locked.version}` : ''}`);
    } else if (locked.sha256 !== sha256) {
      checksumMismatches.push(`${name} ${version}: sha256 ${sha256}, locked ${locked.sha256}`);
    }
  }
  return { versionMismatches, checksumMismatches };
}
