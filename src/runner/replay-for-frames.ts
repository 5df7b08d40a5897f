import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../errors/chaos-error.ts';
import { FRAMES_FILE } from '../linux/packet/frame-file.ts';
import type { Caller, ProgressFactory } from './caller.ts';
import { describeReplayDifferences } from './compare-logs.ts';
import { readReplayRequest } from './read/rerun-request.ts';
import { FRAMES_REPLAY_DIRECTORY, lockRunDirectory, readRunFile } from './run-directory.ts';
import { executeRun } from './run.ts';

/**
 * Replays a run that stored no packets, in order to capture them. The capture is kept only if the replay produces the
 * same events. All other files of the replay are removed, so it does not appear in the run history.
 * @returns the differences, one per line. If there are none, the capture is now in the run directory.
 * @throws ChaosError 'usage' if the run cannot be replayed or is in use, or 'cannot-run-here'
 */
export async function replayForFrames(
  directory: string,
  caller: Caller,
  createProgress: ProgressFactory,
): Promise<readonly string[]> {
  if (readRunFile(directory).clock === 'real') {
    throw new ChaosError('usage', `${directory} has no packet capture, and a run in real time cannot be replayed`, {
      hint: 'run the scenario again with chaos run --frames',
    });
  }
  const request = { ...readReplayRequest(directory), keepsFrames: true };
  using _lock = lockRunDirectory(directory);
  const replayDirectory = join(directory, FRAMES_REPLAY_DIRECTORY);
  // A killed replay may have left this directory.
  rmSync(replayDirectory, { recursive: true, force: true });
  try {
    const { result } = await executeRun(request, caller, replayDirectory, createProgress);
    const differences = await describeReplayDifferences(directory, replayDirectory);
    if (differences.length === 0) renameSync(join(replayDirectory, FRAMES_FILE), join(directory, FRAMES_FILE));
    else if (result.endReason === 'lab-failed' || result.host.outcome === 'spoiled') {
      // A failure such as a full disk does not show whether the run is repeatable.
      caller.interrupts.signal.throwIfAborted();
      throw new ChaosError('cannot-run-here', `the replay of ${directory} failed: ${result.reason}`);
    }
    return differences;
  } finally {
    rmSync(replayDirectory, { recursive: true, force: true });
  }
}
