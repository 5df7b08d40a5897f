import { isIP } from 'node:net';
import { readTextOrEmpty } from '../../../base/linux/fs/read-or-default.ts';
import { readArgv, processesInNetns } from '../../../base/linux/process/processes.ts';
import {
  toSocketAddress,
  type SocketAddress,
  type SocketEndpoints,
} from '../../../base/linux/socket/socket-address.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { toNodePath } from '../../../base/linux/fs/node-path.ts';
import type { ConfinedPath } from '../../../base/linux/fs/confined-path.ts';

/** The flag `__SO_ACCEPTCON` in include/uapi/linux/net.h. */
const SO_ACCEPTCON = 0x10000;

/**
 * Returns the path of a daemon's listening socket, regardless of its configured location.
 * Returns null if none matches. The paths are searched in sorted order, so those in /run come first.
 */
export function findListeningSocket(node: StartedNode, name: RegExp): ConfinedPath | null {
  const first = listListeningSockets(node).find((path) => name.test(path));
  return first === undefined ? null : toNodePath(node.initPid, first);
}

/** Returns the sorted paths of all listening Unix sockets in a node, as the node sees them. */
export function listListeningSockets({ initPid }: StartedNode): readonly string[] {
  if (initPid === null) return [];
  const table = readTextOrEmpty(`/proc/${initPid}/net/unix`);
  return parseListeningPaths(table).sort();
}

/** Parses /proc/net/unix. See proc(5): 'number: references protocol flags type state inode path'. */
export function parseListeningPaths(table: string): string[] {
  return table.split('\n').flatMap((line) => {
    const [, flags = '', path = ''] = /^\S+: \S+ \S+ (\S+) \S+ \S+ +\d+ (\/.*)$/.exec(line) ?? [];
    return (parseInt(flags, 16) & SO_ACCEPTCON) === 0 ? [] : [path];
  });
}

/** Returns the address that reaches a daemon from inside its node, if the daemon listens on `host`. */
export function toLocalAddress(host: string): SocketAddress {
  if (host === '::' || host === '::*') return toSocketAddress('::1');
  return toSocketAddress(host === '0.0.0.0' || isIP(host) === 0 ? '127.0.0.1' : host);
}

/**
 * Finds the listen address of a node's Redis server or sentinel from its process title, such as 'redis-server *:6380'.
 */
export function findRedisAddress(node: StartedNode, mode: 'server' | 'sentinel'): SocketEndpoints | null {
  for (const { pid } of processesInNetns(node.netnsFd)) {
    const address = parseRedisAddress(readArgv(pid).join(' '), mode);
    if (address !== null) return address;
  }
  return null;
}

export function parseRedisAddress(title: string, mode: 'server' | 'sentinel'): SocketEndpoints | null {
  const [, host, port, titleMode] = /^\S*redis-\S+ -?(\S*):(\d+)(?: \[(\w+)\])?$/.exec(title.trim()) ?? [];
  if (host === undefined || (titleMode === 'sentinel') !== (mode === 'sentinel')) return null;
  return { target: toLocalAddress(host), port: Number(port) };
}
