/** What a pause does to the moments of the plan: null while it lasts. */
export interface TimelinePause {
  readonly fromNs: number;
  readonly byNs: number | null;
}

/** What comes after a pause comes later by its length: steps keep their distances. */
export function shiftByPause<T extends { readonly atNs: number }>(
  item: T,
  pause: TimelinePause | null,
): readonly T[] {
  if (pause?.byNs === null && item.atNs >= pause.fromNs) return [];
  return [{ ...item, atNs: toActualNs(item.atNs, pause) }];
}

/** When a moment of the plan comes, as far as that is known. */
export function toActualNs(atNs: number, pause: TimelinePause | null): number {
  return pause === null || atNs < pause.fromNs ? atNs : atNs + (pause.byNs ?? 0);
}

/** For which moment of the plan something came. */
export function toPlannedNs(actualNs: number, pause: TimelinePause | null): number {
  if (pause === null || actualNs < pause.fromNs) return actualNs;
  return pause.byNs === null ? pause.fromNs : actualNs - pause.byNs;
}
