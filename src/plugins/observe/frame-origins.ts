import { getOrCreate } from '../../base/collections/maps.ts';
import type { Topology } from '../../model/topology/topology.ts';
import type { ControlFrame } from './decode/frame.ts';
import { createLinkEndsLookup, listNodeNames, type LinkEndsLookup } from './topology-queries.ts';
import { isVendor } from './vendor-nodes.ts';

/** The longest time that a node may take to forward a frame. It is half of the usual hello interval. */
const FORWARDING_NS = 500_000_000;

/**
 * - `own`: nothing suggests that the node forwards the frame.
 * - `forwarded`: the node has just received such a frame.
 * - `copy`: another node has just sent such a frame, so it may have come through a tunnel.
 */
export type FrameOrigin = 'own' | 'forwarded' | 'copy';

/** Tells the frames of a vendor node from those that it forwards. Any vendor node may be both a router and a switch. */
export class FrameOrigins {
  readonly #vendors: ReadonlySet<string>;
  readonly #getLinkEnds: LinkEndsLookup;
  /** By sender ID: the last time that each node has received such a frame, and has sent one as its own. */
  readonly #times = new Map<string, Record<'received' | 'sent', Map<string, number>>>();

  constructor(topology: Topology) {
    this.#vendors = new Set(listNodeNames(topology, isVendor));
    this.#getLinkEnds = createLinkEndsLookup(topology);
  }

  isVendor(node: string): boolean {
    return this.#vendors.has(node);
  }

  /**
   * Call it for each frame of a protocol, at both stages. The result is `own` unless a vendor node sends the frame.
   * @param senderId the field that identifies the frame's author, such as a router ID
   */
  classify(frame: ControlFrame, senderId: string, windowNs: number = FORWARDING_NS): FrameOrigin {
    const ends = this.#vendors.size === 0 ? undefined : this.#getLinkEnds(frame);
    if (ends === undefined) return 'own';
    const { received, sent } = getOrCreate(this.#times, senderId, () => ({
      received: new Map<string, number>(),
      sent: new Map<string, number>(),
    }));
    if (frame.stage === 'out') {
      received.set(ends.to.node, frame.tNs);
      return 'own';
    }
    const { node } = ends.from;
    const isRecent = (tNs = -Infinity): boolean => frame.tNs - tNs < windowNs;
    // A node that sends on several links may get the first frame back before it sends the last.
    if (this.#vendors.has(node) && !isRecent(sent.get(node))) {
      if (isRecent(received.get(node))) return 'forwarded';
      if ([...sent.values()].some((tNs) => isRecent(tNs))) return 'copy';
    }
    sent.set(node, frame.tNs);
    return 'own';
  }
}
