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
export class WrittenRangeTracker {
  #previousStatus: ReplicationStatus | undefined;
  /** The ranges without writes, sorted and disjoint. */
  #rangesWithoutWrites: LogPositionRange[] = [];

  record(status: ReplicationStatus): void {
    const before = this.#previousStatus;
    this.#previousStatus = status;
    if (before === undefined) return;
    const isContinuation =
      status.historyId === before.historyId || status.branchPositions.has(before.historyId);
    if (!isContinuation || status.position < before.position) {
      this.#rangesWithoutWrites = [];
      return;
    }
    if (status.writeVersion === undefined || status.writeVersion !== before.writeVersion) return;
    if (status.position === before.position) return;
    const last = this.#rangesWithoutWrites.at(-1);
    const from = last?.to === before.position ? last.from : before.position;
    if (last?.to === before.position) this.#rangesWithoutWrites.pop();
    this.#rangesWithoutWrites.push({ from, to: status.position });
  }

  /** Returns the number of written bytes. A polling interval with any write counts in full. */
  bytesBetween(from: number, to: number): number {
    const emptyBytes = this.#rangesWithoutWrites.reduce(
      (sum, each) => sum + Math.max(0, Math.min(to, each.to) - Math.max(from, each.from)),
      0,
    );
    return Math.max(0, to - from - emptyBytes);
  }

  /** Discards the ranges before a position, which will not be queried again. */
  forgetUntil(position: number): void {
    const firstKeptIndex = this.#rangesWithoutWrites.findIndex(({ to }) => to > position);
    this.#rangesWithoutWrites.splice(
      0,
      firstKeptIndex === -1 ? this.#rangesWithoutWrites.length - 1 : firstKeptIndex,
    );
  }
}
