import { errorMessage } from '../errors/chaos-error.ts';
import type { UndoAction } from './undo-action.ts';
import { KeyedMutex } from './keyed-mutex.ts';
import { isRestartAction } from './restart-tracker.ts';
import { UndoTimeoutError, withUndoTimeout } from './undo-timeout.ts';

/** Who asked for the end of a run (follow-sandbox.ts) waits 20 s for it, and undoing is to have its share of them. */
const ACTION_WAIT_TIMEOUT_MS = 10_000;

/** One act with what undoes it. The act bears being done again: what is already so stays so. */
export interface UndoStep {
  /** what undoing it does, for people: 'start keepalived', 'ip rule del pref 1' */
  readonly about: string;
  /** all that undoes it; it is in the journal before the act begins */
  readonly undo: UndoAction;
  apply(): void | Promise<void>;
  /** Before it is undone: end what the engine does for it itself (a loop, a socket), which would die with the engine. */
  release?(): void | Promise<void>;
  /** What people are told once it is undone, instead of what the executor says. It only looks. */
  describeUndo?(): string | Promise<string>;
}

/** A line of the journal, in order. `planned` is on the disk before the act begins. */
export interface JournalEntry {
  /** of the step: the same in all its lines */
  readonly id: number;
  readonly owner: string;
  readonly state: 'planned' | 'done' | 'act-failed' | 'undoing' | 'undone' | 'undo-failed';
  readonly about: string;
  /** of 'planned' */
  readonly undo?: UndoAction;
  /** why it failed */
  readonly message?: string;
}

/** What came of undoing. */
export interface UndoResult {
  /** what the undo steps showed, in the order in which they ran */
  readonly shown: readonly string[];
  /** 'remove lies: ...': what could not be undone; it stays in the journal and is tried again at the end */
  readonly failures: readonly string[];
  /** 'start keepalived: ...': the same of what was started again, and ended: that is its own doing */
  readonly notRecovered: readonly string[];
  /** ... and of what was started again, and was not ready in time: it may be yet */
  readonly notReady: readonly string[];
}

/** What one fault does goes through this: nothing is done that is not journaled first. */
export interface UndoScope {
  /** @throws what `signal` was aborted with, before anything is journaled or done; what the act throws */
  step(step: UndoStep): Promise<void>;
}

interface PendingUndoStep {
  readonly id: number;
  readonly owner: string;
  readonly step: UndoStep;
  /** resolves when its act is over, whatever came of it */
  applying: Promise<unknown>;
}

/** Where the lines go (journal-file.ts): appended at once, one JSON object a line. */
export interface JournalFile {
  write(entry: JournalEntry): void;
  close(): void;
}

/** What does it: executeUndo of a place. */
export type ExecuteUndo = (action: UndoAction) => Promise<string>;

/**
 * What was done and how it is undone, written down before it is done. Undoing goes backwards, and on after failures;
 * each step has its own time. Nobody's verdict has a say in it.
 */
export class UndoJournal {
  readonly #file: JournalFile;
  readonly #execute: ExecuteUndo;
  readonly #budgetMs: number | undefined;
  #pendingSteps: PendingUndoStep[] = [];
  #lastId = 0;
  /** undoing what one owner did: an edge and the end of a run may both want it */
  readonly #mutex = new KeyedMutex();

  constructor(file: JournalFile, execute: ExecuteUndo, stepBudgetMs?: number) {
    this.#file = file;
    this.#execute = execute;
    this.#budgetMs = stepBudgetMs;
  }

  scope(owner: string, signal: AbortSignal): UndoScope {
    return {
      step: async (step) => {
        signal.throwIfAborted();
        const pending: PendingUndoStep = {
          id: ++this.#lastId,
          owner,
          step,
          applying: Promise.resolve(),
        };
        // an act that fails half-way has done something as well
        this.#pendingSteps.push(pending);
        this.#write(pending, 'planned');
        try {
          const acting = Promise.resolve(step.apply());
          pending.applying = acting.catch(() => undefined);
          await acting;
        } catch (error) {
          this.#write(pending, 'act-failed', error);
          throw error;
        }
        this.#write(pending, 'done');
      },
    };
  }

  /** Undo what this owner has done, last first. Again and again is the same as once. */
  undo(owner: string): Promise<UndoResult> {
    return this.#mutex.runExclusive([owner], () =>
      this.#undo((pending) => pending.owner === owner),
    );
  }

  /** Undo everything that is left, but for one owner's. */
  undoAll(exceptOwner?: string): Promise<UndoResult> {
    const isSelected = ({ owner }: PendingUndoStep): boolean => owner !== exceptOwner;
    const owners = new Set(this.#pendingSteps.filter(isSelected).map(({ owner }) => owner));
    return this.#mutex.runExclusive([...owners], () => this.#undo(isSelected));
  }

  close(): void {
    this.#file.close();
  }

  async #undo(isSelected: (pending: PendingUndoStep) => boolean): Promise<UndoResult> {
    const shown: string[] = [];
    const failures: string[] = [];
    const notBack: string[] = [];
    const notReady: string[] = [];
    for (const pending of this.#pendingSteps.filter(isSelected).reverse()) {
      await this.#waitUntilApplied(pending);
      // whoever finds this and no end of it cannot know how far it came
      this.#write(pending, 'undoing');
      try {
        const message = await withUndoTimeout(() => this.#undoStep(pending.step), this.#budgetMs);
        if (message !== '') shown.push(message);
        this.#pendingSteps = this.#pendingSteps.filter((each) => each !== pending);
        this.#write(pending, 'undone');
      } catch (error) {
        this.#write(pending, 'undo-failed', error);
        const category = isRestartAction(pending.step.undo) ? notBack : failures;
        const list =
          category === notBack && error instanceof UndoTimeoutError ? notReady : category;
        list.push(`${pending.step.about}: ${errorMessage(error)}`);
      }
    }
    return { shown, failures, notRecovered: notBack, notReady };
  }

  /** A run may end in the middle of an act: what that does after it was undone would stay. It has its own time. */
  async #waitUntilApplied({ applying: acting }: PendingUndoStep): Promise<void> {
    try {
      await withUndoTimeout(() => acting, this.#budgetMs ?? ACTION_WAIT_TIMEOUT_MS);
    } catch {
      // it is still at it: as much as can be is undone all the same
    }
  }

  async #undoStep(step: UndoStep): Promise<string> {
    await step.release?.();
    const message = await this.#execute(step.undo);
    return step.describeUndo === undefined ? message : step.describeUndo();
  }

  #write(
    { id, owner, step }: PendingUndoStep,
    state: JournalEntry['state'],
    error?: unknown,
  ): void {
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
