import { groupBy } from '../../collections/group-by.ts';
import type { RunEvent } from '../../events/events.ts';
import type { Span } from '../value-intervals.ts';

/** RFC 6413: what has converged stays so for at least this long (the sustained convergence validation time). */
export const SUSTAINED_NS = 5e9;

export interface ConvergenceCause {
  readonly step: string;
  /** a fault came into force, or went; an operator did something */
  readonly kind: 'failing' | 'healing' | 'action';
}

/** A convergence event of RFC 6412, and the time until the next: what happens then is its doing alone. */
export interface ConvergenceEvent extends Span {
  /** several where they were due at one moment */
  readonly causes: readonly ConvergenceCause[];
}

export function findConvergenceEvents(
  events: readonly RunEvent[],
  actions: ReadonlySet<string>,
  endNs: number,
): readonly ConvergenceEvent[] {
  const boundaries = events
    .filter((event) => event.type === 'edge')
    .filter(({ step, edge }) =>
      actions.has(step) ? edge === 'start' : edge === 'on' || edge === 'off',
    )
    .filter(({ from }) => from < endNs);
  const moments = [...groupBy(boundaries, ({ scheduled }) => scheduled).values()]
    .map((simultaneous) => ({
      fromNs: Math.min(...simultaneous.map(({ from }) => from)),
      causes: simultaneous.map(({ step, edge }): ConvergenceCause => {
        return { step, kind: edge === 'start' ? 'action' : edge === 'on' ? 'failing' : 'healing' };
      }),
    }))
    .sort((a, b) => a.fromNs - b.fromNs);
  return moments.map((moment, i) => ({ ...moment, toNs: moments[i + 1]?.fromNs ?? endNs }));
}
