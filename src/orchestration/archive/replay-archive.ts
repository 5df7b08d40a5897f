import { resolve } from 'node:path';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import type { Caller } from '../runner/caller.ts';
import { describeReplayDifferences } from '../runner/replay/compare-logs.ts';
import { findEventsFile } from '../runner/directory/read-log-file.ts';
import type { UnpackedArchive } from './unpacked-archive.ts';

export type ArchiveReplayResult =
  /** The differences between the replay and the original run. An empty list means that they are identical. */
  | { readonly differences: readonly string[] }
  /** The archive's copy of chaos did not finish the replay, and has printed the reason. */
  | { readonly exitCode: number };

/**
 * Replays an archive into the run directory `out`. The logs are compared here, without trusting the archive's code.
 * @param flags additional flags for `chaos replay`
 */
export async function replayArchive(
  archive: UnpackedArchive,
  out: string,
  flags: readonly string[],
  caller: Caller,
): Promise<ArchiveReplayResult> {
  const argv = ['replay', archive.runDirectory, '--out', resolve(out), ...flags];
  const exitCode = await archive.runCommand(argv, 'ignore', caller);
  if (exitCode > 1) return { exitCode };
  if (findEventsFile(out) !== undefined) {
    const differences = await describeReplayDifferences(archive.runDirectory, out);
    // Exit code 1 without differences is not a result: Node also exits with 1 when it crashes, and `out` may hold an
    // earlier replay.
    if (differences.length > 0 || exitCode === 0) return { differences };
  }
  throw new ChaosError('cannot-run-here', `the archive's copy of chaos ended without a result (exit code ${exitCode})`);
}
