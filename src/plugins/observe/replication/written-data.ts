import { sumBy } from '../../../base/collections/lists.ts';
import type { ReplicationStatus } from './replication-status.ts';

interface LogPositionRange {
  readonly from: number;
  readonly to: number;
}

/**
 * Tracks which ranges of a server's replication log contain written data. In Redis, the position also advances without
 * writes, because heartbeats and published messages use the same stream.
 */
export class WrittenRangeTracker {
  #previousStatus: ReplicationStatus | undefined;
  /** The ranges without writes, sorted and disjoint. */
  #rangesWithoutWrites: LogPositionRange[] = [];

  record(status: ReplicationStatus): void {
    const before = this.#previousStatus;
    this.#previousStatus = status;
    if (before === undefined) return;
    const isContinuation = status.historyId === before.historyId || status.branchPositions.has(before.historyId);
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

  /**
   * Returns the number of written bytes between two positions. If a polling interval had any write, all of its bytes
   * count.
   */
  bytesBetween(from: number, to: number): number {
    const emptyBytes = sumBy(this.#rangesWithoutWrites, (range) =>
      Math.max(0, Math.min(to, range.to) - Math.max(from, range.from)),
    );
    return Math.max(0, to - from - emptyBytes);
  }

  /** Discards the ranges before a position, which will not be queried again. */
  forgetUntil(position: number): void {
    const firstKeptIndex = this.#rangesWithoutWrites.findIndex(({ to }) => to > position);
    this.#rangesWithoutWrites.splice(0, firstKeptIndex === -1 ? this.#rangesWithoutWrites.length - 1 : firstKeptIndex);
  }
}
