import { realpathSync, statSync } from 'node:fs';
import { z } from 'zod';
import { getOwn } from '../../../base/collections/maps.ts';
import { compareText } from '../../../base/collections/lists.ts';
import { mapValues } from '../../../base/collections/map-values.ts';
import { ChaosError, errorCode, errorMessage } from '../../../base/errors/chaos-error.ts';
import { exists } from '../../../base/linux/fs/read-or-default.ts';
import { readTextFileIfExists } from '../../../base/linux/fs/text-file.ts';
import { packageRoot } from '../../../base/linux/paths/archive-cache.ts';
import { readYaml } from '../../../input/scenario/yaml/yaml.ts';
import type { LockedPackages } from '../debian/added-packages.ts';
import { parseSnapshotTime, formatSnapshotTime } from './lock-times.ts';
import { architecture, type LockedPackage } from './package-lock.ts';
import type { ImageManifest } from '../../../model/topology/image-manifest.ts';
import { USER_ERROR_MESSAGES } from '../../../input/scenario/schema/issue-messages.ts';
import type { ImagePin } from '../../../model/topology/container/container-image.ts';
import { replaceFile } from '../../../base/linux/fs/replace-file.ts';

/** The locked images of a lab and the packages that it adds to its nodes, so that all its users get the same ones. */
export interface LabLock {
  /** The lock file next to the lab file, or undefined if the lock is not saved. */
  readonly file: string | undefined;
  /** By release and architecture, such as 'bookworm-amd64'. */
  readonly packages: Readonly<Record<string, LockedPackages>>;
  /** By normalized reference. */
  readonly images?: Readonly<Record<string, ImagePin>> | undefined;
}

const FORMAT = 'chaos.packages/1';

export const lockedPackagesSchema = z.record(
  z.string(),
  z.record(
    z.string().regex(/^[a-z\d][a-z\d+.-]+$/, 'expected a Debian package name'),
    z.strictObject({
      // See deb-version(7).
      version: z.string().regex(/^[A-Za-z\d.+:~-]+$/, 'expected a Debian package version'),
      sha256: z.string().regex(/^[\da-f]{64}$/, 'expected a SHA-256 digest of 64 hexadecimal digits'),
      lockedAt: z
        .string()
        .refine((time) => !Number.isNaN(parseSnapshotTime(time)), 'expected a time such as 20261201T000000Z')
        .exactOptional(),
    }),
  ),
);

const pinSchema = z.strictObject({
  checksum: z.string().regex(/^[\da-f]{16}$/, 'expected 16 hexadecimal digits'),
  digest: z
    .string()
    .regex(/^sha\d+:[\da-f]{64,}$/, 'expected a digest such as sha256:…')
    .exactOptional(),
});

const schema = z.strictObject({
  format: z.literal(FORMAT),
  packages: lockedPackagesSchema,
  images: z.record(z.string(), pinSchema).optional(),
});

/** Returns 'pair.clab.lock.json' for 'pair.clab.yml', or undefined if the lab is not in a file. */
export function packageLockPathFor(labFile: string): string | undefined {
  if (labFile === '-' || !exists(labFile)) return undefined;
  return `${labFile.replace(/\.ya?ml$/i, '')}.lock.json`;
}

/**
 * Reads a lab's lock file. For a lab that ships with chaos, the lock is never written and users cannot renew it. So its
 * versions are marked as replaceable, like those of built-in images.
 * @throws ChaosError 'invalid' if the file has the wrong format
 */
export function readLabLock(labFile: string): LabLock {
  const lock = readLockFile(packageLockPathFor(labFile));
  if (lock.file === undefined || !isBundled(labFile)) return lock;
  const packages = mapPackages(lock.packages, (entry) => ({ ...entry, isReplaceable: true }));
  return { ...lock, file: undefined, packages };
}

function isBundled(labFile: string): boolean {
  const installation = realpathSync(packageRoot);
  const path = realpathSync(labFile);
  return ['labs', 'scenarios'].some((name) => path.startsWith(`${installation}/${name}/`));
}

function mapPackages(
  packages: LabLock['packages'],
  change: (entry: LockedPackage) => LockedPackage,
): LabLock['packages'] {
  return mapValues(packages, (releasePackages) => mapValues(releasePackages, change));
}

/**
 * Fills in missing `lockedAt` times with the lock file's modification time. Earlier versions of chaos did not store
 * these times.
 */
export function withEstimatedLockTimes(lock: LabLock): LabLock {
  const stats = lock.file === undefined ? undefined : statSync(lock.file, { throwIfNoEntry: false });
  if (stats === undefined) return lock;
  const lockedAt = formatSnapshotTime(stats.mtimeMs);
  return { ...lock, packages: mapPackages(lock.packages, (entry) => ({ lockedAt, ...entry })) };
}

function readLockFile(file: string | undefined): LabLock {
  const text = file === undefined ? undefined : readTextFileIfExists(file);
  if (file === undefined || text === undefined) return { file, packages: {} };
  const document = readYaml(text, file);
  const result = schema.safeParse(document.value, USER_ERROR_MESSAGES);
  if (result.success)
    return { file, packages: result.data.packages, ...(result.data.images && { images: result.data.images }) };
  const problems = result.error.issues.map(({ path, message }) => ({ position: document.positionOf(path), message }));
  throw new ChaosError('invalid', `${file} is not a valid lock file`, {
    problems,
    hint: `rm ${file}; the next run then locks the current versions`,
  });
}

/** Returns a lock with the package versions that a run used. */
export function lockFromManifests(manifests: readonly ImageManifest[]): LabLock {
  const packages: Record<string, LockedPackages> = {};
  for (const { release, added = {} } of manifests) {
    packages[lockKey(release)] = { ...packages[lockKey(release)], ...added };
  }
  return { file: undefined, packages };
}

export function getLockedPackages({ packages }: LabLock, release: string): LockedPackages {
  const key = lockKey(release);
  return getOwn(packages, key) ?? {};
}

/**
 * Adds the packages of an image that are not locked yet. Returns the same object if there are none.
 * @param builtMs When the image was built.
 */
export function addToLabLock(lock: LabLock, { release, added = {} }: ImageManifest, builtMs?: number): LabLock {
  const existing = getLockedPackages(lock, release);
  const newEntries = Object.entries(added).filter(([name]) => !Object.hasOwn(existing, name));
  if (newEntries.length === 0) return lock;
  const time = builtMs === undefined ? {} : { lockedAt: formatSnapshotTime(builtMs) };
  const entriesWithTime = Object.fromEntries(newEntries.map(([name, entry]) => [name, { ...entry, ...time }]));
  return { ...lock, packages: { ...lock.packages, [lockKey(release)]: { ...existing, ...entriesWithTime } } };
}

function lockKey(release: string): string {
  return `${release}-${architecture}`;
}

/**
 * Writes the lock file atomically, because other runs of the same lab may read it. By default a failure is only
 * reported, so that a lab in a read-only directory can still run.
 * @throws ChaosError 'cannot-run-here' if the file cannot be written and `isRequired` is set
 */
export function writeLabLock(
  { file, packages, images }: LabLock,
  report: (line: string) => void,
  isRequired = false,
): void {
  if (file === undefined) return;
  const subject = images === undefined ? 'package versions' : 'images';
  const content = {
    format: FORMAT,
    packages: sortKeys(mapValues(packages, sortKeys)),
    images: images && sortKeys(images),
  };
  try {
    replaceFile(file, `${JSON.stringify(content, null, 2)}\n`);
    report(`locked the ${subject} in ${file}; commit it so that every machine uses the same versions`);
  } catch (error) {
    const failure = `cannot write ${file} (${errorCode(error) ?? errorMessage(error)})`;
    if (isRequired) throw new ChaosError('cannot-run-here', failure, { hint: 'copy the lab to a writable directory' });
    report(`${failure}, so the ${subject} are not locked`);
  }
}

function sortKeys<T>(map: Readonly<Record<string, T>>): Record<string, T> {
  return Object.fromEntries(Object.entries(map).sort(([a], [b]) => compareText(a, b)));
}
