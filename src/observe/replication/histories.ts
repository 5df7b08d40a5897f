import type { ReplicationStatus } from './replication-status.ts';

/** Which histories came from which: a server may know the last one before its own only. */
export class ReplicationHistories {
  readonly #branches = new Map<string, ReadonlyMap<string, number>>();

  /** With where it has left each history before its own, as far as anybody has ever said. */
  complete(status: ReplicationStatus): ReplicationStatus {
    const branches = new Map(status.branches);
    for (const [earlier, branchPosition] of status.branches) {
      for (const [first, at] of this.#branches.get(earlier) ?? []) {
        if (!branches.has(first)) branches.set(first, Math.min(at, branchPosition));
      }
    }
    if (branches.size > 0) this.#branches.set(status.history, branches);
    return { ...status, branches };
  }
}

/** Up to which position a server has what the primary has; null: nobody knows. */
export function findSharedPosition(
  server: ReplicationStatus,
  primary: ReplicationStatus,
): number | null {
  if (server.history !== primary.history) {
    const branchPosition = primary.branches.get(server.history);
    return branchPosition === undefined ? null : Math.min(server.position, branchPosition);
  }
  if (server.role === 'replica') return Math.min(server.position, primary.position);
  return findSplitPosition(server.branches, primary.branches);
}

/**
 * Two that write the same history were promoted at once: PostgreSQL numbers timelines, and both took the next number. They
 * have in common what they had before, as far as they had it from the same ones.
 */
function findSplitPosition(
  one: ReadonlyMap<string, number>,
  other: ReadonlyMap<string, number>,
): number | null {
  const common = [...one].flatMap(([history, at]) => {
    const branchPosition = other.get(history);
    return branchPosition === undefined ? [] : [{ at, left: branchPosition }];
  });
  const different = common.filter(({ at, left: branchPosition }) => at !== branchPosition);
  if (different.length > 0)
    return Math.min(...different.flatMap(({ at, left: branchPosition }) => [at, branchPosition]));
  return common.length === 0 ? null : Math.max(...common.map(({ at }) => at));
}
