import type { ReplicationStatus } from './replication-status.ts';

/** INFO of Redis: 'name:value' lines under headings. */
export function parseRedisInfo(text: string): ReadonlyMap<string, string> {
  const lines = text.split(/\r?\n/).filter((line) => line.includes(':'));
  return new Map(
    lines.map((line) => [line.slice(0, line.indexOf(':')), line.slice(line.indexOf(':') + 1)]),
  );
}

/** Section 'replication'. A promoted replica begins a history of its own, and knows where it left the one before. */
export function toRedisServerStatus(info: ReadonlyMap<string, string>): ReplicationStatus | null {
  const history = info.get('master_replid');
  const isPrimary = info.get('role') === 'master';
  const position = Number(info.get(isPrimary ? 'master_repl_offset' : 'slave_repl_offset'));
  if (history === undefined || !Number.isFinite(position)) return null;
  const branchOffset = Number(info.get('second_repl_offset') ?? -1);
  const before = info.get('master_replid2') ?? '';
  return {
    role: isPrimary ? 'primary' : 'replica',
    history,
    position,
    // the first byte that is not of the history before
    branches: branchOffset > 0 ? new Map([[before, branchOffset - 1]]) : new Map(),
  };
}

/**
 * Whether data were written since the last look. Neither count is enough: a save begins the changes anew, and a command that
 * writes may find nothing to do. Keys that expire do so everywhere.
 */
export class RedisWriteDetector {
  #count = 0;
  #before: { readonly run: string; readonly calls: number; readonly changes: string } | undefined;

  /**
   * @param info sections 'server', 'persistence' and 'commandstats'
   * @param writing names of the commands that write
   * @returns another number where something was written, or nobody knows
   */
  read(info: ReadonlyMap<string, string>, writeCommands: ReadonlySet<string>): number {
    const calls = [...info].reduce((sum, [name, value]) => {
      const isWriteCommand =
        name.startsWith('cmdstat_') && writeCommands.has(name.slice('cmdstat_'.length));
      return isWriteCommand ? sum + Number(/^calls=(\d+)/.exec(value)?.[1]) : sum;
    }, 0);
    const counters = ['rdb_changes_since_last_save', 'rdb_saves', 'rdb_last_save_time'];
    const changes = counters.map((name) => info.get(name)).join(' ');
    // one that was started again counts from the beginning
    const run = info.get('run_id') ?? '';
    const before = this.#before;
    const isSame = before?.run === run && (before.calls === calls || before.changes === changes);
    if (!isSame) this.#count += 1;
    this.#before = { run, calls, changes };
    return this.#count;
  }
}
