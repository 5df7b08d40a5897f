import { closeSync, constants, openSync } from 'node:fs';
import type { EventEmitter } from 'node:events';
import { basename, dirname } from 'node:path';
import type { Server } from 'node:net';

/** The limit of `sun_path`. Node truncates a longer path without an error, and so uses another file. */
const MAX_PATH_BYTES = 107;

/**
 * Returns a path to the same Unix socket that is short enough for listen or connect. A long path is replaced by one
 * through /proc/self/fd.
 * @param owner the server or socket that uses the path. The path is valid until its `close` event.
 */
export function shortSocketPath(path: string, owner: EventEmitter): string {
  if (Buffer.byteLength(path) <= MAX_PATH_BYTES) return path;
  const fd = openSync(dirname(path), constants.O_RDONLY | constants.O_DIRECTORY);
  owner.once('close', () => {
    closeSync(fd);
  });
  return `/proc/self/fd/${fd}/${basename(path)}`;
}

/** Starts a server on a Unix socket whose path may be long. Resolves when the server is listening. */
export function listenOnSocketPath(server: Server, path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(shortSocketPath(path, server), resolve);
  });
}
