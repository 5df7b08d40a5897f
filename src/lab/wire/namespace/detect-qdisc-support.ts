import { readTextOrEmpty } from '../../../base/linux/fs/read-or-default.ts';
import { redirectEgress } from '../../../base/linux/rtnetlink/ingress-filter.ts';
import { NetlinkError, type NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import {
  TC_ROOT,
  addQdisc,
  classId,
  priorityBands,
  singleClassHtb,
  type QdiscSpec,
} from '../../../base/linux/rtnetlink/qdisc.ts';
import { createIfb, createVeth, deleteLink } from '../../../base/linux/rtnetlink/link.ts';
import { succeeds } from '../../../base/errors/catch-error.ts';
import { NEUTRAL_NETEM_OPTIONS } from '../queue/netem-options.ts';
import type { QdiscSupport } from '../link-namespace.ts';

/** The temporary veth pair. Its interface indexes are lower than those that chaos uses for links. */
const TEST_PAIR = { index: 998, peerIndex: 999, name: 'w0a', peerName: 'w0b', mtu: 1500 } as const;
const TEST_IFB = { index: 997, name: 'qw0a' } as const;

/** Detects the available qdiscs by adding them to a temporary veth pair. */
export function detectQdiscSupport(socket: NetlinkSocket, netnsFd: number): QdiscSupport {
  const { index, peerIndex, name, peerName, mtu } = TEST_PAIR;
  const pair = { netnsFd, mtu };
  socket.request([createVeth({ ...pair, name, index }, { ...pair, name: peerName, index: peerIndex })]);
  try {
    const netem = acceptsQdisc(socket, index, { kind: 'netem', options: NEUTRAL_NETEM_OPTIONS });
    // Impairing a traffic class needs a netem inside a band, so prio is useless without netem.
    return {
      netem,
      bands: netem && acceptsQdisc(socket, peerIndex, priorityBands(16)),
      ifb: netem && acceptsIfb(socket),
    };
  } finally {
    socket.request([deleteLink(index, name)]);
  }
}

function acceptsIfb(socket: NetlinkSocket): boolean {
  // Loading the module would leave the devices ifb0 and ifb1 on the host.
  const modules = readTextOrEmpty('/proc/modules');
  if (modules !== '' && !/^ifb /mu.test(modules)) return false;
  const { index, name } = TEST_IFB;
  try {
    socket.request([createIfb(index, name)]);
    try {
      socket.request(redirectEgress(TEST_PAIR.peerIndex, index));
      return acceptsQdisc(socket, index, singleClassHtb());
    } finally {
      socket.request([deleteLink(index, name)]);
    }
  } catch (error) {
    if (error instanceof NetlinkError) return false;
    throw error;
  }
}

function acceptsQdisc(socket: NetlinkSocket, device: number, qdisc: QdiscSpec): boolean {
  const request = addQdisc({ ifindex: device, handle: classId(1, 0), parent: TC_ROOT }, qdisc);
  return succeeds('ENOENT', () => socket.request([request]));
}
