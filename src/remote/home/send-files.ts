import { sendArchive, type Member } from '../archive.ts';
import type { Connection } from './connection.ts';

/** Gives the directory that they are in on the lab host, until the connection ends. */
export async function sendFiles(
  connection: Connection,
  members: Iterable<Member>,
  signal?: AbortSignal,
): Promise<string> {
  signal?.throwIfAborted();
  using channel = connection.open('files', null);
  const abort = (): void => channel.close();
  // of its own: Node warns of a signal with more than ten listeners
  const own = signal && AbortSignal.any([signal]);
  own?.addEventListener('abort', abort);
  try {
    await sendArchive(channel, members);
    signal?.throwIfAborted();
    return await channel.next();
  } finally {
    own?.removeEventListener('abort', abort);
  }
}
