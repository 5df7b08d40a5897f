import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { copyFramesUntil, FRAMES_FILE } from '../../../base/linux/packet/frame-file.ts';
import type { Caller, ProgressFactory } from '../caller.ts';
import { describeReplayDifferences } from './compare-logs.ts';
import { formatEarlyEnd, readEarlyEnd, type EarlyEnd } from '../early-end.ts';
import { readEventsFile } from '../directory/read-log-file.ts';
import { readReplayRequest } from '../read/rerun-request.ts';
import { FRAMES_REPLAY_DIRECTORY, lockRunDirectory, readRunFile } from '../directory/run-directory.ts';
import { executeRun } from '../run.ts';
import { findOriginNs } from '../directory/write-pcapng.ts';

export interface FramesReplay {
  /** The differences, one per line. If there are none, the capture is now in the run directory. */
  readonly differences: readonly string[];
  /** Set if the original run was interrupted or killed. The comparison and the capture end at that time. */
  readonly earlyEnd: EarlyEnd | undefined;
}

/**
 * Replays a run that stored no packets, in order to capture them. The capture is kept only if the replay produces the
 * same events. All other files of the replay are removed, so it does not appear in the run history.
 * @throws ChaosError 'usage' if the run cannot be replayed or is in use, or 'cannot-run-here'
 */
export async function replayForFrames(
  directory: string,
  caller: Caller,
  createProgress: ProgressFactory,
): Promise<FramesReplay> {
  if (readRunFile(directory).clock === 'real') {
    throw new ChaosError('usage', `${directory} has no packet capture, and a run in real time cannot be replayed`, {
      hint: 'run the scenario again with chaos run --frames',
    });
  }
  const request = { ...readReplayRequest(directory), keepsFrames: true };
  using _lock = lockRunDirectory(directory);
  const earlyEnd = await readEarlyEnd(directory);
  if (earlyEnd?.atNs === null) {
    throw new ChaosError('usage', `${directory} has no packet capture, and ${formatEarlyEnd(earlyEnd)}`, {
      hint: 'run the scenario again with chaos run --frames',
    });
  }
  const replayDirectory = join(directory, FRAMES_REPLAY_DIRECTORY);
  // A killed replay may have left this directory.
  rmSync(replayDirectory, { recursive: true, force: true });
  try {
    const { result } = await executeRun(request, caller, replayDirectory, createProgress);
    const differences = await describeReplayDifferences(directory, replayDirectory, earlyEnd);
    if (differences.length === 0) keepCapture(replayDirectory, directory, earlyEnd?.atNs);
    else if (result.endReason === 'lab-failed' || result.host.outcome === 'spoiled') {
      // A failure such as a full disk does not show whether the run is repeatable.
      caller.interrupts.signal.throwIfAborted();
      throw new ChaosError('cannot-run-here', `the replay of ${directory} failed: ${result.reason}`);
    }
    return { differences, earlyEnd };
  } finally {
    rmSync(replayDirectory, { recursive: true, force: true });
  }
}

/** Moves the replay's capture to the original run, without the frames after `endNs` (since ready). */
function keepCapture(replayDirectory: string, directory: string, endNs: number | undefined): void {
  let capture = join(replayDirectory, FRAMES_FILE);
  if (endNs !== undefined) {
    const { records } = readEventsFile(join(replayDirectory, 'events.ndjson'));
    const shortened = `${capture}.part`;
    copyFramesUntil(capture, shortened, findOriginNs(replayDirectory, records) + endNs);
    capture = shortened;
  }
  renameSync(capture, join(directory, FRAMES_FILE));
}
