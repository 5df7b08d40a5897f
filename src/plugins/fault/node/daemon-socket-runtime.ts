import { readTextOrEmpty } from '../../../base/linux/fs/read-or-default.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { parseListeningPaths } from '../../observe/clients/listening-sockets-runtime.ts';

/**
 * Returns the path, inside the node, of a listening Unix socket that matches `pattern`. Searching for the socket
 * detects a daemon regardless of how it was started.
 */
export function findSocketInNode({ initPid }: StartedNode, pattern: RegExp): string | undefined {
  const sockets = readTextOrEmpty(`/proc/${String(initPid)}/net/unix`);
  return parseListeningPaths(sockets)
    .filter((path) => pattern.test(path))
    .sort()[0];
}

export function runsFrrDaemon(node: StartedNode, daemon: 'zebra' | 'bgpd'): boolean {
  return findSocketInNode(node, new RegExp(`/${daemon}\\.vty$`, 'u')) !== undefined;
}
