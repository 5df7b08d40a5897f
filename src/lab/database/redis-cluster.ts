import type { DatabaseRedirect, ShardView } from './database.ts';

/** Parses `MOVED 3999 10.0.0.2:6379` and `ASK 3999 2001:db8::2:6379`. Returns undefined for any other error. */
export function parseRedirect(message: string): DatabaseRedirect | undefined {
  const [, code, host, port] = /^(MOVED|ASK) \d+ (\S*):(\d{1,5})$/u.exec(message) ?? [];
  if (host === undefined || Number(port) === 0 || Number(port) > 65_535) return undefined;
  return { host, port: Number(port), isTemporary: code === 'ASK' };
}

/**
 * Reads a member's view of one hash slot from its response to CLUSTER NODES. Each line has the form
 * `id address flags master ping pong epoch link slot...`.
 */
export function parseShardView(clusterNodes: string, slot: number): ShardView {
  const nodes = clusterNodes
    .trim()
    .split(/\r?\n/u)
    .map((line) => {
      const [id = '', , flags = '', master, , , , , ...slots] = line.trim().split(' ');
      return { id, isSelf: flags.split(',').includes('myself'), master, slots };
    });
  const self = nodes.find(({ isSelf }) => isSelf);
  if (self === undefined) throw new Error('the response to CLUSTER NODES does not list the member itself');
  const owner = nodes.find(({ slots }) => slots.some((range) => containsSlot(range, slot)))?.id ?? null;
  return {
    shard: `hash slot ${slot}`,
    self: self.id,
    owner,
    hasCopy: owner !== null && (owner === self.id || owner === self.master),
    // An open migration is listed as `[slot->-target]` on the source, and as `[slot-<-source]` on the target.
    isMoving: self.slots.some((entry) => entry.startsWith(`[${slot}-`)),
  };
}

function containsSlot(range: string, slot: number): boolean {
  const [, first, last = first] = /^(\d+)(?:-(\d+))?$/u.exec(range) ?? [];
  return Number(first) <= slot && slot <= Number(last);
}
