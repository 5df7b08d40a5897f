import { setTimeout as sleep } from 'node:timers/promises';
import type { StampConverter } from '../../host/clock.ts';
import { libc } from '../../host/libc.ts';
import { connectUnix, isSeqpacket, receiveUnix, sendUnix } from '../../host/unix-socket.ts';
import { completeAnswer } from './frr-vty-run.ts';

export interface LogLine {
  readonly tNs: number;
  /** lines that the daemon has dropped so far, because the socket was full */
  readonly lost: number;
  readonly text: string;
}

/** Offsets in struct zlog_live_hdr, lib/zlog_live.h of FRR. It starts with the time. */
const HEADER = { length: 12, lost: 32, prefixLength: 48, leastBytes: 72 } as const;
const LONGEST_PAUSE_MS = 256;
/** The commands that open the log are answered with a line at most. */
const MOST_PIECES = 64;

export function decodeLogLine(packet: Buffer, stamps: StampConverter): LogLine | undefined {
  if (packet.length < HEADER.leastBytes) return undefined;
  const start = packet.readUInt32LE(HEADER.length) + packet.readUInt32LE(HEADER.prefixLength);
  return {
    tNs: stamps.labNs(packet, 0),
    lost: packet.readUInt32LE(HEADER.lost),
    text: packet.toString('utf8', start),
  };
}

/**
 * Asks the daemon at a vty socket for its live log: a socket with one packet for each line. Null if it hands over none.
 * Waits for a daemon that stands still as long as `isWanted` says so.
 */
export async function openLiveLog(path: string, isWanted: () => boolean): Promise<number | null> {
  const vty = connectUnix(path);
  if (vty === null) return null;
  const descriptors: number[] = [];
  const give = async (command: string): Promise<void> => {
    if (!sendUnix(vty, `${command}\0`)) return;
    const pieces: Buffer[] = [];
    // Node's event loop would read the answer itself, and drop the descriptor that comes with it
    for (let pauseMs = 1; isWanted(); pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS)) {
      await sleep(pauseMs);
      const received = receiveUnix(vty);
      pieces.push(...received.pieces);
      descriptors.push(...received.descriptors);
      const isTooMuch = pieces.length > MOST_PIECES || descriptors.length > 1;
      if (received.isEnded || isTooMuch || completeAnswer(pieces) !== null) return;
    }
  };
  await give('enable');
  await give('terminal monitor detach');
  const log = isWanted() ? descriptors.find(isSeqpacket) : undefined;
  for (const fd of [vty, ...descriptors]) if (fd !== log) libc.close(fd);
  return log ?? null;
}
