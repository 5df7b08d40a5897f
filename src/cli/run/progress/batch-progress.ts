import { formatKernelChoice } from '../../../kernel/format-choice.ts';
import type { RunFile } from '../../../events/run-file.ts';
import { silentProgress, type RunProgress } from '../../../runner/caller.ts';
import type { Io } from '../../io.ts';
import { formatUrgentMessage } from './progress.ts';
import { RunTracker } from './run-tracker.ts';
import { truncateLine, createScreenIo, openScreen, type Screen } from './screen.ts';
import { formatClockDuration } from './format-progress.ts';

const HEARTBEAT_MS = 30_000;
const REDRAW_MS = 250;

/** The progress display of a batch: a line per finished run and, in a terminal, a live line per active run. */
export interface BatchProgress extends Disposable {
  /** Use this for all output while runs are active. */
  readonly io: Io;
  /** Returns the progress listener for a run. */
  follow(label: string, run: RunFile): RunProgress;
  /** Reports a run that has finished or will not start. */
  reportFinished(line: string): void;
}

export async function openBatchProgress(
  count: number,
  io: Io,
  quiet: boolean,
): Promise<BatchProgress> {
  if (quiet) {
    return {
      ...{ io, follow: () => silentProgress, reportFinished: () => undefined },
      [Symbol.dispose]: () => undefined,
    };
  }
  return createBatchProgress(count, await openScreen(io), io);
}

function createBatchProgress(count: number, screen: Screen, io: Io): BatchProgress {
  const started = performance.now();
  const activeRuns = new Map<string, RunTracker>();
  const kernels = new Set<string>();
  let done = 0;
  const formatTotals = (): string => {
    const elapsedMs = performance.now() - started;
    const remaining =
      done === 0 ? '' : `, about ${formatClockDuration((elapsedMs / done) * (count - done))} left`;
    return `${String(done)} of ${String(count)} runs done; ${formatClockDuration(elapsedMs)} elapsed${remaining}`;
  };
  const formatRunLine = ([label, tracker]: readonly [string, RunTracker]): string => {
    const running = tracker.steps.filter(({ fromNs, toNs }) => fromNs !== null && toNs === null);
    const steps = running.map(({ name }) => name).join(', ');
    const position = `${formatClockDuration(tracker.nowNs / 1e6)} of about ${formatClockDuration(tracker.estimatedNs / 1e6)}`;
    return tracker.isReady
      ? `${label}  ${position}  ${steps}`.trimEnd()
      : `${label}  ${tracker.phase}`;
  };
  const draw = (): void => {
    const lines = [...activeRuns].map((entry) => `▸  ${formatRunLine(entry)}`);
    screen.draw(
      [...lines, `   ${formatTotals()}`].map((line) => truncateLine(line, screen.columns)),
    );
  };
  const timer = screen.isLive
    ? setInterval(draw, REDRAW_MS)
    : setInterval(() => {
        const runs = [...activeRuns].map(formatRunLine).join('; ');
        screen.print(`   ... ${formatTotals()}${runs === '' ? '' : ` (${runs})`}`);
      }, HEARTBEAT_MS);
  timer.unref();
  return {
    io: createScreenIo(screen, io),
    follow(label, run) {
      const tracker = new RunTracker(run.plan);
      activeRuns.set(label, tracker);
      const kernel = formatKernelChoice(run);
      // Nearly all runs use the same kernel, so print each choice once.
      if (!kernels.has(kernel)) screen.print(kernel);
      kernels.add(kernel);
      return {
        ...silentProgress,
        message(message) {
          tracker.update(message);
          // Discard the finished steps. They are not shown here and would accumulate.
          tracker.takeFinishedSteps();
          const urgent = formatUrgentMessage(message);
          if (urgent !== undefined) screen.print(`!  ${label}: ${urgent}`);
        },
        print: (text) => screen.print(`${label}: ${text}`),
        [Symbol.dispose]: () => void activeRuns.delete(label),
      };
    },
    reportFinished(line) {
      done += 1;
      // A log file gets the full line.
      screen.print(screen.isLive ? truncateLine(line, screen.columns) : line);
      if (!screen.isLive) timer.refresh();
    },
    [Symbol.dispose]() {
      clearInterval(timer);
      // Leave an empty line before the summary.
      screen.draw([]);
      screen.print('');
      screen[Symbol.dispose]();
    },
  };
}
