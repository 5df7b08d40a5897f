import type { SignalValue } from '../scenario/expression/ast.ts';

/** In a round that takes longer, the role can be handed over between two responses. */
const MAX_PROMPT_ROUND_NS = 50_000_000;

/**
 * Filters counts that should be at most 1, such as the number of leaders. If the old leader responds before a handover
 * and the new one after it, the round shows both. After a slow round, an overlap is therefore unknown until the next
 * round confirms it.
 */
export class OverlapFilter {
  readonly #names: readonly string[];
  readonly #overlapping = new Set<string>();

  constructor(names: readonly string[]) {
    this.#names = names;
  }

  filter(name: string, value: SignalValue, roundNs: number): SignalValue {
    const isConfirmed = this.#overlapping.delete(name);
    if (!this.#names.includes(name) || typeof value !== 'number' || value <= 1) return value;
    this.#overlapping.add(name);
    return isConfirmed || roundNs <= MAX_PROMPT_ROUND_NS ? value : null;
  }
}
