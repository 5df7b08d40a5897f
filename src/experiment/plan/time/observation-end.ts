import { maxOf } from '../../../base/collections/lists.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import { findQuietStart } from './last-fault.ts';
import type { Plan, PlannedWindow, WindowBoundary } from '../plan.ts';

/** How long a window that lasts from the last fault to the end of the run is observed at least. */
const MIN_QUIET_NS = 10 * NS_PER_S;

/**
 * Returns the latest time that a check or measure needs to observe, in ns since the lab became ready. Times that
 * `resolveBoundaryNs` cannot resolve are ignored. A run that recovers earlier continues until this time, so that its
 * checks can be evaluated.
 */
export function getObservationEndNs(
  { measures, checks, reached = [] }: Pick<Plan, 'measures' | 'checks' | 'reached'>,
  resolveBoundaryNs: (boundary: WindowBoundary) => number | undefined,
): number {
  const resolveEndNs = (window: PlannedWindow): number | undefined => {
    const quietStart = findQuietStart(window);
    return resolveBoundaryNs(quietStart ? { ...quietStart, offsetNs: quietStart.offsetNs + MIN_QUIET_NS } : window.to);
  };
  const ends = [
    ...measures.map(({ window }) => resolveEndNs(window)),
    ...reached.map(({ during }) => resolveEndNs(during)),
    ...checks.map((check) => {
      switch (check.form) {
        case 'always':
        case 'never':
          return resolveEndNs(check.during);
        case 'back':
        case 'eventually': {
          const fromNs = resolveBoundaryNs(check.of);
          return fromNs === undefined ? undefined : fromNs + check.withinNs + check.holdNs;
        }
        case 'that':
          return 'at' in check ? resolveBoundaryNs(check.at) : undefined;
        default:
          return check satisfies never;
      }
    }),
  ];
  return Math.max(0, maxOf(ends.map((ns) => ns ?? 0)));
}
