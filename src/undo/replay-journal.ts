import { existsSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { errorMessage } from '../errors/chaos-error.ts';
import { executeUndo } from './execute.ts';
import { ExternalUndoContext } from './external-undo-context.ts';
import { JournalBusyError, openJournal, readJournal } from './journal-file.ts';
import type { JournalEntry, JournalFile } from './journal.ts';
import { parseRemainingSteps, type RemainingUndoStep } from './remaining-steps.ts';
import { RestartTracker } from './restart-tracker.ts';
import type { UndoAction } from './undo-action.ts';
import type { UndoContext } from './undo-context.ts';
import { UNDO_STEP_TIMEOUT_MS, withUndoTimeout } from './undo-timeout.ts';

/** Steps that remain after this time are left for `chaos cleanup`. */
const TOTAL_TIMEOUT_MS = 5 * 60_000;
const POLL_INTERVAL_MS = 50;

export interface JournalReplayOptions {
  readonly stepTimeoutMs?: number;
  /** The timeout for all steps, including the wait for the journal lock. */
  readonly totalTimeoutMs?: number;
}

/** The outcome of a replay, in execution order. */
export interface JournalReplayResult {
  /** The message of each undone step, such as 'zebra (pid 42) resumed'. */
  readonly undone: readonly string[];
  /** The steps that failed and remain in the journal. */
  readonly failures: readonly string[];
}

/**
 * Undoes the remaining steps in a dead engine's journal, in reverse order, and continues after failures. Progress is
 * appended to the same journal, so any process can repeat the replay. Waits while another process holds the lock.
 * @throws JournalBusyError if the wait times out, for example because the engine is alive; or if another user wrote the
 * journal
 */
export async function replayJournal(path: string, options: JournalReplayOptions = {}): Promise<JournalReplayResult> {
  if (!existsSync(path)) return { undone: [], failures: [] };
  const deadlineMs = performance.now() + (options.totalTimeoutMs ?? TOTAL_TIMEOUT_MS);
  const { file, text } = await acquireJournal(path, deadlineMs);
  const nodes = new ExternalUndoContext();
  try {
    const replay = new JournalReplay(file, nodes, deadlineMs, options.stepTimeoutMs ?? UNDO_STEP_TIMEOUT_MS);
    for (const step of parseRemainingSteps(text)) await replay.undo(step);
    const { undone, failures } = replay;
    return { undone, failures };
  } finally {
    nodes.close();
    file.close();
  }
}

/** Returns the steps that a replay would undo. */
export function readRemainingSteps(path: string): readonly RemainingUndoStep[] {
  return existsSync(path) ? parseRemainingSteps(readJournal(path)) : [];
}

async function acquireJournal(path: string, deadlineMs: number): Promise<ReturnType<typeof openJournal>> {
  for (;;) {
    try {
      return openJournal(path);
    } catch (error) {
      if (!(error instanceof JournalBusyError) || performance.now() > deadlineMs) throw error;
      await wait(POLL_INTERVAL_MS);
    }
  }
}

class JournalReplay {
  readonly undone: string[] = [];
  readonly failures: string[] = [];
  readonly #file: JournalFile;
  readonly #context: UndoContext;
  readonly #deadlineMs: number;
  readonly #stepTimeoutMs: number;

  constructor(file: JournalFile, context: UndoContext, deadlineMs: number, stepTimeoutMs: number) {
    this.#file = file;
    this.#context = context;
    this.#deadlineMs = deadlineMs;
    this.#stepTimeoutMs = stepTimeoutMs;
  }

  async undo(step: RemainingUndoStep): Promise<void> {
    const timeoutMs = Math.min(this.#stepTimeoutMs, this.#deadlineMs - performance.now());
    try {
      if (timeoutMs <= 0) throw new Error('skipped because the cleanup ran out of time');
      this.#write(step, 'undoing');
      const message = await withUndoTimeout(() => this.#execute(step.undo), timeoutMs);
      if (message !== '') this.undone.push(message);
      this.#write(step, 'undone');
    } catch (error) {
      this.#handleFailure(step, errorMessage(error));
    }
  }

  async #execute(action: UndoAction): Promise<string> {
    const message = await executeUndo(action, this.#context);
    const restarts = new RestartTracker(this.#context);
    await restarts.track(action);
    const [exitMessage] = await restarts.findExited();
    if (exitMessage !== undefined) throw new Error(exitMessage);
    return message;
  }

  /**
   * Records a failed undo. If the engine died during the change or its undo, there may be nothing to undo, and the undo
   * command may fail for that reason. Such a failure is accepted, unless the action has a snapshot that can verify the
   * node's state.
   */
  #handleFailure(step: RemainingUndoStep, message: string): void {
    const { undo, isFullyApplied, about } = step;
    if (!isFullyApplied && undo.do === 'run' && undo.look === undefined) {
      this.undone.push(`${about}: the engine died during this step, and the undo command reported: ${message}`);
      this.#write(step, 'undone', message);
      return;
    }
    this.failures.push(`${about}: ${message}`);
    this.#write(step, 'undo-failed', message);
  }

  #write({ id, owner, about }: RemainingUndoStep, state: JournalEntry['state'], message?: string): void {
    this.#file.write({ id, owner, state, about, ...(message !== undefined && { message }) });
  }
}
