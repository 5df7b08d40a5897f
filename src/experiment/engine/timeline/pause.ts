/**
 * A pause of the timeline (`--pause-at`), which delays all planned times from `fromNs` on. Its duration is null until
 * the run resumes.
 */
export interface TimelinePause {
  readonly fromNs: number;
  readonly durationNs: number | null;
}

/**
 * Delays an item by the length of the pause, so that steps keep their spacing. While the run is still paused, returns
 * an empty list for an item at or after the start of the pause.
 */
export function shiftByPause<T extends { readonly atNs: number }>(item: T, pause: TimelinePause | null): readonly T[] {
  if (pause?.durationNs === null && item.atNs >= pause.fromNs) return [];
  return [{ ...item, atNs: toActualNs(item.atNs, pause) }];
}

/** Converts a planned time to the actual time. A pause that has not ended yet counts as zero length. */
export function toActualNs(atNs: number, pause: TimelinePause | null): number {
  return pause === null || atNs < pause.fromNs ? atNs : atNs + (pause.durationNs ?? 0);
}

/** Converts an actual time to the planned time. */
export function toPlannedNs(actualNs: number, pause: TimelinePause | null): number {
  if (pause === null || actualNs < pause.fromNs) return actualNs;
  return pause.durationNs === null ? pause.fromNs : actualNs - pause.durationNs;
}
