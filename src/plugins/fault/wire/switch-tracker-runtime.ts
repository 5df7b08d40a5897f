import { endpointName, type Topology } from '../../../model/topology/topology.ts';
import type { ControlFrame } from '../../observe/decode/frame.ts';
import { createLinkEndsLookup } from '../../observe/topology-queries.ts';
import { oppositeDirection, type WireDirection } from '../../../model/desired-state/desired-effect.ts';
import type { LinkNamespaceReport } from '../../../lab/wire/link-namespace.ts';
import type { ReactionCounts, ReactionListener } from '../reaction.ts';

/** The maximum delay between a frame on a link and its report to the engine. Frames are reported in batches. */
export const MAX_REPORT_DELAY_NS = 0.6e9;

/** The result when no switch runs spanning tree, so BPDUs have no receiver. */
export const NO_STP_SWITCH: ReactionCounts = { seen: 0, hit: 0 };

/** The BPDUs that a switch has sent into one link direction. */
interface BpduSenderState {
  readonly lastSentNs: number;
  readonly lastBpdu: Extract<ControlFrame['body'], { readonly protocol: 'bpdu' }>;
  /** When the switch last acknowledged a topology change. */
  readonly acknowledgedNs: number;
}

type SwitchPortState = Extract<LinkNamespaceReport, { readonly type: 'link' }> & {
  /** When the port entered its current spanning tree state. */
  readonly sinceNs: number;
};

/** Tracks the state of switch ports and the BPDUs that they send. */
export class SwitchTracker implements ReactionListener {
  readonly #topology: Topology;
  readonly #findLinkEnds: ReturnType<typeof createLinkEndsLookup>;
  readonly #bpduSenders = new Map<string, BpduSenderState>();
  readonly #ports = new Map<string, SwitchPortState>();

  constructor(topology: Topology) {
    this.#topology = topology;
    this.#findLinkEnds = createLinkEndsLookup(topology);
  }

  onReport(report: LinkNamespaceReport): void {
    if (report.type !== 'link') return;
    const name = endpointName(report);
    const before = this.#ports.get(name);
    const sinceNs = before?.portState === report.portState ? before.sinceNs : report.tNs;
    this.#ports.set(name, { ...report, sinceNs });
  }

  onFrame({ stage, vlans, link, direction, body, tNs }: ControlFrame): void {
    if (stage !== 'in' || vlans.length > 0) return;
    if (body.protocol !== 'bpdu' || body.bpduType === 'tcn') return;
    const key = `${link} ${direction}`;
    const acknowledgedNs = body.topologyChangeAck ? tNs : (this.#bpduSenders.get(key)?.acknowledgedNs ?? -Infinity);
    this.#bpduSenders.set(key, { lastSentNs: tNs, lastBpdu: body, acknowledgedNs });
  }

  /** Returns the port that receives the frames of a link direction. */
  findIngressPort(target: WireDirection): SwitchPortState | undefined {
    const ends = this.#findLinkEnds(target);
    return ends && this.#ports.get(endpointName(ends.to));
  }

  /** Returns the indexes of a port and of its VLAN interfaces. A bridge may contain either. */
  getInterfaceIndexes({ node, ifindex }: SwitchPortState): readonly number[] {
    return [...this.#ports.values()]
      .filter((each) => each.node === node && [each.ifindex, each.lower].includes(ifindex))
      .map((each) => each.ifindex);
  }

  /**
   * Returns the BPDU state of the switch that receives a fault's frames. That switch sends its BPDUs in the opposite
   * link direction.
   */
  findReceivingBridge({ link, direction }: WireDirection): BpduSenderState | undefined {
    return this.#bpduSenders.get(`${link} ${oppositeDirection(direction)}`);
  }

  /**
   * Returns true if no switch except the rogue has ever sent a BPDU. Switches that run spanning tree send BPDUs when
   * the lab starts. Always returns false for an existing lab, whose start was not observed.
   */
  hasNoSpanningTree(rogueBridgeId = ''): boolean {
    const realBridges = [...this.#bpduSenders.values()].filter(({ lastBpdu }) => lastBpdu.bridgeId !== rogueBridgeId);
    return realBridges.length === 0 && this.#topology.attached === undefined;
  }
}
