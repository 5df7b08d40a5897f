import {
  TC_PRIO_CONTROL,
  TC_ROOT,
  addQdisc,
  classId,
  packetFifo,
  priorityBands,
  tokenBucket,
  type QdiscLocation,
} from '../../linux/rtnetlink/qdisc.ts';
import type { NetlinkRequest } from '../../linux/netlink/message.ts';
import type { QdiscSupport } from '../link-namespace.ts';

/**
 * The queueing tree on each room end, for the direction that leaves there:
 *
 *   ca01: tbf, the link's rate. Every direction has one, so that no loop is endless
 *   └ ca10: netem, what faults do to every frame; neutral (no timer, no queue) most of the time
 *     └ ca05: prio, 16 bands: band 1 for all frames, the others for impaired classes
 *       └ ca21: prio, in band 1: spanning tree's hellos first, as Linux has them leave a network card
 *         └ ca20: pfifo for all others, the link's queue: its drops are overflow and nothing else
 *
 * A token bucket lets a frame pass at once while it has tokens; netem with a rate makes a timer for each frame.
 */
export const TREE_HANDLE = {
  RATE: 0xca01,
  WHOLE: 0xca10,
  BANDS: 0xca05,
  QUEUE: 0xca20,
  HELLOS: 0xca21,
} as const;

/** Room ends take frames of up to this size; a larger one in the bucket keeps more than the longest frame. */
export const WIRE_DEVICE_MTU = 9500;
/** Ethernet header and one VLAN tag */
export const FRAME_OVERHEAD_BYTES = 18;

export function maxFrameBytes(mtu: number): number {
  return Math.max(WIRE_DEVICE_MTU, mtu) + FRAME_OVERHEAD_BYTES;
}

/** Any frame passes, and the bucket lasts for the 1 ms that a timer may be late. */
export function burstBytes(rateBitPerSec: number, mtu: number): number {
  return Math.max(maxFrameBytes(mtu), Math.ceil(rateBitPerSec / 8 / 1000));
}

export interface QdiscTreeSpec {
  readonly device: number;
  readonly rateBitPerSec: number;
  readonly queueLimitPackets: number;
  readonly mtu: number;
}

function toLocation(device: number, handle: number, parent: number): QdiscLocation {
  return { device, handle: classId(handle, 0), parent };
}

export function rateLocation(device: number): QdiscLocation {
  return toLocation(device, TREE_HANDLE.RATE, TC_ROOT);
}

/** The netem for every frame. */
export function wholeNetemLocation(device: number): QdiscLocation {
  return toLocation(device, TREE_HANDLE.WHOLE, classId(TREE_HANDLE.RATE, 1));
}

export function bandsLocation(device: number): QdiscLocation {
  return toLocation(device, TREE_HANDLE.BANDS, classId(TREE_HANDLE.WHOLE, 1));
}

/** The netem of a band, 2..16. */
export function bandNetemLocation(device: number, band: number): QdiscLocation {
  return toLocation(device, TREE_HANDLE.QUEUE + band, classId(TREE_HANDLE.BANDS, band));
}

/** The link's queue, in band 1 or (without netem) right below the rate. */
export function queueLocation(device: number, qdiscSupport: QdiscSupport): QdiscLocation {
  const parent = qdiscSupport.bands
    ? classId(TREE_HANDLE.HELLOS, 2)
    : qdiscSupport.netem
      ? classId(TREE_HANDLE.WHOLE, 1)
      : classId(TREE_HANDLE.RATE, 1);
  return toLocation(device, TREE_HANDLE.QUEUE, parent);
}

const BPDUS_FIRST = priorityBands(2, (priority) => (priority === TC_PRIO_CONTROL ? 0 : 1));

/** Everything that stands on a room end before it is raised. `neutral` is the netem that does nothing. */
export function installQdiscTree(
  spec: QdiscTreeSpec,
  qdiscSupport: QdiscSupport,
  neutral: Buffer,
): NetlinkRequest[] {
  const { device } = spec;
  return [
    addQdisc(
      rateLocation(device),
      tokenBucket({
        rateBitPerSec: spec.rateBitPerSec,
        burstBytes: burstBytes(spec.rateBitPerSec, spec.mtu),
      }),
    ),
    ...(qdiscSupport.netem
      ? [addQdisc(wholeNetemLocation(device), { kind: 'netem', options: neutral })]
      : []),
    ...(qdiscSupport.bands
      ? [
          addQdisc(bandsLocation(device), priorityBands(16)),
          addQdisc(
            toLocation(device, TREE_HANDLE.HELLOS, classId(TREE_HANDLE.BANDS, 1)),
            BPDUS_FIRST,
          ),
        ]
      : []),
    addQdisc(queueLocation(device, qdiscSupport), packetFifo(spec.queueLimitPackets)),
  ];
}
