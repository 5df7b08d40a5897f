import { createHash } from 'node:crypto';
import type { RejectReply } from '../../desired-state/desired-effect.ts';

/** The group of nfnetlink_log that hands the room what is refused: nft's own `reject` is not in every kernel, nor where frames leave. */
export const REJECT_LOG_GROUP = 51718;
/** IP and TCP headers with options, and what a message of ICMP repeats */
export const REJECT_SNAP_BYTES = 160;

/** The part of a rule that gives the frame to the room, which answers it. */
export function rejectLogStatement(answer: RejectReply, fault: string): string {
  const size = REJECT_SNAP_BYTES.toString();
  return `log prefix "${answer} ${faultHash(fault)}" group ${REJECT_LOG_GROUP.toString()} snaplen ${size}`;
}

/** A name of a fault that is short enough for a prefix. */
export function faultHash(fault: string): string {
  return createHash('sha256').update(fault).digest('hex').slice(0, 16);
}
