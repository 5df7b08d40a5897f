import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import { resolveInRoot } from './resolve-in-root.ts';

/**
 * Converts a path inside a lab node to a path under `/proc/<pid>/root`, which this process can open.
 * @throws if the file is not on the node's private file system, because a change would then affect other nodes, or the
 * host when the lab runs on the host kernel
 */
export function resolveNodePath(
  node: { readonly name: string; readonly initPid: number | null },
  path: string,
): string {
  if (node.initPid === null) throw new Error(`${node.name} has no separate file system`);
  const resolved = resolveInRoot(`/proc/${node.initPid}/root`, path);
  const hostDevice = statSync(nearestExistingDirectory(path)).dev;
  if (statSync(nearestExistingDirectory(resolved)).dev === hostDevice) {
    throw new Error(`${node.name}: ${path} belongs to the host, not to the node`);
  }
  return resolved;
}

function nearestExistingDirectory(path: string): string {
  for (let current = path; ; current = dirname(current)) {
    if (statSync(current, { throwIfNoEntry: false })?.isDirectory() === true) return current;
  }
}
