import type { RoutingStage, RoutingStep } from '../../events/routing-events.ts';
import type { RoutingStepRule } from './dialect.ts';

/** Shorter than the least time between two runs of SPF or of best-path selection, by FRR's defaults (50 ms). */
const BURST_GAP_NS = 20e6;
const MAX_BURST_NS = 1e9;

/** Finds the steps in the log of one daemon: the first line of each burst of a stage. */
export class RoutingStepReader {
  readonly #rules: readonly RoutingStepRule[];
  readonly #bursts = new Map<RoutingStage, { readonly firstNs: number; lastNs: number }>();

  constructor(rules: readonly RoutingStepRule[]) {
    this.#rules = rules;
  }

  read(line: string, tNs: number): Pick<RoutingStep, 'stage' | 'what' | 'since'> | undefined {
    for (const rule of this.#rules) {
      const match = rule.line.exec(line);
      if (match === null) continue;
      const burst = this.#bursts.get(rule.stage);
      if (burst && tNs - burst.lastNs < BURST_GAP_NS && tNs - burst.firstNs < MAX_BURST_NS) {
        burst.lastNs = tNs;
        return undefined;
      }
      this.#bursts.set(rule.stage, { firstNs: tNs, lastNs: tNs });
      return {
        stage: rule.stage,
        what: rule.what(match),
        since: tNs - (rule.tookNs?.(match) ?? 0),
      };
    }
    return undefined;
  }
}
