import { formatBuildProgress } from '../experiment/kernel/build/build-estimator.ts';
import type { BuildListener } from '../experiment/kernel/build/build-progress.ts';
import { isLiveTerminal, type Io } from './io.ts';

const BAR_WIDTH = 30;

/**
 * Shows the progress of a kernel build: as a progress bar in a terminal, otherwise as one line per 10%. Until it is
 * disposed, print all other messages through the returned listener.
 */
export async function createBuildProgress(io: Io): Promise<BuildListener & Disposable> {
  return isLiveTerminal(io) ? await createProgressBar(io) : createProgressLog(io);
}

async function createProgressBar(io: Io): Promise<BuildListener & Disposable> {
  const { createLogUpdate } = await import('log-update');
  const liveLine = createLogUpdate(process.stderr, { showCursor: true });
  return {
    onStep(line) {
      liveLine.clear();
      io.err(`kernel: ${line}\n`);
    },
    onProgress: (completedFraction, remainingMs) =>
      liveLine(`kernel: ${formatBar(completedFraction)} ${formatBuildProgress(completedFraction, remainingMs)}`),
    [Symbol.dispose]: () => liveLine.clear(),
  };
}

function createProgressLog(io: Io): BuildListener & Disposable {
  let completedTenths = 0;
  return {
    onStep: (line) => io.err(`kernel: ${line}\n`),
    onProgress(completedFraction, remainingMs) {
      const previousTenths = completedTenths;
      // Progress goes back down when the build restarts with another kernel series.
      completedTenths = Math.floor(completedFraction * 10);
      if (completedTenths <= previousTenths) return;
      io.err(`kernel: compiling: ${formatBuildProgress(completedFraction, remainingMs)}\n`);
    },
    [Symbol.dispose]: () => undefined,
  };
}

function formatBar(completedFraction: number): string {
  const filledWidth = Math.floor(completedFraction * BAR_WIDTH);
  return `[${'#'.repeat(filledWidth)}${'.'.repeat(BAR_WIDTH - filledWidth)}]`;
}
