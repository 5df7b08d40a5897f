import { formatBuildProgress } from '../experiment/kernel/build/build-estimator.ts';
import type { BuildListener } from '../experiment/kernel/build/build-progress.ts';
import type { Io } from './io.ts';
import { openScreen } from './run/progress/screen.ts';

const BAR_WIDTH = 30;

/**
 * Shows the progress of a kernel build: as a progress bar in a terminal, otherwise as one line per 10%. Until it is
 * disposed, print all other messages through the returned listener.
 */
export async function createBuildProgress(io: Io): Promise<BuildListener & Disposable> {
  const screen = await openScreen(io);
  let completedTenths = 0;
  return {
    onStep(line) {
      screen.draw([]);
      screen.print(`kernel: ${line}`);
    },
    onProgress(completedFraction, remainingMs) {
      const progress = formatBuildProgress(completedFraction, remainingMs);
      if (screen.isLive) return screen.draw([`kernel: ${formatBar(completedFraction)} ${progress}`]);
      const previousTenths = completedTenths;
      // Progress goes back down when the build restarts with another kernel series.
      completedTenths = Math.floor(completedFraction * 10);
      if (completedTenths > previousTenths) screen.print(`kernel: compiling: ${progress}`);
    },
    [Symbol.dispose]: () => screen[Symbol.dispose](),
  };
}

function formatBar(completedFraction: number): string {
  const filledWidth = Math.floor(completedFraction * BAR_WIDTH);
  return `[${'#'.repeat(filledWidth)}${'.'.repeat(BAR_WIDTH - filledWidth)}]`;
}
