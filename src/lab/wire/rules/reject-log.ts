import { shortChecksum } from '../../../base/linux/hash/short-checksum.ts';
import type { RejectReply } from '../../../model/desired-state/desired-effect.ts';

/**
 * The NFLOG group through which nftables copies rejected frames to the worker thread, which builds the replies. The nft
 * `reject` statement cannot be used, because some kernels lack it and it does not work on the egress hook.
 */
export const REJECT_LOG_GROUP = 51718;
/** Enough for IP and TCP headers with options, and for the part that an ICMP error quotes. */
export const REJECT_SNAP_BYTES = 160;

/** Returns the statement that passes a frame to the worker, which sends the reply. */
export function rejectLogStatement(replyType: RejectReply, fault: string): string {
  return `log prefix "${replyType} ${faultHash(fault)}" group ${REJECT_LOG_GROUP} snaplen ${REJECT_SNAP_BYTES}`;
}

/** Returns a fault identifier that is short enough for a log prefix. */
export function faultHash(fault: string): string {
  return shortChecksum(fault);
}
