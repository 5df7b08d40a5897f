import type { Plan, WindowBoundary } from './plan.ts';

/**
 * Since ready: when the last window and the last deadline of a check or a measure is over, as far as `edgeNs` knows
 * where the edges are. A run that has recovered earlier is watched until then, so that its checks can be judged.
 */
export function getObservationEndNs(
  { measures, checks }: Pick<Plan, 'measures' | 'checks'>,
  resolveBoundaryNs: (boundary: WindowBoundary) => number | undefined,
): number {
  const ends = [
    ...measures.map(({ window }) => resolveBoundaryNs(window.to)),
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
  return Math.max(0, ...ends.map((ns) => ns ?? 0));
}
