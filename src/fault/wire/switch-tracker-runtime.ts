import { endpointName, type Topology } from '../../lab/topology.ts';
import type { ControlFrame } from '../../observe/decode/frame.ts';
import { createLinkEndsLookup } from '../../observe/topology-queries.ts';
import type { WireDirection } from '../../desired-state/desired-effect.ts';
import type { LinkNamespaceReport } from '../../wire/link-namespace.ts';
import type { ReactionCounts, ReactionListener } from '../reaction.ts';

/** Frames are reported in batches, at most so late. */
export const MAX_REPORT_DELAY_NS = 0.6e9;

/** Spanning tree is run by no switch: there is none whom BPDUs are for. */
export const NO_STP_SWITCH: ReactionCounts = { seen: 0, hit: 0 };

/** A switch as heard at the end of a wire where it sends. */
interface BpduSenderState {
  readonly lastNs: number;
  readonly last: Extract<ControlFrame['body'], { readonly protocol: 'bpdu' }>;
  /** when it last acknowledged a topology change */
  readonly acknowledgedNs: number;
}

type SwitchPortState = Extract<LinkNamespaceReport, { readonly type: 'link' }> & {
  /** since when its spanning tree is in that state */
  readonly sinceNs: number;
};

/** The ports of switches, and what these say of their spanning tree. */
export class SwitchTracker implements ReactionListener {
  readonly #topology: Topology;
  readonly #endsOf: ReturnType<typeof createLinkEndsLookup>;
  readonly #bridges = new Map<string, BpduSenderState>();
  readonly #ports = new Map<string, SwitchPortState>();

  constructor(topology: Topology) {
    this.#topology = topology;
    this.#endsOf = createLinkEndsLookup(topology);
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
    const acknowledgedNs = body.topologyChangeAck
      ? tNs
      : (this.#bridges.get(key)?.acknowledgedNs ?? -Infinity);
    this.#bridges.set(key, { lastNs: tNs, last: body, acknowledgedNs });
  }

  /** Where frames of a direction come out. */
  findIngressPort(target: WireDirection): SwitchPortState | undefined {
    const ends = this.#endsOf(target);
    return ends && this.#ports.get(endpointName(ends.to));
  }

  /** By its index, and by those of the interfaces that stand on it (VLANs): a bridge has either. */
  getInterfaceIndexes({ node, ifindex }: SwitchPortState): readonly number[] {
    return [...this.#ports.values()]
      .filter((each) => each.node === node && [each.ifindex, each.lower].includes(ifindex))
      .map((each) => each.ifindex);
  }

  /** The switch that a fault speaks to: it answers against the direction of the fault. */
  findReceivingBridge({ link, direction }: WireDirection): BpduSenderState | undefined {
    return this.#bridges.get(`${link} ${direction === 'a>b' ? 'b>a' : 'a>b'}`);
  }

  /** No switch but the one that a fault plays has ever said anything: those of a lab do when it comes up. */
  hasNoSpanningTree(rogueBridgeId = ''): boolean {
    const realBridges = [...this.#bridges.values()].filter(
      ({ last }) => last.bridgeId !== rogueBridgeId,
    );
    return realBridges.length === 0 && this.#topology.attached === undefined;
  }
}
