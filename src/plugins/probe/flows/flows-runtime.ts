import type { WatchContext } from '../../observe/watch.ts';
import type { FlowReport } from '../packets/flow-report.ts';
import type { TrackedFlows } from '../packets/packet-tracker.ts';
import { FlowOutages } from './flow-outages.ts';
import { countLostFlows, FlowRounds } from './flow-rounds.ts';
import { FLOW_SPREAD_KEY } from './flows.ts';
import { explainUnspreadFlows, type FlowTraffic } from './spread-runtime.ts';

export interface ProbeFlowsOptions {
  readonly count: number;
  readonly timeoutNs: number;
  readonly traffic: FlowTraffic;
  /** Returns undefined while the flow has no source port. */
  readonly getSourcePort?: (flow: number) => number | undefined;
  /** A result applies from this long before its send time. */
  readonly sendOffsetNs?: number;
}

/** The flows of a probe. Publishes `<id>.hit`, and notes about the worst flow and about flows that cannot spread. */
export class ProbeFlows implements TrackedFlows {
  readonly rounds: FlowRounds;
  readonly #options: ProbeFlowsOptions;
  readonly #context: WatchContext;
  readonly #outages = new FlowOutages();
  #timelineStartNs = Infinity;

  constructor(options: ProbeFlowsOptions, context: WatchContext) {
    this.rounds = new FlowRounds(options.count, options.timeoutNs);
    this.#options = options;
    this.#context = context;
    context.beforeTimeline(() => {
      const reasons = options.count === 1 ? [] : explainUnspreadFlows(context.lab, options.traffic);
      this.#timelineStartNs = context.linkNamespace.now();
      for (const message of reasons) {
        context.emit(this.#timelineStartNs, { type: 'notice', key: FLOW_SPREAD_KEY, message });
      }
    });
  }

  publish(arrivalsNs: readonly number[] | null, sentNs: number, knownNs: number): void {
    const { count, sendOffsetNs = 0 } = this.#options;
    const sinceNs = sentNs - sendOffsetNs;
    this.#context.set(`${this.#context.id}.hit`, arrivalsNs && countLostFlows(arrivalsNs) / count, knownNs, sinceNs);
    if (arrivalsNs !== null && sinceNs >= this.#timelineStartNs) this.#outages.add(arrivalsNs, sinceNs);
  }

  /** Takes a report whose `receiverIndexes` are flows. In the result, each complete round is one received packet. */
  toRoundReport(report: FlowReport): FlowReport {
    const { firstSequence, sentNs, receivedSequence, receivedNs, receiverIndexes } = report;
    for (const [i, ns] of sentNs.entries()) this.rounds.open(firstSequence + i, ns);
    const sequences: number[] = [];
    const timesNs: number[] = [];
    for (let k = 0; k < receivedSequence.length; k += 1) {
      const completedNs = this.rounds.answer(receivedSequence[k]!, receiverIndexes[k]!, receivedNs[k]!);
      if (completedNs === undefined) continue;
      sequences.push(receivedSequence[k]!);
      timesNs.push(completedNs);
    }
    return {
      ...report,
      receivedSequence: Uint32Array.from(sequences),
      receivedNs: Float64Array.from(timesNs),
      receiverIndexes: new Float64Array(sequences.length),
    };
  }

  readonly nameFlow = (flow: number): string => {
    const port = this.#options.getSourcePort?.(flow);
    return `flow ${flow + 1}${port === undefined ? '' : ` (source port ${port})`}`;
  };

  finish(): void {
    const { id, linkNamespace } = this.#context;
    const summary = this.#outages.describe(this.#options.count, this.#timelineStartNs, this.nameFlow);
    if (summary !== undefined)
      this.#context.emit(linkNamespace.now(), { type: 'notice', message: `${id}: ${summary}` });
  }
}
