import { U32_MAX } from '../netlink/message.ts';
import { NetlinkAttributes } from '../netlink/attributes.ts';
import type { NetlinkSocket } from '../netlink/socket.ts';
import { dumpQdiscs, tcHeader } from './qdisc.ts';

/** Finds qdiscs and tc filters that may drop or redirect frames. See tc(8) and linux/pkt_sched.h. */

/** RTM_NEWQDISC to RTM_GETTFILTER. */
export const RTM_TC = { FIRST: 36, GET_FILTER: 46, LAST: 46 } as const;
/** The layout of struct tcmsg. */
const HEADER = { bytes: 20, index: 4, handle: 8 } as const;
const TCA = { KIND: 1, OPTIONS: 2 } as const;
/** The offset of `loss` in struct tc_netem_qopt. */
const NETEM_LOSS_OFFSET = 8;
/** The offsets of `limit` in struct tc_netem_qopt, and of `rate.rate`, `limit` and `buffer` in struct tc_tbf_qopt. */
const NETEM_LIMIT_OFFSET = 4;
const TBF = { RATE_AT: 8, LIMIT_AT: 24, BUFFER_AT: 28 } as const;
const TCA_TBF = { PARMS: 1, RATE64: 4 } as const;
/** The attribute that holds the packet limit: TCA_FQ_PLIMIT, TCA_CODEL_LIMIT, TCA_FQ_CODEL_LIMIT. */
const LIMIT_ATTRIBUTE: Readonly<Record<string, number>> = { fq: 1, codel: 2, fq_codel: 2 };
const TICK_S = 64e-9;
/**
 * The frame of a default ping fits into this size. A qdisc with a larger byte limit passes small frames and acts like
 * an MTU.
 */
const SMALL_FRAME_BYTES = 128;
/** Qdiscs that only queue, shape or delay, unless they have a filter. */
const SUPPORTED_QDISC_KINDS = new Set(
  'noqueue pfifo_fast pfifo bfifo mq fq fq_codel codel sfq cake tbf htb prio netem'.split(' '),
);

/** Describes the unsupported qdiscs and filters, by interface index. */
export function readTrafficControl(socket: NetlinkSocket): Readonly<Record<number, string>> {
  const qdiscs = socket.dump(dumpQdiscs(), ({ body }) => {
    const attributes = new NetlinkAttributes(body, HEADER.bytes);
    const kind = attributes.text(TCA.KIND);
    const dropsAllPackets =
      kind === 'netem' && attributes.bytes(TCA.OPTIONS).readUInt32LE(NETEM_LOSS_OFFSET) === U32_MAX;
    return {
      kind,
      dropsAllPackets,
      isTooSmall: isLimitTooSmall(kind, attributes),
      index: body.readInt32LE(HEADER.index),
      handle: body.readUInt32LE(HEADER.handle),
    };
  });
  const descriptions: Record<number, string> = {};
  for (const { kind, dropsAllPackets, isTooSmall, index, handle } of qdiscs) {
    if (!SUPPORTED_QDISC_KINDS.has(kind)) descriptions[index] = `the tc qdisc ${kind}`;
    else if (dropsAllPackets) descriptions[index] = 'a netem qdisc with 100% loss';
    else if (isTooSmall) descriptions[index] = `a ${kind} qdisc that is too small for a packet`;
    else if (handle !== 0 && hasFilter(socket, index, handle)) descriptions[index] = 'a tc filter';
  }
  return descriptions;
}

/** Returns true if a qdisc's limit is too small even for a small packet. */
function isLimitTooSmall(kind: string, qdisc: NetlinkAttributes): boolean {
  if (!qdisc.has(TCA.OPTIONS)) return false;
  const options = qdisc.bytes(TCA.OPTIONS);
  if (kind === 'pfifo') return options.readUInt32LE(0) === 0;
  if (kind === 'bfifo') return options.readUInt32LE(0) < SMALL_FRAME_BYTES;
  if (kind === 'netem') return options.readUInt32LE(NETEM_LIMIT_OFFSET) === 0;
  if (kind === 'tbf') {
    const nested = qdisc.nested(TCA.OPTIONS);
    const parameters = nested.bytes(TCA_TBF.PARMS);
    const bytesPerS = nested.has(TCA_TBF.RATE64)
      ? Number(nested.bytes(TCA_TBF.RATE64).readBigUInt64LE(0))
      : parameters.readUInt32LE(TBF.RATE_AT);
    const burstBytes = parameters.readUInt32LE(TBF.BUFFER_AT) * TICK_S * bytesPerS;
    return Math.min(parameters.readUInt32LE(TBF.LIMIT_AT), burstBytes) < SMALL_FRAME_BYTES;
  }
  const limit = LIMIT_ATTRIBUTE[kind];
  return limit !== undefined && qdisc.nested(TCA.OPTIONS).number(limit) === 0;
}

function hasFilter(socket: NetlinkSocket, index: number, parent: number): boolean {
  const body = tcHeader({ ifindex: index, handle: 0, parent });
  const request = { description: 'list tc filters', type: RTM_TC.GET_FILTER, flags: 0, body };
  return socket.dump(request, () => true).length > 0;
}
