import type { PlannedCheck, WindowBoundary } from '../../experiment/plan/plan.ts';

/** Lists the start and the end of a check's window, or its only time. A check on measures has none of its own. */
export function listCheckTimes(check: PlannedCheck): readonly WindowBoundary[] {
  if ('during' in check) return [check.during.from, check.during.to];
  if ('at' in check) return [check.at];
  return 'of' in check ? [check.of] : [];
}
