import type { ScheduledBoundary } from '../link-namespace.ts';

/**
 * The pending step boundaries, which are the times at which link faults start, end or change. They are sorted by time,
 * and equal times keep their insertion order.
 */
export class BoundaryQueue {
  #pending: ScheduledBoundary[] = [];
  readonly #appliedKeys = new Set<string>();

  /** The time of the next boundary, or Infinity if there is none. */
  get nextNs(): number {
    return this.#pending[0]?.atNs ?? Infinity;
  }

  add(boundary: ScheduledBoundary): void {
    const index = this.#pending.findLastIndex((other) => other.atNs <= boundary.atNs);
    this.#pending.splice(index + 1, 0, boundary);
  }

  /**
   * Replaces the pending boundaries. Every overdue boundary gets the effects of the latest overdue one, because its own
   * effects may be obsolete.
   */
  replace(boundaries: readonly ScheduledBoundary[], nowNs: number): void {
    const latest = boundaries.findLast(({ atNs }) => atNs <= nowNs);
    this.#pending = boundaries
      .filter((boundary) => !this.#appliedKeys.has(boundaryKey(boundary)))
      .map((boundary) => (boundary.atNs <= nowNs && latest ? { ...boundary, effects: latest.effects } : boundary));
  }

  peek(count: number): readonly ScheduledBoundary[] {
    return this.#pending.slice(0, count);
  }

  /** Removes and returns the first boundary, if it is due. */
  takeDue(nowNs: number): ScheduledBoundary | undefined {
    if (this.nextNs > nowNs) return undefined;
    const boundary = this.#pending.shift();
    if (boundary !== undefined) this.#appliedKeys.add(boundaryKey(boundary));
    return boundary;
  }
}

function boundaryKey({ id, key }: ScheduledBoundary): string {
  return key ?? id;
}
