import type { JournalEntry } from './journal.ts';
import type { UndoAction } from './undo-action.ts';

/** A step of a journal that nobody has undone. */
export interface RemainingUndoStep {
  readonly id: number;
  readonly owner: string;
  readonly about: string;
  readonly undo: UndoAction;
  /** its act came to its end, and undoing it was not begun: else it is not known whether there is something to undo */
  readonly isActive: boolean;
}

/**
 * What is left of a journal, in the order in which it is to be undone. A truncated line is no line: the first one
 * of a step is whole before its act begins.
 */
export function parseRemainingSteps(text: string): readonly RemainingUndoStep[] {
  const remaining = new Map<number, RemainingUndoStep>();
  const applied = new Set<number>();
  for (const { id, owner, state, about, undo } of parseEntries(text)) {
    if (state === 'planned' && undo !== undefined) {
      remaining.set(id, { id, owner, about, undo, isActive: false });
    }
    if (state === 'done') applied.add(id);
    const step = remaining.get(id);
    if (state === 'undone' || step === undefined) remaining.delete(id);
    else remaining.set(id, { ...step, isActive: applied.has(id) && state !== 'undoing' });
  }
  return [...remaining.values()].sort((a, b) => b.id - a.id);
}

function parseEntries(text: string): readonly JournalEntry[] {
  return text.split('\n').flatMap((line) => {
    try {
      return [JSON.parse(line) as JournalEntry];
    } catch {
      return [];
    }
  });
}
