import type { RoutingStage, RoutingStep } from '../../events/routing-events.ts';
import type { RoutingStepRule } from './dialect.ts';

/** Shorter than FRR's default minimum interval between two runs of SPF or best-path selection (50 ms). */
const BURST_GAP_NS = 20e6;
const MAX_BURST_NS = 1e9;

/** Finds the routing steps in one daemon's log. A step is the first line of a burst of lines for the same stage. */
export class RoutingStepReader {
  readonly #rules: readonly RoutingStepRule[];
  readonly #bursts = new Map<RoutingStage, { readonly firstNs: number; lastNs: number }>();

  constructor(rules: readonly RoutingStepRule[]) {
    this.#rules = rules;
  }

  read(line: string, tNs: number): Pick<RoutingStep, 'stage' | 'what' | 'since'> | undefined {
    for (const rule of this.#rules) {
      const match = rule.linePattern.exec(line);
      if (match === null) continue;
      const burst = this.#bursts.get(rule.stage);
      if (burst && tNs - burst.lastNs < BURST_GAP_NS && tNs - burst.firstNs < MAX_BURST_NS) {
        burst.lastNs = tNs;
        return undefined;
      }
      this.#bursts.set(rule.stage, { firstNs: tNs, lastNs: tNs });
      return {
        stage: rule.stage,
        what: rule.describe(match),
        since: tNs - (rule.getDurationNs?.(match) ?? 0),
      };
    }
    return undefined;
  }
}
