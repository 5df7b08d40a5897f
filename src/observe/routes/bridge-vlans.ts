import type { BridgeVlan, NetworkDevice } from '../../net/node-network.ts';

/** How a bridge with VLAN filtering tags frames: bridge-vlan(8). */

/** Tags from here on are 802.1ad, which an 802.1Q bridge treats as payload. */
const DOT1AD_TAGS = 4096;

/** A frame inside a bridge: its VLAN, and the tags that it carries besides. */
export interface BridgedFrameVlan {
  readonly vlan: number;
  readonly tags: readonly number[];
}

/** Returns undefined if the port drops the frame. */
export function enterVlan(
  port: NetworkDevice,
  tags: readonly number[],
): BridgedFrameVlan | undefined {
  const [outer = DOT1AD_TAGS, ...inner] = tags;
  if (outer < DOT1AD_TAGS) return findMembership(port, outer) && { vlan: outer, tags: inner };
  const native = port.vlans.find(({ isPvid, forwards }) => isPvid && forwards);
  return native && { vlan: native.first, tags };
}

/** The tags of the frame as it leaves a port, or undefined if the port is not in its VLAN. */
export function leaveVlan(
  port: NetworkDevice,
  { vlan, tags }: BridgedFrameVlan,
): readonly number[] | undefined {
  const member = findMembership(port, vlan);
  return member && (member.isUntagged ? tags : [vlan, ...tags]);
}

function findMembership({ vlans }: NetworkDevice, vlan: number): BridgeVlan | undefined {
  return vlans.find(({ first, last, forwards }) => forwards && first <= vlan && vlan <= last);
}
