import { addAbortListener } from 'node:events';
import { sendArchive, type ArchiveMember } from '../tar-stream.ts';
import type { LabHostConnection } from './connection.ts';

/** Uploads files, and returns the directory that holds them on the lab host until the connection ends. */
export async function uploadFiles(
  connection: LabHostConnection,
  members: Iterable<ArchiveMember>,
  signal?: AbortSignal,
): Promise<string> {
  signal?.throwIfAborted();
  using channel = connection.open('files', null);
  // Use a derived signal, because Node.js warns about a signal with more than ten listeners.
  using _listener = signal && addAbortListener(AbortSignal.any([signal]), () => channel.close());
  await sendArchive(channel, members);
  signal?.throwIfAborted();
  return await channel.next();
}
