import type { ReplicationStatus } from './replication-status.ts';

interface LogPositionRange {
  readonly from: number;
  readonly to: number;
}

/**
 * Where in its log a server has written data. The position moves by other things too, where a server says so
 * (`ServerSeen.writes`): Redis sends heartbeats and published messages the same way as what is written.
 */
export class WrittenData {
  #before: ReplicationStatus | undefined;
  /** in which nothing was written; in order, apart from each other */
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

  /** Bytes; those of a look that found something written count in full. */
  bytesBetween(from: number, to: number): number {
    const empty = this.#empty.reduce(
      (sum, each) => sum + Math.max(0, Math.min(to, each.to) - Math.max(from, each.from)),
      0,
    );
    return Math.max(0, to - from - empty);
  }

  /** Nobody will ask for what was before. */
  forgetUntil(position: number): void {
    const kept = this.#empty.findIndex(({ to }) => to > position);
    this.#empty.splice(0, kept === -1 ? this.#empty.length - 1 : kept);
  }
}
