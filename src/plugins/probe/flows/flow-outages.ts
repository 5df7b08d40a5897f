import { formatNs } from '../../../base/text/format.ts';

interface FlowOutage {
  readonly flow: number;
  readonly fromNs: number;
  /** Infinity if the flow has not recovered. */
  readonly toNs: number;
}

/** Finds the longest outage of a single flow. An outage lasts from a lost packet to the next packet that arrives. */
export class FlowOutages {
  /** The flows that are down, each with the start of its outage. */
  readonly #downSinceNs = new Map<number, number>();
  readonly #hitFlows = new Set<number>();
  #worst: FlowOutage | undefined;
  #lastNs = 0;

  /** Call it for each round, in send order. */
  add(lostFlows: readonly number[], sentNs: number): void {
    this.#lastNs = sentNs;
    if (lostFlows.length + this.#downSinceNs.size === 0) return;
    const lost = new Set(lostFlows);
    for (const [flow, fromNs] of this.#downSinceNs) {
      if (lost.has(flow)) continue;
      this.#downSinceNs.delete(flow);
      this.#worst = this.#selectLonger(this.#worst, { flow, fromNs, toNs: sentNs });
    }
    for (const flow of lostFlows) {
      this.#hitFlows.add(flow);
      if (!this.#downSinceNs.has(flow)) this.#downSinceNs.set(flow, sentNs);
    }
  }

  /** Returns undefined if no flow was hit. */
  describe(flowCount: number, nameFlow: (flow: number) => string): string | undefined {
    let worst = this.#worst;
    for (const [flow, fromNs] of this.#downSinceNs) worst = this.#selectLonger(worst, { flow, fromNs, toNs: Infinity });
    if (worst === undefined) return undefined;
    const { flow, fromNs, toNs } = worst;
    const length = toNs === Infinity ? 'until the end of the run' : `for ${formatNs(toNs - fromNs)}`;
    return `${this.#hitFlows.size} of ${flowCount} flows were hit. The worst was ${nameFlow(flow)}, which lost every packet from ${formatNs(fromNs)} ${length}`;
  }

  #selectLonger(first: FlowOutage | undefined, second: FlowOutage): FlowOutage {
    const getLengthNs = ({ fromNs, toNs }: FlowOutage): number => Math.min(toNs, this.#lastNs) - fromNs;
    return first !== undefined && getLengthNs(first) >= getLengthNs(second) ? first : second;
  }
}
