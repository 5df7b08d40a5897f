import { attempt } from '../../base/errors/catch-error.ts';
import type { JournalEntry } from './journal.ts';
import type { UndoAction } from './undo-action.ts';

/** A journal step that has not been undone. */
export interface RemainingUndoStep extends Pick<JournalEntry, 'id' | 'owner' | 'about'> {
  readonly undo: UndoAction;
  /**
   * Whether the change completed and its undo has not started. Otherwise it is unknown whether there is anything to
   * undo.
   */
  readonly isFullyApplied: boolean;
}

/**
 * Returns the remaining steps of a journal, in undo order. Truncated lines are ignored. That is safe, because a step's
 * first line is complete before its change starts.
 */
export function parseRemainingSteps(text: string): readonly RemainingUndoStep[] {
  const remaining = new Map<number, RemainingUndoStep>();
  const applied = new Set<number>();
  for (const { id, owner, state, about, undo } of parseEntries(text)) {
    if (state === 'planned' && undo !== undefined) {
      remaining.set(id, { id, owner, about, undo, isFullyApplied: false });
    }
    if (state === 'done') applied.add(id);
    const step = remaining.get(id);
    if (state === 'undone' || step === undefined) remaining.delete(id);
    else remaining.set(id, { ...step, isFullyApplied: applied.has(id) && state !== 'undoing' });
  }
  return [...remaining.values()].sort((a, b) => b.id - a.id);
}

function parseEntries(text: string): readonly JournalEntry[] {
  return text.split('\n').flatMap((line) => attempt(() => [JSON.parse(line) as JournalEntry]) ?? []);
}
