import {
  TC_PRIO_CONTROL,
  TC_ROOT,
  addQdisc,
  classId,
  packetFifo,
  priorityBands,
  setHtbRate,
  singleClassHtb,
  tokenBucket,
  type QdiscLocation,
  type QdiscSpec,
} from '../../../base/linux/rtnetlink/qdisc.ts';
import type { NetlinkRequest } from '../../../base/linux/netlink/message.ts';
import type { QdiscSupport } from '../link-namespace.ts';
import { NEUTRAL_NETEM } from '../../../model/desired-state/direction-state.ts';
import { hasPermanentDelay, isDirectWire, type Wire, type WireEndpoint } from '../links/wire.ts';
import { encodeNetemOptions, NEUTRAL_NETEM_OPTIONS } from './netem-options.ts';

/**
 * The qdisc tree on each link namespace device, for the direction that leaves through it:
 * - ca01 (root): tbf with the link's rate. Every direction has one, which bounds the traffic in a loop.
 * - ca10 (below ca01): netem for faults that affect all frames. It is usually neutral, with no timer or queue.
 * - ca05 (below ca10): prio with 16 bands. Band 1 is the default, and the others are for impaired classes.
 * - ca22 to ca30 (in the other bands): netem for a class. If the class has a rate, its queue is a netem below (ca42 to ca50).
 * - ca21 (in band 1): prio that sends BPDUs first, as Linux does on a network card.
 * - ca20 (below ca21): pfifo for all other frames. It is the link's queue, and drops only on overflow.
 * On a link with a permanent delay, the netem for all frames is ca02, above ca10, and ca10 is only for a fault that
 * reorders frames. A reordered frame skips all qdiscs below its netem.
 * tbf passes frames immediately while it has tokens, so a link without a configured rate needs no timer per frame. See
 * `TransmissionStage` for the other links.
 */
export const TREE_HANDLE = {
  RATE: 0xca01,
  DELAYED: 0xca02,
  WHOLE: 0xca10,
  BANDS: 0xca05,
  QUEUE: 0xca20,
  BPDU_PRIORITY: 0xca21,
  BAND_QUEUE: 0xca40,
} as const;

/** The minimum MTU of link namespace devices. The token bucket always holds at least one frame of this size. */
export const WIRE_DEVICE_MTU = 9500;
/** The Ethernet header and one VLAN tag. */
export const FRAME_OVERHEAD_BYTES = 18;

export function maxFrameBytes(mtu: number): number {
  return Math.max(WIRE_DEVICE_MTU, mtu) + FRAME_OVERHEAD_BYTES;
}

/** A rate limit makes up for a timer that is late by this much. */
export const TIMER_LATENESS_NS = 1e6;

/** Returns a bucket size that fits any frame and covers a late timer. */
export function burstBytes(rateBitPerSec: number, mtu: number): number {
  return Math.max(maxFrameBytes(mtu), Math.ceil((rateBitPerSec * TIMER_LATENESS_NS) / 8e9));
}

/**
 * The place where a frame gets its transmission time, if the link or a fault has a rate:
 * - transmitter: after the tree (see `Transmitter`)
 * - queue: in ca20, which is then a netem. This needs no extra device, which the node of a direct wire would see. But
 *   queued frames keep their times when the rate changes.
 * - none: the kernel has no netem
 */
export type TransmissionStage = 'transmitter' | 'queue' | 'none';

export function getTransmissionStage(wire: Wire, { netem, ifb }: QdiscSupport): TransmissionStage {
  if (!netem) return 'none';
  return ifb && !isDirectWire(wire) ? 'transmitter' : 'queue';
}

/** Builds the link's queue. `lineRateBitPerSec` is 0 if frames have no transmission time. */
export function linkQueue(stage: TransmissionStage, limit: number, lineRateBitPerSec: number): QdiscSpec {
  if (stage !== 'queue') return packetFifo(limit);
  // netem also counts the frame that it is sending.
  const limitPackets = limit + Number(lineRateBitPerSec > 0);
  const settings = { ...NEUTRAL_NETEM, rateBitPerSec: lineRateBitPerSec };
  return { kind: 'netem', options: encodeNetemOptions(settings, { limitPackets }) };
}

function toLocation(device: number, handle: number, parent: number): QdiscLocation {
  return { ifindex: device, handle: classId(handle, 0), parent };
}

export function rateLocation(device: number): QdiscLocation {
  return toLocation(device, TREE_HANDLE.RATE, TC_ROOT);
}

export function reorderNetemLocation(device: number): QdiscLocation {
  return toLocation(device, TREE_HANDLE.WHOLE, classId(TREE_HANDLE.DELAYED, 1));
}

/** Returns the location of the netem for all frames. */
export function allFramesNetemLocation(device: number, hasLinkDelay: boolean): QdiscLocation {
  return toLocation(device, hasLinkDelay ? TREE_HANDLE.DELAYED : TREE_HANDLE.WHOLE, classId(TREE_HANDLE.RATE, 1));
}

export function bandsLocation(device: number): QdiscLocation {
  return toLocation(device, TREE_HANDLE.BANDS, classId(TREE_HANDLE.WHOLE, 1));
}

/** Returns the location of a band's netem. `band` is 2 to 16. */
export function bandNetemLocation(device: number, band: number): QdiscLocation {
  return toLocation(device, TREE_HANDLE.QUEUE + band, classId(TREE_HANDLE.BANDS, band));
}

/** Returns the location of the netem that gives a band its rate. */
export function bandQueueLocation(device: number, band: number): QdiscLocation {
  return toLocation(device, TREE_HANDLE.BAND_QUEUE + band, classId(TREE_HANDLE.QUEUE + band, 1));
}

/** Returns the location of the link's queue: in band 1, or higher up if the kernel lacks prio or netem. */
export function queueLocation(device: number, qdiscSupport: QdiscSupport): QdiscLocation {
  const below = (major: number, minor: number): QdiscLocation =>
    toLocation(device, TREE_HANDLE.QUEUE, classId(major, minor));
  if (qdiscSupport.bands) return below(TREE_HANDLE.BPDU_PRIORITY, 2);
  return below(qdiscSupport.netem ? TREE_HANDLE.WHOLE : TREE_HANDLE.RATE, 1);
}

const BPDUS_FIRST = priorityBands(2, (priority) => (priority === TC_PRIO_CONTROL ? 0 : 1));

/** Returns the requests that install the default tree on an end's device, or with HTB as the root on its ifb device. */
export function installQdiscTree(
  { wire, end }: WireEndpoint,
  qdiscSupport: QdiscSupport,
  ifbIndex?: number,
): NetlinkRequest[] {
  const device = ifbIndex ?? end.deviceIfindex;
  const { rateBitPerSec, queueLimitPackets } = wire.spec;
  const hasLinkDelay = hasPermanentDelay(wire);
  const root = rateLocation(device);
  const requests =
    ifbIndex === undefined
      ? [addQdisc(root, tokenBucket({ rateBitPerSec, burstBytes: burstBytes(rateBitPerSec, end.spec.mtu) }))]
      : [addQdisc(root, singleClassHtb()), setHtbRate(root, rateBitPerSec, TIMER_LATENESS_NS)];
  const netem = { kind: 'netem', options: NEUTRAL_NETEM_OPTIONS };
  if (hasLinkDelay && !qdiscSupport.netem) throw new Error('a link has a delay, but the kernel has no netem');
  if (qdiscSupport.netem) requests.push(addQdisc(allFramesNetemLocation(device, hasLinkDelay), netem));
  if (hasLinkDelay) requests.push(addQdisc(reorderNetemLocation(device), netem));
  if (qdiscSupport.bands) {
    requests.push(
      addQdisc(bandsLocation(device), priorityBands(16)),
      addQdisc(toLocation(device, TREE_HANDLE.BPDU_PRIORITY, classId(TREE_HANDLE.BANDS, 1)), BPDUS_FIRST),
    );
  }
  const queue = linkQueue(getTransmissionStage(wire, qdiscSupport), queueLimitPackets, 0);
  return [...requests, addQdisc(queueLocation(device, qdiscSupport), queue)];
}
