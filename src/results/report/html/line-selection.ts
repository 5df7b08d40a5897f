import { partitionPoint } from '../../../base/collections/partition-point.ts';
import type { PageLine } from './page-data.ts';

const MAX_LINES = 20_000;
/** Lines within this time of a fault's start or end, or of a violation, have priority. */
const PRIORITY_DISTANCE_MS = 3000;
/** Longer than any run, so a line's priority class always counts more than its distance to a fault or violation. */
const RANK_OFFSET_MS = 1e12;

export interface EventList {
  readonly lines: readonly PageLine[];
  /** The number of lines that were omitted because of the size limit. */
  readonly omittedLineCount: number;
}

/** Keeps the lines that are nearest to violations and faults. Its memory does not grow with the number of lines. */
export class LineSelection {
  readonly #keyTimesMs: Float64Array;
  #kept: { readonly line: PageLine; readonly rank: number }[] = [];
  /** Lines with this rank or a higher one are omitted. */
  #limit = Infinity;
  #addedCount = 0;

  constructor(keyTimesMs: readonly number[]) {
    this.#keyTimesMs = Float64Array.from(keyTimesMs).sort();
  }

  add(line: PageLine): void {
    this.#addedCount += 1;
    const rank = this.#getRank(line.t, line.kind);
    if (rank < this.#limit) this.#kept.push({ line, rank });
    if (this.#kept.length > 2 * MAX_LINES) this.#prune();
  }

  /** If a line is certain to be omitted, counts it and returns true. The caller then need not format or add it. */
  tryOmit(t: number, kind: PageLine['kind']): boolean {
    if (this.#getRank(t, kind) < this.#limit) return false;
    this.#addedCount += 1;
    return true;
  }

  /** Returns the lines in order of time. */
  finish(): EventList {
    this.#prune();
    const lines = this.#kept.map(({ line }) => line).sort((a, b) => a.t - b.t);
    return { lines, omittedLineCount: this.#addedCount - lines.length };
  }

  #prune(): void {
    this.#limit = new Float64Array(this.#kept.map(({ rank }) => rank)).sort()[MAX_LINES] ?? this.#limit;
    this.#kept = this.#kept.filter(({ rank }) => rank < this.#limit);
  }

  #getRank(t: number, kind: PageLine['kind']): number {
    const times = this.#keyTimesMs;
    const next = partitionPoint(times, (ms) => ms >= t);
    const previousMs = next > 0 ? times[next - 1]! : -RANK_OFFSET_MS;
    const nextMs = next < times.length ? times[next]! : RANK_OFFSET_MS;
    const distanceMs = Math.min(nextMs - t, t - previousMs);
    if (kind === 'fault' || kind === 'run') return distanceMs;
    const isLowPriority = kind === 'frame' || kind === 'probe';
    return distanceMs + (distanceMs <= PRIORITY_DISTANCE_MS ? 1 : isLowPriority ? 3 : 2) * RANK_OFFSET_MS;
  }
}
