import type { RoutingStage, RoutingStep } from '../../../model/events/routing-events.ts';
import type { RoutingStepRule } from './dialect.ts';

/**
 * Log lines that are less than this far apart form one burst. It is shorter than FRR's default minimum interval between
 * two runs of SPF or best-path selection (50 ms).
 */
const BURST_GAP_NS = 20e6;
const MAX_BURST_NS = 1e9;

/**
 * Finds convergence steps, such as an SPF run or a received update, in one daemon's log. A burst of lines for the same
 * stage counts as one step, at the time of its first line.
 */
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
      return { stage: rule.stage, what: rule.describe(match), since: tNs - (rule.getDurationNs?.(match) ?? 0) };
    }
    return undefined;
  }
}
