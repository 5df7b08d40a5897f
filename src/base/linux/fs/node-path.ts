import { ConfinedPath } from './confined-path.ts';

/** Returns a path in the file system of the node whose init process is `initPid`. */
export function toNodePath(initPid: number | null, path: string): ConfinedPath {
  return new ConfinedPath(`/proc/${String(initPid)}/root`, path);
}

export interface NodeFileSystem {
  readonly name: string;
  readonly initPid: number | null;
  /** See `StartedNode.locateFile`. */
  locateFile?(path: string): ConfinedPath | undefined;
}

/**
 * Returns a path in a node that a fault may change.
 * @throws if the file is not on the node's private file system, because a change would then affect other nodes, or the
 * host when the lab runs on the host kernel
 */
export function resolveNodePath(node: NodeFileSystem, path: string): ConfinedPath {
  const located = node.locateFile?.(path);
  if (located !== undefined) return located.resolve();
  if (node.initPid === null) throw new Error(`${node.name} has no separate file system`);
  const resolved = toNodePath(node.initPid, path).resolve();
  if (findDevice(resolved) === findDevice(new ConfinedPath('/', path))) {
    throw new Error(`${node.name}: ${path} belongs to the host, not to the node`);
  }
  return resolved;
}

/** Returns the device of the nearest directory that exists. */
function findDevice(path: ConfinedPath): number | undefined {
  const stats = path.stat();
  if (stats?.isDirectory() === true) return stats.dev;
  return path.parent.path === path.path ? undefined : findDevice(path.parent);
}
