import type { ReplicationStatus } from './replication-status.ts';

interface LogPositionRange {
  readonly from: number;
  readonly to: number;
}

/**
 * Tracks which parts of a server's log contain written data. If a server reports `ReplicationStatus.writes`, other
 * traffic also advances its position. Redis, for example, sends heartbeats and published messages in the same stream as
 * writes.
 */
export class WrittenData {
  #before: ReplicationStatus | undefined;
  /** The ranges without writes, sorted and disjoint. */
  #empty: LogPositionRange[] = [];

  record(status: ReplicationStatus): void {
    const before = this.#before;
    this.#before = status;
    if (before === undefined) return;
    const isContinuation = status.history === before.history || status.branches.has(before.history);
    if (!isContinuation || status.position < before.position) {
      this.#empty = [];
      return;
    }
    if (status.writes === undefined || status.writes !== before.writes) return;
    if (status.position === before.position) return;
    const last = this.#empty.at(-1);
    const from = last?.to === before.position ? last.from : before.position;
    if (last?.to === before.position) this.#empty.pop();
    this.#empty.push({ from, to: status.position });
  }

  /** Returns the number of written bytes. A polling interval with any write counts in full. */
  bytesBetween(from: number, to: number): number {
    const empty = this.#empty.reduce(
      (sum, each) => sum + Math.max(0, Math.min(to, each.to) - Math.max(from, each.from)),
      0,
    );
    return Math.max(0, to - from - empty);
  }

  /** Discards the ranges before a position, which will not be queried again. */
  forgetUntil(position: number): void {
    const kept = this.#empty.findIndex(({ to }) => to > position);
    this.#empty.splice(0, kept === -1 ? this.#empty.length - 1 : kept);
  }
}
