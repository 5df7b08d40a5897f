import { copyFileSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { compareText, sum } from '../../../base/collections/lists.ts';
import type { LockedPackages } from './added-packages.ts';
import { runApt, type AptSetup } from './apt.ts';
import { chooseVersions, type AptInstallRequest } from './choose-versions.ts';
import { findStatusFile } from './dpkg-status.ts';
import { compareWithLock, parsePackageFileName } from '../locks/package-lock.ts';
import type { StoreProgressCallback } from '../store/store-workspace.ts';
import { hashFile } from '../../../base/linux/fs/read-chunks.ts';

interface PackageDownloadRequest extends Omit<AptInstallRequest, 'statusFile'> {
  /** The layer directories of the image that gets the packages, lowest first. Empty for a new image. */
  readonly layers: readonly string[];
}

/**
 * Downloads packages and their missing dependencies. It reports each package whose version differs from the lock. If a
 * locked version has the wrong checksum, it throws before any package script runs.
 * @returns Every package that apt will install or upgrade.
 */
export async function downloadPackages(
  apt: AptSetup,
  request: PackageDownloadRequest,
  report: StoreProgressCallback,
): Promise<LockedPackages> {
  const { packages, builtInLock, labLock } = request;
  const statusFile = copyDpkgStatus(apt, request.layers);
  const { installs, removes } = await chooseVersions(apt, { ...request, statusFile });
  const install = ['-o', `Dir::State::status=${statusFile}`, 'install'];
  const uris = await runApt(apt, [...install, '--print-uris', ...packages]);
  const sizes = [...uris.matchAll(/^'.*' \S+ (\d+)/gm)].map(([, bytes]) => Number(bytes));
  const megabytes = (sum(sizes) / 1e6).toFixed(1);
  if (sizes.length > 0) report(`downloading ${sizes.length} packages, ${megabytes} MB`);
  await runApt(apt, [...install, '--download-only', ...packages]);
  const files = readdirSync(apt.archives)
    .filter((file) => file.endsWith('.deb'))
    .map((file) => ({ file, ...parsePackageFileName(file) }))
    .filter(({ name, version }) => installs[name] === version)
    .map((entry) => ({ ...entry, sha256: hashFile(join(apt.archives, entry.file)) }))
    .sort((a, b) => compareText(a.name, b.name));
  if (files.length !== Object.keys(installs).length) {
    throw new Error('apt did not download all selected packages');
  }
  const locked = { ...builtInLock, ...labLock };
  // The packages that a lab adds are not expected to be locked yet.
  const compared = labLock ? files.filter(({ name }) => Object.hasOwn(locked, name)) : files;
  const { versionMismatches, checksumMismatches } = compareWithLock(compared, { packages: locked });
  if (checksumMismatches.length > 0) {
    throw new Error(`downloaded packages do not match their locked checksums:\n${checksumMismatches.join('\n')}`);
  }
  if (versionMismatches.length > 0) {
    const snapshotHint =
      apt.mirror.snapshot === undefined
        ? ". Set CHAOS_DEBIAN_SNAPSHOT=1 to get the locked versions from Debian's snapshot archive"
        : '';
    report(`these versions differ from the lock: ${versionMismatches.join(', ')}${snapshotHint}`);
  }
  if (removes.length > 0) report(`removing conflicting packages: ${removes.join(', ')}`);
  return Object.fromEntries(files.map(({ name, version, sha256 }) => [name, { version, sha256 }]));
}

/** Copies the status file, because apt creates lock files next to it and a layer must not change. */
function copyDpkgStatus({ config }: AptSetup, layers: readonly string[]): string {
  const copy = join(dirname(config), 'installed', 'status');
  mkdirSync(dirname(copy), { recursive: true });
  if (layers.length === 0) {
    writeFileSync(copy, '');
    return copy;
  }
  const original = findStatusFile(layers);
  if (original === undefined) throw new Error('the image has no dpkg status file');
  copyFileSync(original, copy);
  return copy;
}
