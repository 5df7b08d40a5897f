import { join } from 'node:path';
import { ChaosError, messageOf } from '../../errors.ts';
import { exists } from '../../host/absent.ts';
import { headline } from '../../report/terminal.ts';
import { visibleTexts } from '../../report/visible-texts.ts';
import { combineExitCodes, EXIT, exitCodeOfOutcome } from '../exit-code.ts';
import type { Io } from '../io.ts';
import { sayError } from '../say-error.ts';
import type { Cell } from '../../runner/read/cells.ts';
import { finishedEarlier, finishLoop, markOfUnfinishedLoop, setAside } from './earlier-loop.ts';
import { mayHold } from './hold-options.ts';
import { sayAndKeep } from './not-run.ts';
import type { ProcessSignals } from '../process-signals.ts';
import { runCell, type CellContext } from './run-cell.ts';
import { compressEvents } from '../../runner/compress-log.ts';
import { reportPathOf, shortPath, UNFINISHED_LOOP } from '../../runner/run-directory.ts';
import type { FinishedRun, Runner } from '../../runner/run.ts';
import type { RunSettings } from './run-settings.ts';
import { openRunsBoard, type RunsBoard } from './runs-board.ts';
import { startOrder } from './runs-at-once.ts';
import { outcomeWord, sayReport } from './say-report.ts';

/** What became of a cell. */
export interface CellOutcome {
  readonly cell: Cell;
  readonly code: number;
  readonly finished: FinishedRun | undefined;
  readonly note: string;
  /** why it did not run, as the terminal was told */
  readonly said?: string;
  /** why it is here though it did not run now */
  readonly kept?: string;
}

export interface CellsContext {
  readonly settings: RunSettings;
  readonly runner: Runner;
  readonly io: Io;
  readonly interrupts: ProcessSignals;
  /** when the command began: what all its runs have in common */
  readonly invokedAt: string;
  /** runs at once */
  readonly jobs: number;
  /** of several runs: the directory that those of each are in */
  readonly parent: string | undefined;
}

/** Of all runs that a lost connection has taken; why is said once. */
const LOST = 'no result';

/** A plain loop over the cells, `jobs` at a time; an interrupt ends it after the runs at hand. */
export async function runCells(
  cells: readonly Cell[],
  asked: CellsContext,
): Promise<CellOutcome[]> {
  const outcomes: CellOutcome[] = [];
  const { settings, parent } = asked;
  // where the user has named it, an earlier loop may have left runs
  const isRestart = parent !== undefined && settings.out !== undefined;
  const kept = isRestart ? await keepAndSetAside(cells, parent, asked) : undefined;
  // what goes on is one night
  const invokedAt = [...(kept?.values() ?? [])][0]?.report.run.invokedAt;
  const context = { ...asked, invokedAt: invokedAt ?? asked.invokedAt };
  using board = await boardFor(cells, context);
  const each = { ...context, board, io: board?.io ?? context.io };
  const waiting = startOrder(cells, context.jobs).values();
  const worker = async (): Promise<void> => {
    // one iterator for all workers: each takes what is next
    for (const place of waiting) {
      const cell = cells[place];
      if (cell !== undefined) outcomes[place] = await runOrKeep(cell, kept?.get(cell), each);
    }
  };
  await Promise.all(Array.from({ length: context.jobs }, worker));
  const { lost, isDetached } = context.runner;
  // what has not been fetched has not failed
  if (isDetached === true) lost?.throwIfAborted();
  else if (outcomes.some(({ note }) => note === LOST)) sayError(lost?.reason, each.io);
  if (parent !== undefined && context.interrupts.seen === undefined && lost?.aborted !== true) {
    finishLoop(outcomes.flatMap(({ finished }) => finished ?? []));
  }
  return outcomes;
}

/** Several runs get one line each, unless a run may be held and needs its prompt. */
async function boardFor(
  cells: readonly Cell[],
  { parent, settings, io }: CellsContext,
): Promise<RunsBoard | undefined> {
  const isAlone = parent === undefined || mayHold(settings);
  return isAlone ? undefined : await openRunsBoard(cells.length, io, settings.quiet);
}

/** What an interrupted loop has left goes on; what a finished one has left makes place. */
async function keepAndSetAside(
  cells: readonly Cell[],
  parent: string,
  context: CellsContext,
): Promise<ReadonlyMap<Cell, FinishedRun>> {
  const { settings, io, interrupts } = context;
  const kept = new Map<Cell, FinishedRun>();
  for (const cell of cells) {
    const run = await finishedEarlier(cell, join(parent, cell.name), context).catch(toldLater);
    if (run !== undefined) kept.set(cell, run);
    if (interrupts.seen !== undefined) return kept;
  }
  // only the lab host can say whether they still stand
  const waits = ({ name }: Cell): boolean =>
    context.runner.lost?.aborted === true && exists(join(parent, name, UNFINISHED_LOOP));
  const replaced = cells.filter((cell) => !kept.has(cell) && !waits(cell));
  const aside = setAside(replaced, parent, io);
  if (settings.quiet) return kept;
  if (kept.size > 0) {
    io.err(
      `resuming an interrupted batch: ${String(kept.size)} of ${String(cells.length)} runs already finished\n`,
    );
  }
  if (aside !== undefined) {
    io.err(`moved the previous batch to ${aside} until the new runs finish\n`);
  }
  return kept;
}

/** What keeps a run from being judged or prepared is said when the cell runs. */
function toldLater(error: unknown): undefined {
  if (!(error instanceof ChaosError)) throw error;
}

async function runOrKeep(
  cell: Cell,
  kept: FinishedRun | undefined,
  context: CellsContext & Pick<CellContext, 'board'>,
): Promise<CellOutcome> {
  const { settings, runner, io, interrupts, invokedAt, parent, board } = context;
  const isLoop = parent !== undefined;
  const out = isLoop ? join(parent, cell.name) : settings.out;
  const interrupted = (): CellOutcome | undefined =>
    interrupts.exitCode === undefined
      ? undefined
      : { cell, code: interrupts.exitCode, finished: undefined, note: 'not started: interrupted' };
  // a detached run may be done already
  const before = runner.isDetached === true ? undefined : interrupted();
  if (before !== undefined) return before;
  if (kept !== undefined) {
    const note = `kept from an interrupted batch (started ${kept.report.run.startedAt})`;
    board?.ended(`${outcomeWord(kept.report)}  ${cell.label}  ${note}`);
    return { cell, code: codeOf(kept, context), finished: kept, note, kept: note };
  }
  try {
    const finished = await runCell(cell, {
      settings,
      runner,
      io,
      interrupts,
      invokedAt,
      out,
      board,
    });
    if (isLoop) markOfUnfinishedLoop(finished);
    say(finished, cell, context);
    if (isLoop) await compressEvents(finished.directory);
    const code = codeOf(finished, context);
    if (finished.unwritten === undefined) return { cell, code, finished, note: '' };
    const codes = [code, sayError(finished.unwritten, io)];
    return { cell, code: combineExitCodes(codes), finished, note: 'reports not written' };
  } catch (error) {
    const meanwhile = interrupted();
    if (meanwhile !== undefined) return meanwhile;
    if (runner.lost?.aborted === true) {
      const said = messageOf(runner.lost.reason);
      return { cell, code: EXIT.cannotRunHere, said, finished: undefined, note: LOST };
    }
    if (isLoop) io.err(`${cell.label}:\n`);
    return { cell, ...sayAndKeep(error, io), finished: undefined, note: 'did not run' };
  }
}

function codeOf(finished: FinishedRun, { settings, interrupts }: CellsContext): number {
  if (finished.bug !== null) return EXIT.bug;
  const { exitCode } = interrupts;
  const { endReason } = finished.result;
  // Ctrl-C on a kept lab only ends the lab.
  const wasKept = settings['keep-on-failure'] && ['never-ready', 'lab-failed'].includes(endReason);
  if (endReason !== 'completed' && !wasKept && exitCode !== undefined) return exitCode;
  const allowInconclusive = settings['allow-inconclusive'];
  return exitCodeOfOutcome(finished.result.outcome, { allowInconclusive });
}

/** One run: all that there is to say. Of several a line as each ends; tell-outcomes.ts says what they come to. */
function say(
  finished: FinishedRun,
  cell: Cell,
  { settings, io, parent, board }: CellsContext & Pick<CellContext, 'board'>,
): void {
  const { directory, report, bug } = finished;
  if (bug !== null) io.err(`chaos: internal error in the engine\n  details: ${bug}\n`);
  board?.ended(`${outcomeWord(report)}  ${cell.label}  ${headline(visibleTexts(report))}`);
  if (settings.json) return;
  const isWhole = parent === undefined || mayHold(settings);
  const isOpen = settings.verbose && report.verdict.outcome !== 'pass';
  if (!isWhole && !isOpen) return;
  const reportPath = shortPath(reportPathOf(directory), io.cwd);
  sayReport(report, reportPath, settings, io);
}
