import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../errors/chaos-error.ts';
import { FRAMES_FILE } from '../linux/packet/frame-file.ts';
import type { RunFile } from '../events/run-file.ts';
import type { Caller, RunProgress } from './caller.ts';
import { describeReplayDifferences } from './compare-logs.ts';
import { readReplay } from './read/replay.ts';
import { FRAMES_REPLAY_DIRECTORY, lockRunDirectory, readRunFile } from './run-directory.ts';
import { executeRun } from './run.ts';

/**
 * Give a run the frames that it has not kept: it is made again, and where that gives the same events they are its own. Nothing
 * else stays of the second run, so it is in no night and no trend.
 * @returns how the second run differs, a line each; none: the frames are in the directory
 * @throws ChaosError 'usage' for a run that cannot be made again, or that somebody writes to; 'cannot-run-here'
 */
export async function replayForFrames(
  directory: string,
  caller: Caller,
  follow: (run: RunFile) => Promise<RunProgress>,
): Promise<readonly string[]> {
  if (readRunFile(directory).clock === 'real') {
    throw new ChaosError(
      'usage',
      `${directory} has no packet capture, and a run in real time cannot be replayed`,
      {
        hint: 'run the scenario again with chaos run --frames',
      },
    );
  }
  const request = { ...readReplay(directory), keepsFrames: true };
  using _lock = lockRunDirectory(directory);
  const replayDirectory = join(directory, FRAMES_REPLAY_DIRECTORY);
  // of one that was killed
  rmSync(replayDirectory, { recursive: true, force: true });
  try {
    const { result } = await executeRun(request, caller, replayDirectory, follow);
    const differences = await describeReplayDifferences(directory, replayDirectory);
    if (differences.length === 0)
      renameSync(join(replayDirectory, FRAMES_FILE), join(directory, FRAMES_FILE));
    else if (result.endReason === 'lab-failed' || result.host.outcome === 'spoiled') {
      // a full disk, say: that says nothing of whether the run repeats
      caller.interrupts.signal.throwIfAborted();
      throw new ChaosError(
        'cannot-run-here',
        `the replay of ${directory} failed: ${result.reason}`,
      );
    }
    return differences;
  } finally {
    rmSync(replayDirectory, { recursive: true, force: true });
  }
}
