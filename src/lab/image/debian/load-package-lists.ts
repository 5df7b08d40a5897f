import { ExecaError } from 'execa';
import type { DebianRelease } from '../../../model/service/release.ts';
import { createApt, runApt, formatReleaseSources, writeSources, type AptSetup } from './apt.ts';
import { parseSnapshotTime, formatSnapshotTime } from '../locks/lock-times.ts';
import { listLockedPackageIds, findUnavailablePackages } from './package-lists.ts';
import type { PackageLock } from '../locks/package-lock.ts';
import type { StoreProgressCallback } from '../store/store-workspace.ts';
import { getFailureOutput } from '../build/explain-failure.ts';

const DAY_MS = 24 * 3600 * 1000;

// The package cache is not built here, because the first query builds it. List cleanup is off, so that the lists of
// earlier sources are kept.
const UPDATE_ARGS = [
  ...['-o', 'pkgCacheFile::Generate=false', '-o', 'APT::Get::List-Cleanup=false'],
  ...['update', '--error-on=any'],
];

interface PackageListsRequest {
  readonly locks: readonly Pick<PackageLock, 'packages'>[];
  /** The times at which the archive had the locked versions, most likely first. */
  readonly times: readonly string[];
}

/**
 * Sets up apt in a directory and downloads the package lists. If CHAOS_DEBIAN_SNAPSHOT is set, it also downloads lists
 * from Debian's snapshot archive, until every locked version is found or all timestamps have been tried.
 */
export async function loadPackageLists(
  directory: string,
  release: DebianRelease,
  { locks, times }: PackageListsRequest,
  report: StoreProgressCallback,
  // oxlint-disable-next-line no-restricted-properties -- This runs in store-main.ts, which has the build environment.
  environment: NodeJS.ProcessEnv = process.env,
): Promise<AptSetup> {
  const apt = await createApt(directory, environment);
  const sources = [...formatReleaseSources(apt.mirror, release)];
  writeSources(apt, sources);
  if (apt.mirror.snapshot === undefined) {
    await runApt(apt, UPDATE_ARGS);
    return apt;
  }
  // A mirror drops a release at its end of life, but snapshots keep it.
  await tryUpdate(apt, 'the mirror', report);
  // A version that was new when it was locked may appear only in a later import of the snapshot server.
  const dayAfter = times.map((time) => formatSnapshotTime(parseSnapshotTime(time) + DAY_MS));
  for (const time of new Set([...times, ...dayAfter])) {
    const { length } = findUnavailablePackages(apt, listLockedPackageIds(locks));
    if (length === 0) break;
    report(`reading the snapshot of ${time} (locked versions still missing: ${length})`);
    const lines = formatReleaseSources(apt.mirror, release, time).filter((line) => !sources.includes(line));
    sources.push(...lines);
    writeSources(apt, lines);
    await tryUpdate(apt, `the snapshot of ${time}`, report);
  }
  writeSources(apt, sources);
  return apt;
}

/**
 * Updates the package lists, and only reports a failure. That is safe, because apt keeps no list whose signature it
 * cannot verify.
 */
async function tryUpdate(apt: AptSetup, source: string, report: StoreProgressCallback): Promise<void> {
  try {
    await runApt(apt, UPDATE_ARGS);
  } catch (error) {
    if (!(error instanceof ExecaError) || error.exitCode === undefined) throw error;
    report(`cannot read ${source}: ${getFailureOutput(error).split('\n')[0] ?? ''}`);
  }
}
