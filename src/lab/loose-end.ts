import { openSync } from 'node:fs';
import { ERRNO } from '../linux/syscall/libc.ts';
import { inNetns } from '../linux/syscall/namespaces.ts';
import { NetlinkError, withNetlink } from '../linux/netlink/socket.ts';
import { addAddressRequest } from '../linux/rtnetlink/address.ts';
import { createDummy, createVeth, setLinkUp } from '../linux/rtnetlink/link.ts';
import { addThrowDefaultRoute } from '../linux/rtnetlink/route.ts';
import type { LooseEnd, ManagementInterface, TopologyNode } from './topology.ts';

/** Above all those of wires, which the room gives. */
const FIRST_INDEX = 1_000_000;
let nextIndex = FIRST_INDEX;

/** Behind every other default route. */
const LAST_RESORT_METRIC = 0xff000000;

let engineNetnsFd: number | undefined;

/** The engine's own network namespace. */
function getEngineNetnsFd(): number {
  engineNetnsFd ??= openSync('/proc/thread-self/ns/net', 'r');
  return engineNetnsFd;
}

/**
 * An interface that is up and leads nowhere: a dummy device, or where the kernel has none a pair whose other end is with
 * the engine. Gives its index.
 */
function makeLooseEnd({ interface: name, mac, mtu }: LooseEnd, netnsFd: number): number {
  const index = nextIndex++;
  const end = { name, index, mac, mtu, netnsFd };
  try {
    inNetns(netnsFd, () => {
      withNetlink((socket) => {
        socket.request([createDummy(end)]);
      });
    });
  } catch (error) {
    if (!(error instanceof NetlinkError) || error.errno !== ERRNO.EOPNOTSUPP) throw error;
    const peer = { name: `loose${String(index)}`, index, mtu, netnsFd: getEngineNetnsFd() };
    withNetlink((socket) => {
      socket.request([createVeth(end, peer), setLinkUp(index, true, peer.name)]);
    });
  }
  return index;
}

/**
 * The management interface that containerlab gives a container. Nobody is behind it, or it would be a way around every
 * fault; but daemons take their names from its address. Scripts that begin with `ip route del default` find one, which
 * gives no socket its source address.
 */
function makeManagementInterface({ address, mac }: ManagementInterface, netnsFd: number): void {
  const index = makeLooseEnd({ interface: 'eth0', mac, mtu: 1500 }, netnsFd);
  const [text = '', length] = address.split('/');
  const bytes = Uint8Array.from(text.split('.').map(Number));
  inNetns(netnsFd, () => {
    withNetlink((socket) => {
      socket.request([
        addAddressRequest(index, bytes, Number(length)),
        addThrowDefaultRoute(LAST_RESORT_METRIC),
      ]);
    });
  });
}

/** What a node has beside the ends of its wires, in a network namespace that has none of it yet. */
export function makeLooseEnds({ management, looseEnds = [] }: TopologyNode, netnsFd: number): void {
  if (management !== undefined) makeManagementInterface(management, netnsFd);
  for (const end of looseEnds) makeLooseEnd(end, netnsFd);
}
