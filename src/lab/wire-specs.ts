import { ChaosError } from '../errors/chaos-error.ts';
import type { HostEnd, WireSpec } from '../wire/link-namespace.ts';
import type { Topology, TopologyEndpoint, TopologyLink } from './topology.ts';

export interface WireSpecsOptions {
  /** The network namespaces by node name. */
  readonly netnsFds: ReadonlyMap<string, number>;
  /**
   * Set for an existing lab, whose veth pairs connect the nodes directly and do not pass through the link namespace.
   */
  readonly isDirect?: true;
  /** Returns the host side of a veth pair that the driver has already created. */
  readonly getHostEndpoint?: (link: number, side: 'a' | 'b') => HostEnd;
}

/**
 * Converts a lab's links to wire specifications. A wire is the set of veth pairs, qdiscs and rules that implements a
 * link.
 */
export function toWireSpecs(topology: Topology, options: WireSpecsOptions): readonly WireSpec[] {
  return topology.links.map((link, index) => ({
    link: link.id,
    rateBitPerSec: link.rateBitPerSec,
    queueLimitPackets: link.queueLimitPackets,
    ...(options.isDirect === true && { isDirect: true }),
    a: toWireEnd(link, link.a, options, options.getHostEndpoint?.(index, 'a')),
    b: toWireEnd(link, link.b, options, options.getHostEndpoint?.(index, 'b')),
  }));
}

function toWireEnd(
  { mtu }: TopologyLink,
  { node, interface: name, mac }: TopologyEndpoint,
  { netnsFds }: WireSpecsOptions,
  hostEnd: HostEnd | undefined,
): WireSpec['a'] {
  const netnsFd = netnsFds.get(node);
  if (netnsFd === undefined) throw new ChaosError('bug', `link end at unknown node '${node}'`);
  return { node, interface: name, mac, mtu, netnsFd, ...(hostEnd !== undefined && { hostEnd }) };
}
