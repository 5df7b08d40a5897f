import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ExecaError } from 'execa';
import { ChaosError } from '../errors.ts';
import { RELEASES } from '../service/release.ts';
import { makeApt, runApt, sourcesOf, writeSources } from './apt.ts';
import { lockTimes } from './lock-times.ts';
import { textOf, whyFailed, type Failure } from './why-failed.ts';

const TIMEOUT_MS = 30_000;

/** Of all that the archive has, only what is signed: a few hundred kilobytes. */
const SIGNED_ALONE = 'Acquire::IndexTargets::deb::Packages::DefaultEnabled=false';

/**
 * Asks Debian's archive for the releases that images are made of, and has apt look who signed them. Gives why none of their packages
 * can be had here; undefined: they can.
 */
export async function tryArchive(): Promise<Failure | undefined> {
  const directory = mkdtempSync(join(tmpdir(), 'chaos-archive-'));
  try {
    // eslint-disable-next-line no-restricted-properties -- apt inherits the same environment
    const apt = await makeApt(directory, process.env);
    // Without the opt-in to snapshots, both calls give the same lines.
    const sources = RELEASES.flatMap((release) => [
      ...sourcesOf(apt.mirror, release),
      ...sourcesOf(apt.mirror, release, lockTimes(release, [])[0]),
    ]);
    writeSources(apt, [...new Set(sources)]);
    const options = [SIGNED_ALONE, 'Acquire::Retries=0'].flatMap((option) => ['-o', option]);
    const update = [...options, 'update', '--error-on=any'];
    await runApt(apt, update, { timeoutMs: TIMEOUT_MS });
    return undefined;
  } catch (error) {
    if (error instanceof ChaosError) return { reason: error.message };
    if (!(error instanceof ExecaError)) throw error;
    if (error.timedOut) return { reason: `no response within ${String(TIMEOUT_MS / 1000)} s` };
    return whyFailed(textOf(error));
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
