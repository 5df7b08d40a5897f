import { errorMessage } from '../../base/errors/chaos-error.ts';
import type { UndoAction } from './undo-action.ts';
import { KeyedMutex } from './keyed-mutex.ts';
import { isRestartAction } from './restart-tracker.ts';
import { getUndoTimeoutMs, UndoTimeoutError, withUndoTimeout } from './undo-timeout.ts';

/**
 * How long an undo waits for a change that is still being applied. The runner gives an interrupted run 20 s to end, so
 * this leaves time for the undo itself.
 */
const APPLY_TIMEOUT_MS = 10_000;

/** A change and the action that undoes it. The change must be idempotent. */
export interface UndoStep {
  /** A description of the undo for the user, such as 'start keepalived' or 'ip rule del pref 1'. */
  readonly about: string;
  /** The complete undo action. It is journaled before the change starts. */
  readonly undo: UndoAction;
  apply(): void | Promise<void>;
  /**
   * Called before the undo action, to stop resources inside the engine process, such as a loop or a socket. These need
   * no journal entry, because they end when the engine dies.
   */
  release?(): void | Promise<void>;
  /** Returns true if the change has already been reverted, so that the undo action must not run. */
  isReverted?(): boolean;
  /** Returns the message to show after the undo, instead of the executor's message. It must have no side effects. */
  describeUndo?(): string | Promise<string>;
}

/**
 * One line of the undo journal. `owner` names the fault or other component that made the change. The 'planned' entry is
 * on disk before the change starts.
 */
export interface JournalEntry {
  /** The ID of the step, shared by all of its entries. */
  readonly id: number;
  readonly owner: string;
  readonly state: 'planned' | 'done' | 'act-failed' | 'undoing' | 'undone' | 'undo-failed';
  readonly about: string;
  /** Set in 'planned' entries. */
  readonly undo?: UndoAction;
  /** The error message of a failure. */
  readonly message?: string;
}

export interface UndoResult {
  /** The messages of the undo steps, in execution order. */
  readonly messages: readonly string[];
  /** The steps that could not be undone. They stay in the journal and are retried at the end of the run. */
  readonly failures: readonly string[];
  /** The programs that were restarted but exited again. This counts as a failure of the program, not of the cleanup. */
  readonly notRecovered: readonly string[];
  /** The programs that were restarted but not ready in time. They may still become ready. */
  readonly notReady: readonly string[];
}

/**
 * The part of the undo journal that belongs to one fault. Every change is written to the journal before it is applied.
 */
export interface UndoScope {
  /**
   * Writes the step to the journal, and then applies its change.
   * @throws the abort reason if the run was already aborted (nothing is then written or changed), or the error from
   * `apply`
   */
  step(step: UndoStep): Promise<void>;
}

interface PendingUndoStep {
  readonly id: number;
  readonly owner: string;
  readonly step: UndoStep;
  /** Resolves when the change has finished, successfully or not. */
  applySettled: Promise<unknown>;
}

/** Stores journal entries. Each is appended immediately, as one line of JSON. */
export interface JournalFile {
  write(entry: JournalEntry): void;
  close(): void;
}

/**
 * A write-ahead journal of changes and their undo actions. Steps are undone in reverse order, each with a separate
 * timeout. If one undo fails, the others still run. Steps are undone whether the run passed, failed or was interrupted.
 */
export class UndoJournal {
  readonly #file: JournalFile;
  readonly #execute: (action: UndoAction) => Promise<string>;
  readonly #stepTimeoutMs: number | undefined;
  #pendingSteps: PendingUndoStep[] = [];
  #lastId = 0;
  /** Serializes undos per owner, because a step boundary and the end of the run may both request one. */
  readonly #mutex = new KeyedMutex();

  constructor(file: JournalFile, execute: (action: UndoAction) => Promise<string>, stepTimeoutMs?: number) {
    this.#file = file;
    this.#execute = execute;
    this.#stepTimeoutMs = stepTimeoutMs;
  }

  scope(owner: string, signal: AbortSignal): UndoScope {
    return {
      step: async (step) => {
        signal.throwIfAborted();
        const pending: PendingUndoStep = { id: ++this.#lastId, owner, step, applySettled: Promise.resolve() };
        // Track the step first, because a change that fails halfway needs undoing too.
        this.#pendingSteps.push(pending);
        this.#write(pending, 'planned');
        try {
          const applying = Promise.resolve(step.apply());
          pending.applySettled = applying.catch(() => undefined);
          await applying;
        } catch (error) {
          this.#write(pending, 'act-failed', error);
          throw error;
        }
        this.#write(pending, 'done');
      },
    };
  }

  /** Undoes an owner's steps in reverse order. It is idempotent. */
  undo(owner: string): Promise<UndoResult> {
    return this.#mutex.runExclusive([owner], () => this.#undo((pending) => pending.owner === owner));
  }

  /** Undoes all remaining steps, except those of the given owners. */
  undoAll(...exceptOwners: readonly string[]): Promise<UndoResult> {
    const isSelected = ({ owner }: PendingUndoStep): boolean => !exceptOwners.includes(owner);
    const owners = new Set(this.#pendingSteps.filter(isSelected).map(({ owner }) => owner));
    return this.#mutex.runExclusive([...owners], () => this.#undo(isSelected));
  }

  close(): void {
    this.#file.close();
  }

  async #undo(isSelected: (pending: PendingUndoStep) => boolean): Promise<UndoResult> {
    const messages: string[] = [];
    const failures: string[] = [];
    const notRecovered: string[] = [];
    const notReady: string[] = [];
    for (const pending of this.#pendingSteps.filter(isSelected).reverse()) {
      await this.#waitUntilApplied(pending);
      // If this is the last entry of a step, a later reader cannot know how far the undo got.
      this.#write(pending, 'undoing');
      try {
        const message = await withUndoTimeout(
          () => this.#undoStep(pending.step),
          this.#stepTimeoutMs ?? getUndoTimeoutMs(pending.step.undo),
        );
        if (message !== '') messages.push(message);
        this.#pendingSteps = this.#pendingSteps.filter((each) => each !== pending);
        this.#write(pending, 'undone');
      } catch (error) {
        this.#write(pending, 'undo-failed', error);
        // The error of a command already starts with its node and command line.
        const prefix = `${pending.step.about}: `;
        const reason = errorMessage(error);
        const problem = reason.startsWith(prefix) ? reason : prefix + reason;
        if (!isRestartAction(pending.step.undo)) failures.push(problem);
        else if (error instanceof UndoTimeoutError) notReady.push(problem);
        else notRecovered.push(problem);
      }
    }
    return { messages, failures, notRecovered, notReady };
  }

  /**
   * Waits for a change that is still being applied, with a separate timeout. A run can end in the middle of a change.
   * Any part of the change that happened after the undo would never be reverted.
   */
  async #waitUntilApplied({ applySettled }: PendingUndoStep): Promise<void> {
    try {
      await withUndoTimeout(() => applySettled, this.#stepTimeoutMs ?? APPLY_TIMEOUT_MS);
    } catch {
      // The change is still in progress. Undo as much as possible anyway.
    }
  }

  async #undoStep(step: UndoStep): Promise<string> {
    await step.release?.();
    const message = step.isReverted?.() === true ? '' : await this.#execute(step.undo);
    return step.describeUndo === undefined ? message : step.describeUndo();
  }

  #write({ id, owner, step }: PendingUndoStep, state: JournalEntry['state'], error?: unknown): void {
    this.#file.write({
      id,
      owner,
      state,
      about: step.about,
      ...(state === 'planned' && { undo: step.undo }),
      ...(error !== undefined && { message: errorMessage(error) }),
    });
  }
}
