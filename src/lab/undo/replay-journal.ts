import { existsSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { errorMessage } from '../../base/errors/chaos-error.ts';
import { executeUndo } from './execute.ts';
import { ExternalUndoContext } from './external-undo-context.ts';
import { JournalBusyError, openJournal, readJournal } from './journal-file.ts';
import type { JournalEntry } from './journal.ts';
import { parseRemainingSteps, type RemainingUndoStep } from './remaining-steps.ts';
import { RestartTracker } from './restart-tracker.ts';
import type { UndoAction } from './undo-action.ts';
import type { UndoContext } from './undo-context.ts';
import { getUndoTimeoutMs, withUndoTimeout } from './undo-timeout.ts';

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
  const context = new ExternalUndoContext();
  const undone: string[] = [];
  const failures: string[] = [];
  try {
    for (const { id, owner, about, undo, isFullyApplied } of parseRemainingSteps(text)) {
      const writeEntry = (state: JournalEntry['state'], message?: string): void => {
        file.write({ id, owner, state, about, ...(message !== undefined && { message }) });
      };
      const timeoutMs = Math.min(options.stepTimeoutMs ?? getUndoTimeoutMs(undo), deadlineMs - performance.now());
      try {
        if (timeoutMs <= 0) throw new Error('skipped because the cleanup ran out of time');
        writeEntry('undoing');
        const message = await withUndoTimeout(() => executeAndVerify(undo, context), timeoutMs);
        if (message !== '') undone.push(message);
        writeEntry('undone');
      } catch (error) {
        const message = errorMessage(error);
        // If the engine died during the change or its undo, there may be nothing to undo, and the undo command may fail
        // for that reason. Accept the failure, unless the action has a snapshot (`look`) to verify the node's state.
        if (!isFullyApplied && undo.do === 'run' && undo.look === undefined) {
          undone.push(`${about}: the engine died during this step, and the undo command reported: ${message}`);
          writeEntry('undone', message);
        } else {
          failures.push(`${about}: ${message}`);
          writeEntry('undo-failed', message);
        }
      }
    }
    return { undone, failures };
  } finally {
    context.close();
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

/** Executes an undo action, and throws if a program that it restarted exits again. */
async function executeAndVerify(action: UndoAction, context: UndoContext): Promise<string> {
  const message = await executeUndo(action, context);
  const restarts = new RestartTracker(context);
  await restarts.track(action);
  const [exited] = await restarts.findExited();
  if (exited !== undefined) throw new Error(exited.message);
  return message;
}
