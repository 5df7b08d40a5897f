import type { BridgeVlan, NetworkDevice } from '../../../base/net/node-network.ts';

/** Tag values from this number up represent 802.1ad tags, which an 802.1Q bridge treats as payload. */
const DOT1AD_TAG_BASE = 4096;

/** The VLAN of a frame inside a bridge, and the frame's remaining tags. */
export interface BridgedFrameVlan {
  readonly vlan: number;
  readonly tags: readonly number[];
}

/**
 * Applies the ingress rules of a bridge with VLAN filtering (see bridge-vlan(8)). Returns undefined if the port drops
 * the frame.
 */
export function applyVlanIngress(port: NetworkDevice, tags: readonly number[]): BridgedFrameVlan | undefined {
  const [outer = DOT1AD_TAG_BASE, ...inner] = tags;
  if (outer < DOT1AD_TAG_BASE) return findMembership(port, outer) && { vlan: outer, tags: inner };
  const native = port.vlans.find(({ isPvid, forwards }) => isPvid && forwards);
  return native && { vlan: native.first, tags };
}

/** Returns the frame's tags as it leaves a port, or undefined if the port is not in its VLAN. */
export function applyVlanEgress(port: NetworkDevice, { vlan, tags }: BridgedFrameVlan): readonly number[] | undefined {
  const member = findMembership(port, vlan);
  return member && (member.isUntagged ? tags : [vlan, ...tags]);
}

function findMembership({ vlans }: NetworkDevice, vlan: number): BridgeVlan | undefined {
  return vlans.find(({ first, last, forwards }) => forwards && first <= vlan && vlan <= last);
}
