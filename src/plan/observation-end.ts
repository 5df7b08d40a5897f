import { maxOf } from '../collections/lists.ts';
import type { Plan, WindowBoundary } from './plan.ts';

/**
 * Returns the latest time that a check or measure needs to observe, in ns since the lab became ready. Times that
 * `resolveBoundaryNs` cannot resolve are ignored. A run that recovers earlier continues until this time, so that its
 * checks can be evaluated.
 */
export function getObservationEndNs(
  { measures, checks, reached = [] }: Pick<Plan, 'measures' | 'checks' | 'reached'>,
  resolveBoundaryNs: (boundary: WindowBoundary) => number | undefined,
): number {
  const ends = [
    ...measures.map(({ window }) => resolveBoundaryNs(window.to)),
    ...reached.map(({ during }) => resolveBoundaryNs(during.to)),
    ...checks.map((check) => {
      switch (check.form) {
        case 'always':
        case 'never':
          return resolveBoundaryNs(check.during.to);
        case 'back':
        case 'eventually': {
          const fromNs = resolveBoundaryNs(check.of);
          return fromNs === undefined ? undefined : fromNs + check.withinNs + check.holdNs;
        }
        case 'that':
          return resolveBoundaryNs(check.at);
        default:
          return check satisfies never;
      }
    }),
  ];
  return Math.max(0, maxOf(ends.map((ns) => ns ?? 0)));
}
