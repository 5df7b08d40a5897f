import { joinFirst } from '../../../base/collections/lists.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { BatchEvent, BatchResult } from '../events.ts';
import { distrustResult } from './distrust.ts';

const MAX_LISTED_RUNS = 5;

/** Applies distrust for a caller that gets each result at once, and not at the end of the batch. */
export class DistrustTracker {
  readonly #mismatches = new Map<string, string>();
  /** The names of the runs that the caller has received as passes. */
  readonly #passedNames = new Set<string>();
  readonly #lateMismatches: string[] = [];

  /** Takes every event of the batch, and returns it in the form for the caller. */
  handleEvent(event: BatchEvent): BatchEvent {
    if (event.type === 'result') return { ...event, result: this.revise(event.result) };
    if (event.type === 'mismatch') {
      this.#mismatches.set(event.name, event.description);
      if (this.#passedNames.delete(event.name)) this.#lateMismatches.push(`${event.label} (${event.description})`);
    }
    return event;
  }

  revise(result: BatchResult): BatchResult {
    if (result.type !== 'finished') return result;
    const revised = distrustResult(result, this.#mismatches.get(result.name));
    if (revised.report.verdict.outcome === 'pass') this.#passedNames.add(result.name);
    return revised;
  }

  /** @throws ChaosError 'lab-failed' if a mismatch arrived after the caller had received its run as a pass */
  checkPasses(): void {
    if (this.#lateMismatches.length === 0) return;
    const runs = joinFirst(this.#lateMismatches, MAX_LISTED_RUNS);
    throw new ChaosError('lab-failed', `these runs were returned as passes, but are not repeatable: ${runs}`, {
      hint: 'treat them as inconclusive, and run them again',
    });
  }
}
