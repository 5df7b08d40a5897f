import { openSync } from 'node:fs';
import { ERRNO } from '../../../base/linux/syscall/libc.ts';
import { inNetns } from '../../../base/linux/syscall/namespaces.ts';
import { NetlinkError, withNetlink } from '../../../base/linux/netlink/socket.ts';
import { addAddressRequest } from '../../../base/linux/rtnetlink/address.ts';
import type { NetlinkRequest } from '../../../base/linux/netlink/message.ts';
import { createDummy, createVeth, setLinkUp } from '../../../base/linux/rtnetlink/link.ts';
import { addThrowDefaultRoute } from '../../../base/linux/rtnetlink/route.ts';
import type { UnconnectedInterface, ManagementInterface, TopologyNode } from '../../../model/topology/topology.ts';

/** Higher than the interface indexes that are assigned to link interfaces. */
const FIRST_INTERFACE_INDEX = 1_000_000;
let nextIndex = FIRST_INTERFACE_INDEX;

/** Gives the route a lower priority than every other default route. */
const LAST_RESORT_METRIC = 0xff000000;

let engineNetnsFd: number | undefined;

function getEngineNetnsFd(): number {
  engineNetnsFd ??= openSync('/proc/thread-self/ns/net', 'r');
  return engineNetnsFd;
}

/** Sends requests in the current network namespace. */
function sendRequests(requests: readonly NetlinkRequest[]): void {
  withNetlink((socket) => socket.request(requests));
}

/**
 * Creates an interface that is up but leads nowhere, and returns its index. It is a dummy device. If the kernel has no
 * dummy driver, it is a veth pair whose peer is in the engine's namespace.
 */
function createUnconnectedInterface({ interface: name, mac, mtu }: UnconnectedInterface, netnsFd: number): number {
  const index = nextIndex++;
  const end = { name, index, mac, mtu, netnsFd };
  try {
    inNetns(netnsFd, () => sendRequests([createDummy(end)]));
  } catch (error) {
    if (!(error instanceof NetlinkError) || error.errno !== ERRNO.EOPNOTSUPP) throw error;
    const peer = { name: `loose${index}`, index, mtu, netnsFd: getEngineNetnsFd() };
    sendRequests([createVeth(end, peer), setLinkUp(index, true, peer.name)]);
  }
  return index;
}

/**
 * Creates the management interface that containerlab gives each container. It is not connected, because it would bypass
 * every fault, but daemons derive their IDs from its address. A default route of type `throw` lets scripts start with
 * `ip route del default`, without giving any socket a source address.
 */
function createManagementInterface({ address, mac }: ManagementInterface, netnsFd: number): void {
  const index = createUnconnectedInterface({ interface: 'eth0', mac, mtu: 1500 }, netnsFd);
  const [text = '', length] = address.split('/');
  const bytes = Uint8Array.from(text.split('.').map(Number));
  const requests = [addAddressRequest(index, bytes, Number(length)), addThrowDefaultRoute(LAST_RESORT_METRIC)];
  inNetns(netnsFd, () => sendRequests(requests));
}

/** Creates a node's management interface and other unconnected interfaces. They must not exist yet in the namespace. */
export function createUnconnectedInterfaces({ management, looseEnds = [] }: TopologyNode, netnsFd: number): void {
  if (management !== undefined) createManagementInterface(management, netnsFd);
  for (const end of looseEnds) createUnconnectedInterface(end, netnsFd);
}
