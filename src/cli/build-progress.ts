import { formatBuildProgress } from '../kernel/build-estimator.ts';
import type { BuildListener } from '../kernel/build-progress.ts';
import { isLiveTerminal, type Io } from './io.ts';

const BAR_WIDTH = 30;

/**
 * Shows the progress of a kernel build: as a progress bar in a terminal, otherwise as one line per 10%. While it is
 * shown, print other messages through `progress`.
 */
export async function createBuildProgress(io: Io): Promise<BuildListener & Disposable> {
  return isLiveTerminal(io) ? await createProgressBar(io) : createProgressLog(io);
}

async function createProgressBar(io: Io): Promise<BuildListener & Disposable> {
  const { createLogUpdate } = await import('log-update');
  const block = createLogUpdate(process.stderr, { showCursor: true });
  return {
    progress(line) {
      block.clear();
      io.err(`kernel: ${line}\n`);
    },
    fraction: (done, leftMs) =>
      block(`kernel: ${formatBar(done)} ${formatBuildProgress(done, leftMs)}`),
    [Symbol.dispose]: () => block.clear(),
  };
}

function createProgressLog(io: Io): BuildListener & Disposable {
  let tenths = 0;
  return {
    progress: (line) => io.err(`kernel: ${line}\n`),
    fraction(done, leftMs) {
      const previousTenths = tenths;
      // Progress goes back down when the build restarts with another kernel series.
      tenths = Math.floor(done * 10);
      if (tenths <= previousTenths) return;
      io.err(`kernel: compiling: ${formatBuildProgress(done, leftMs)}\n`);
    },
    [Symbol.dispose]: () => undefined,
  };
}

function formatBar(done: number): string {
  const full = Math.floor(done * BAR_WIDTH);
  return `[${'#'.repeat(full)}${'.'.repeat(BAR_WIDTH - full)}]`;
}
