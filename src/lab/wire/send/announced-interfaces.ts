import { readFileSync } from 'node:fs';
import type { AnnouncedInterface, VlanTag } from '../../../model/desired-state/frames/announcements.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { withNetlink } from '../../../base/linux/netlink/socket.ts';
import { DOT1AD_BRIDGE, readDevices } from '../../../base/linux/rtnetlink/device.ts';
import { inNetns } from '../../../base/linux/syscall/namespaces.ts';
import type { BridgeVlan, NetworkDevice } from '../../../base/net/node-network.ts';
import { BR_STATE_FORWARDING, ETHER_TYPE } from '../../../base/net/protocol-numbers.ts';
import type { InterfaceState } from '../links/interfaces.ts';

/** The current network configuration of a node that has moved. */
export interface MovedNode {
  readonly interfaces: readonly InterfaceState[];
  getAddresses(index: number): readonly string[];
  forwardsIpv6(name: string): boolean;
  /** Returns the VLANs of a bridge and of one of its ports, or undefined if the bridge does not filter VLANs. */
  getBridgeVlans(bridgeIndex: number, portIndex: number): BridgeVlans | undefined;
}

interface BridgeVlans {
  /** The EtherType of the tags that the bridge filters. It treats frames with other tags as untagged. */
  readonly protocol: number;
  readonly bridge: readonly BridgeVlan[];
  readonly port: readonly BridgeVlan[];
}

/** Returns the readers for the settings that the link namespace does not track. */
export function createSettingsReader(netnsFd: number): Pick<MovedNode, 'forwardsIpv6' | 'getBridgeVlans'> {
  return {
    forwardsIpv6(name) {
      const path = `/proc/sys/net/ipv6/conf/${name}/forwarding`;
      return Number(inNetns(netnsFd, () => readOrDefault('0', () => readFileSync(path, 'utf8')))) !== 0;
    },
    getBridgeVlans(bridgeIndex, portIndex) {
      const devices = inNetns(netnsFd, () => withNetlink(readDevices));
      const find = (index: number): NetworkDevice | undefined => devices.find((device) => device.index === index);
      const bridge = find(bridgeIndex);
      const isDot1ad = bridge?.unsupported === DOT1AD_BRIDGE;
      if (!isDot1ad && (bridge?.type.kind !== 'bridge' || !bridge.type.filtersVlans)) return undefined;
      const protocol = isDot1ad ? ETHER_TYPE.qinq : ETHER_TYPE.vlan;
      return { protocol, bridge: bridge.vlans, port: find(portIndex)?.vlans ?? [] };
    },
  };
}

/**
 * Lists an interface and all interfaces on top of it that can send through it, with the tags that their frames have
 * there. An interface without carrier, such as the macvlan of a VRRP backup, cannot send.
 */
export function listAnnouncedInterfaces(node: MovedNode, index: number): readonly AnnouncedInterface[] {
  const state = node.interfaces.find((each) => each.index === index);
  if (state === undefined || !state.adminUp || !state.carrier) return [];
  const stacked = node.interfaces
    .filter(({ stack }) => stack.lower === index)
    .flatMap(({ index: upper, stack: { vlan: id, vlanProtocol: protocol = ETHER_TYPE.vlan } }) =>
      listAnnouncedInterfaces(node, upper).map((each) =>
        id === null ? each : { ...each, vlans: [{ id, protocol }, ...each.vlans] },
      ),
    );
  const own = {
    mac: state.mac,
    vlans: [],
    addresses: node.getAddresses(index),
    isRouter: node.forwardsIpv6(state.name),
  };
  return [own, ...stacked, ...listBridged(node, state)];
}

function listBridged(node: MovedNode, port: InterfaceState): readonly AnnouncedInterface[] {
  if (port.portState !== BR_STATE_FORWARDING) return [];
  const bridged = listAnnouncedInterfaces(node, port.masterIndex);
  const bridgeVlans = node.getBridgeVlans(port.masterIndex, port.index);
  if (bridgeVlans === undefined) return bridged;
  return bridged.flatMap((each) => {
    const vlans = getEgressTags(each.vlans, bridgeVlans);
    return vlans === undefined ? [] : [{ ...each, vlans }];
  });
}

/** Returns the tags with which a frame of the bridge's own host leaves the port, or undefined if it does not. */
function getEgressTags(
  tags: readonly VlanTag[],
  { protocol, bridge, port }: BridgeVlans,
): readonly VlanTag[] | undefined {
  const [outer] = tags;
  const isTagged = outer?.protocol === protocol;
  const id = isTagged ? outer.id : bridge.find(({ isPvid }) => isPvid)?.first;
  if (id === undefined) return undefined;
  const hasId = ({ first, last }: BridgeVlan): boolean => first <= id && id <= last;
  const egress = port.find(hasId);
  if (egress?.forwards !== true || !bridge.some(hasId)) return undefined;
  const inner = isTagged ? tags.slice(1) : tags;
  return egress.isUntagged ? inner : [{ id, protocol }, ...inner];
}
