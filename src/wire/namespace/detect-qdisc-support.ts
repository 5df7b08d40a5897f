import { NetlinkError, type NetlinkSocket } from '../../linux/netlink/socket.ts';
import { TC_ROOT, addQdisc, classId, priorityBands, type QdiscSpec } from '../../linux/rtnetlink/qdisc.ts';
import { createVeth, deleteLink } from '../../linux/rtnetlink/link.ts';
import { NEUTRAL_NETEM_OPTIONS } from '../queue/netem-options.ts';
import type { QdiscSupport } from '../link-namespace.ts';

/** The temporary veth pair. Its interface indexes are lower than those that chaos uses for links. */
const TEST_PAIR = { index: 998, peerIndex: 999, name: 'w0a', peerName: 'w0b', mtu: 1500 } as const;

/** Detects the available qdiscs by adding them to a temporary veth pair. */
export function detectQdiscSupport(socket: NetlinkSocket, netnsFd: number): QdiscSupport {
  const { index, peerIndex, name, peerName, mtu } = TEST_PAIR;
  const pair = { netnsFd, mtu };
  socket.request([createVeth({ ...pair, name, index }, { ...pair, name: peerName, index: peerIndex })]);
  try {
    const netem = acceptsQdisc(socket, index, { kind: 'netem', options: NEUTRAL_NETEM_OPTIONS });
    // Impairing a traffic class needs a netem inside a band, so prio is useless without netem.
    return { netem, bands: netem && acceptsQdisc(socket, peerIndex, priorityBands(16)) };
  } finally {
    socket.request([deleteLink(index, name)]);
  }
}

function acceptsQdisc(socket: NetlinkSocket, device: number, qdisc: QdiscSpec): boolean {
  try {
    socket.request([addQdisc({ ifindex: device, handle: classId(1, 0), parent: TC_ROOT }, qdisc)]);
    return true;
  } catch (error) {
    if (error instanceof NetlinkError && error.code === 'ENOENT') return false;
    throw error;
  }
}
