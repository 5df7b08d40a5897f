import { setTimeout as sleep } from 'node:timers/promises';
import type { TimestampConverter } from '../../../../base/linux/syscall/clock.ts';
import { libc } from '../../../../base/linux/syscall/libc.ts';
import { connectUnix, isSeqpacket, receiveUnix, sendUnix } from '../../../../base/linux/socket/unix-socket.ts';
import { parseVtyResponse } from './frr-vty-runtime.ts';
import type { ConfinedPath } from '../../../../base/linux/fs/confined-path.ts';
import { readOrDefault } from '../../../../base/linux/fs/read-or-default.ts';

/** One line of an FRR daemon's live log. */
export interface FrrLogLine {
  readonly tNs: number;
  /** The number of lines that the daemon has dropped so far because the socket was full. */
  readonly droppedLineCount: number;
  readonly text: string;
}

/** Offsets in struct zlog_live_hdr (FRR's lib/zlog_live.h). The header starts with the timestamp. */
const HEADER = { length: 12, lost: 32, prefixLength: 48, minBytes: 72 } as const;
const MAX_POLL_INTERVAL_MS = 256;
/** A limit on the size of a response. The commands that open the log normally get at most one line. */
const MAX_CHUNKS = 64;

export function decodeLogLine(packet: Buffer, timestampConverter: TimestampConverter): FrrLogLine | undefined {
  if (packet.length < HEADER.minBytes) return undefined;
  const start = packet.readUInt32LE(HEADER.length) + packet.readUInt32LE(HEADER.prefixLength);
  return {
    tNs: timestampConverter.toLabNs(packet, 0),
    droppedLineCount: packet.readUInt32LE(HEADER.lost),
    text: packet.toString('utf8', start),
  };
}

/**
 * Requests the live log through a vty socket (the daemon's CLI socket). Returns the file descriptor of a socket that
 * delivers one packet per line, or null if the daemon provides none. If the daemon is frozen, it waits as long as
 * `isStillNeeded` returns true.
 */
export async function openLiveLog(path: ConfinedPath, isStillNeeded: () => boolean): Promise<number | null> {
  const vty = readOrDefault(null, () => path.use(connectUnix));
  if (vty === null) return null;
  const descriptors: number[] = [];
  const sendCommand = async (command: string): Promise<void> => {
    if (!sendUnix(vty, `${command}\0`)) return;
    const chunks: Buffer[] = [];
    // Poll the socket, because Node's event loop would read the response itself and drop the attached file descriptor.
    for (let pauseMs = 1; isStillNeeded(); pauseMs = Math.min(2 * pauseMs, MAX_POLL_INTERVAL_MS)) {
      await sleep(pauseMs);
      const received = receiveUnix(vty);
      chunks.push(...received.chunks);
      descriptors.push(...received.descriptors);
      const exceedsLimit = chunks.length > MAX_CHUNKS || descriptors.length > 1;
      if (received.isEnded || exceedsLimit || parseVtyResponse(chunks) !== null) return;
    }
  };
  await sendCommand('enable');
  await sendCommand('terminal monitor detach');
  const log = isStillNeeded() ? descriptors.find(isSeqpacket) : undefined;
  for (const fd of [vty, ...descriptors]) if (fd !== log) libc.close(fd);
  return log ?? null;
}
