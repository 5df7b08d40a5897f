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

/** All of it may take so long; what is left then is for `chaos cleanup`. */
const TOTAL_TIMEOUT_MS = 5 * 60_000;
const POLL_INTERVAL_MS = 50;

export interface JournalReplayOptions {
  readonly stepBudgetMs?: number;
  /** of all steps, and of waiting for somebody else who is at it */
  readonly budgetMs?: number;
}

/** What came of it, in the order in which it was done. */
export interface JournalReplayResult {
  /** what people are told of each step that was undone: 'r1: zebra (pid 42) go on' */
  readonly undone: readonly string[];
  /** 'start zebra: ...': what stays in the journal */
  readonly failures: readonly string[];
}

/**
 * Undo what the journal of a dead engine says was done and not undone, last first, and on after failures. Its lines go
 * into the same journal, so that it can be said again, by anybody; while somebody else is at it, it waits.
 * @throws JournalBusy when it has waited in vain: the engine lives, for one; when somebody else has written the journal
 */
export async function replayJournal(
  path: string,
  options: JournalReplayOptions = {},
): Promise<JournalReplayResult> {
  if (!existsSync(path)) return { undone: [], failures: [] };
  const deadlineMs = performance.now() + (options.budgetMs ?? TOTAL_TIMEOUT_MS);
  const { file, text } = await acquireJournal(path, deadlineMs);
  const nodes = new ExternalUndoContext();
  try {
    const replay = new JournalReplay(
      file,
      nodes,
      deadlineMs,
      options.stepBudgetMs ?? UNDO_STEP_TIMEOUT_MS,
    );
    for (const step of parseRemainingSteps(text)) await replay.undo(step);
    const { undone, failures } = replay;
    return { undone, failures };
  } finally {
    nodes.close();
    file.close();
  }
}

/** What it would do. */
export function readRemainingSteps(path: string): readonly RemainingUndoStep[] {
  return existsSync(path) ? parseRemainingSteps(readJournal(path)) : [];
}

async function acquireJournal(
  path: string,
  deadlineMs: number,
): Promise<ReturnType<typeof openJournal>> {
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
  readonly #stepBudgetMs: number;

  constructor(file: JournalFile, context: UndoContext, deadlineMs: number, stepBudgetMs: number) {
    this.#file = file;
    this.#context = context;
    this.#deadlineMs = deadlineMs;
    this.#stepBudgetMs = stepBudgetMs;
  }

  async undo(step: RemainingUndoStep): Promise<void> {
    const budgetMs = Math.min(this.#stepBudgetMs, this.#deadlineMs - performance.now());
    try {
      if (budgetMs <= 0) throw new Error('skipped because the cleanup ran out of time');
      this.#write(step, 'undoing');
      const message = await withUndoTimeout(() => this.#execute(step.undo), budgetMs);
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
    const [ended] = await restarts.findExited();
    if (ended !== undefined) throw new Error(ended);
    return message;
  }

  /**
   * A command that has nothing to undo may well say so by failing. Where the engine died between the beginning and the
   * end of the act, or of its undoing, and nothing says how the node was before, that is as much as can be known.
   */
  #handleFailure(step: RemainingUndoStep, message: string): void {
    const { undo, isActive: isInForce, about } = step;
    if (!isInForce && undo.do === 'run' && undo.look === undefined) {
      this.undone.push(
        `${about}: the engine died during this step, and the undo command reported: ${message}`,
      );
      this.#write(step, 'undone', message);
      return;
    }
    this.failures.push(`${about}: ${message}`);
    this.#write(step, 'undo-failed', message);
  }

  #write(
    { id, owner, about }: RemainingUndoStep,
    state: JournalEntry['state'],
    message?: string,
  ): void {
    this.#file.write({ id, owner, state, about, ...(message !== undefined && { message }) });
  }
}
