import { formatNs } from '../../../base/text/format.ts';

interface FlowOutage {
  readonly flow: number;
  readonly fromNs: number;
  readonly lengthNs: number;
  readonly hasEnded: boolean;
}

/**
 * Finds the flow with the longest outage, which lasts from sending a packet until that packet or a later one arrives.
 * This includes the normal latency, so the length only ranks the flows. The evaluation measures the outage.
 */
export class FlowOutages {
  /** The flows that are down, each with the start of its outage. */
  readonly #downSinceNs = new Map<number, number>();
  readonly #lossyFlows = new Set<number>();
  #worst: FlowOutage | undefined;
  #lastNs = 0;

  /** Call it for each round, in send order. A lost packet arrives at infinity. */
  add(arrivalsNs: readonly number[], sentNs: number): void {
    this.#lastNs = sentNs;
    for (const [flow, arrivalNs] of arrivalsNs.entries()) {
      const fromNs = this.#downSinceNs.get(flow) ?? sentNs;
      if (arrivalNs === Infinity) {
        this.#lossyFlows.add(flow);
        this.#downSinceNs.set(flow, fromNs);
      } else {
        this.#downSinceNs.delete(flow);
        this.#keepIfLonger(flow, fromNs, arrivalNs, true);
      }
    }
  }

  /** Returns undefined if no flow lost a packet. The note counts its time from `originNs`. */
  describe(flowCount: number, originNs: number, nameFlow: (flow: number) => string): string | undefined {
    for (const [flow, fromNs] of this.#downSinceNs) this.#keepIfLonger(flow, fromNs, this.#lastNs, false);
    if (this.#worst === undefined || this.#lossyFlows.size === 0) return undefined;
    const { flow, fromNs, hasEnded } = this.#worst;
    const end = hasEnded ? '' : ' until the end of the run';
    return `${this.#lossyFlows.size} of ${flowCount} flows lost packets. The worst was ${nameFlow(flow)}, with an outage from ${formatNs(fromNs - originNs)}${end}`;
  }

  #keepIfLonger(flow: number, fromNs: number, toNs: number, hasEnded: boolean): void {
    const lengthNs = toNs - fromNs;
    if (lengthNs > (this.#worst?.lengthNs ?? -1)) this.#worst = { flow, fromNs, lengthNs, hasEnded };
  }
}
