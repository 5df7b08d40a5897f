import type { ScheduledBoundary } from '../link-namespace.ts';

/** Edges that are not yet due, in order of time; equal times in the order in which they were given. */
export class BoundaryQueue {
  #pending: ScheduledBoundary[] = [];
  /** keys of edges that were taken */
  readonly #appliedKeys = new Set<string>();

  /** Infinity without any. */
  get nextNs(): number {
    return this.#pending[0]?.atNs ?? Infinity;
  }

  add(boundary: ScheduledBoundary): void {
    const at = this.#pending.findLastIndex((other) => other.atNs <= boundary.atNs);
    this.#pending.splice(at + 1, 0, boundary);
  }

  /**
   * These instead of those that wait. One that should have been before now and was not, because nobody knew of it, is
   * to do what is wanted now: what was wanted then may be over.
   */
  replace(boundaries: readonly ScheduledBoundary[], nowNs: number): void {
    const latest = boundaries.findLast(({ atNs }) => atNs <= nowNs);
    this.#pending = boundaries
      .filter((boundary) => !this.#appliedKeys.has(boundaryKey(boundary)))
      .map((boundary) =>
        boundary.atNs <= nowNs && latest ? { ...boundary, wants: latest.wants } : boundary,
      );
  }

  /** The next ones. */
  peek(count: number): readonly ScheduledBoundary[] {
    return this.#pending.slice(0, count);
  }

  /** The first one that is due, if one is. */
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
