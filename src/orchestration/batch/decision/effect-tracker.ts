import { appendTo } from '../../../base/collections/maps.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { BatchEvent } from '../events.ts';
import { evaluateRandomEffects, type SeedEffects } from './effect-check.ts';

/** Checks the random faults for a caller that gets each result at once, and not at the end of the batch. */
export class EffectTracker {
  readonly #runsByScenario = new Map<string, SeedEffects[]>();

  handleEvent(event: BatchEvent): void {
    if (event.type !== 'result' || event.result.type !== 'finished') return;
    const { run, randomEffects } = event.result.report;
    if (randomEffects !== undefined)
      appendTo(this.#runsByScenario, run.scenario, { variant: run.variant, randomEffects });
  }

  /** @throws ChaosError 'lab-failed' if a burst loss had no effect with any seed */
  checkEffects(): void {
    for (const [scenario, runs] of this.#runsByScenario) {
      const check = evaluateRandomEffects(runs);
      if (check?.outcome === 'inconclusive')
        throw new ChaosError('lab-failed', `the passes of ${scenario} are inconclusive: ${check.reason}`);
    }
  }
}
