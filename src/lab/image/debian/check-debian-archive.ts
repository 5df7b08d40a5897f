import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ExecaError } from 'execa';
import { unique } from '../../../base/collections/lists.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { RELEASES } from '../../../model/service/release.ts';
import { createApt, runApt, formatReleaseSources, toAptOptions, writeSources } from './apt.ts';
import { readLockTimes } from '../locks/lock-times.ts';
import { getFailureOutput, explainImageFailure, type ImageFailure } from '../build/explain-failure.ts';

const TIMEOUT_MS = 30_000;

/** Downloads only the signed release files, a few hundred kilobytes. */
const RELEASE_FILES_ONLY = 'Acquire::IndexTargets::deb::Packages::DefaultEnabled=false';

/**
 * Fetches the release files from Debian's archive and lets apt verify their signatures. Returns why packages cannot be
 * downloaded here, or undefined on success.
 */
export async function checkDebianArchive(): Promise<ImageFailure | undefined> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'chaos-archive-'));
  try {
    // oxlint-disable-next-line no-restricted-properties -- apt inherits the same environment.
    const apt = await createApt(directory.path, process.env);
    // If CHAOS_DEBIAN_SNAPSHOT is not set, both calls return the same lines.
    const sources = RELEASES.flatMap((release) => [
      ...formatReleaseSources(apt.mirror, release),
      ...formatReleaseSources(apt.mirror, release, readLockTimes(release, [])[0]),
    ]);
    writeSources(apt, unique(sources));
    const options = toAptOptions(RELEASE_FILES_ONLY, 'Acquire::Retries=0');
    await runApt(apt, [...options, 'update', '--error-on=any'], { timeoutMs: TIMEOUT_MS });
    return undefined;
  } catch (error) {
    if (error instanceof ChaosError) return { reason: error.message };
    if (!(error instanceof ExecaError)) throw error;
    if (error.timedOut) return { reason: `no response within ${TIMEOUT_MS / 1000} s` };
    return explainImageFailure(getFailureOutput(error));
  }
}
