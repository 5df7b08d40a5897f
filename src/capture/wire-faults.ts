import { firstWhere } from '../first-where.ts';
import type { RunEvent } from '../record/events.ts';
import type { Direction } from '../want/want.ts';

/** Steps that acted on one direction of one wire at a moment, by what they were seen to do there. */
export interface Acting {
  readonly dropping: readonly string[];
  readonly delaying: readonly string[];
  readonly duplicating: readonly string[];
  readonly corrupting: readonly string[];
  readonly sending: readonly string[];
}

const DROPPING: readonly string[] = ['cut', 'carrier', 'loss', 'refused', 'impair'];
const DELAYING: readonly string[] = ['delay', 'jitter', 'rate', 'impair'];
const SENDING: readonly string[] = ['sent', 'joined'];
const NOBODY: Acting = { dropping: [], delaying: [], duplicating: [], corrupting: [], sending: [] };

interface Way {
  readonly moments: readonly number[];
  /** from moments[i] on */
  readonly acting: readonly Acting[];
}

/** What the events say of faults on wires: which steps acted where and when, and by their doses how. */
export class WireFaults {
  readonly #ways = new Map<string, Way>();

  constructor(events: readonly RunEvent[]) {
    const spans = new Map<string, [fromNs: number, toNs: number][]>();
    const quantities = new Map<string, Map<string, Set<string>>>();
    for (const event of events) {
      if (event.type === 'edge' && event.edge === 'on') {
        const own = spans.get(event.step) ?? [];
        spans.set(event.step, own);
        own.push([event.from, Infinity]);
      } else if (event.type === 'edge' && event.edge === 'off') {
        const last = spans.get(event.step)?.at(-1);
        if (last !== undefined) last[1] = event.to;
      } else if (event.type === 'dose' || event.type === 'in-force') {
        const way = `${event.link} ${event.direction}`;
        const steps = quantities.get(way) ?? new Map<string, Set<string>>();
        quantities.set(way, steps);
        const own = steps.get(event.step) ?? new Set();
        steps.set(event.step, own);
        if (event.type === 'dose') own.add(event.quantity);
        // netem does not count what it corrupts, so that has no dose
        else if (/\bcorrupt \d/u.test(event.readBack)) own.add('corrupt').add('impair');
      }
    }
    for (const [way, steps] of quantities) this.#ways.set(way, wayOf(steps, spans));
  }

  at(link: string, direction: Direction, tNs: number): Acting {
    const way = this.#ways.get(`${link} ${direction}`);
    if (way === undefined) return NOBODY;
    return way.acting[firstWhere(way.moments, (moment) => moment > tNs) - 1] ?? NOBODY;
  }
}

function wayOf(
  steps: ReadonlyMap<string, ReadonlySet<string>>,
  spans: ReadonlyMap<string, readonly (readonly [number, number])[]>,
): Way {
  const edges = [...steps.keys()].flatMap((step) =>
    (spans.get(step) ?? []).flatMap(([fromNs, toNs]) => [
      { step, atNs: fromNs, by: 1 },
      { step, atNs: toNs, by: -1 },
    ]),
  );
  edges.sort((a, b) => a.atNs - b.atNs);
  // edges take time: a step may be on again before it is known to be off
  const inForce = new Map<string, number>();
  const doing = (wanted: readonly string[]): readonly string[] =>
    [...inForce.keys()].filter((step) => {
      const quantities = steps.get(step) ?? new Set();
      // a run that ended early has no doses: then each may have
      return quantities.size === 0 || wanted.some((quantity) => quantities.has(quantity));
    });
  const acting = edges.map(({ step, by }): Acting => {
    const count = (inForce.get(step) ?? 0) + by;
    if (count === 0) inForce.delete(step);
    else inForce.set(step, count);
    return {
      dropping: doing(DROPPING),
      delaying: doing(DELAYING),
      duplicating: doing(['duplicate']),
      corrupting: doing(['corrupt']),
      sending: doing(SENDING),
    };
  });
  return { moments: edges.map(({ atNs }) => atNs), acting };
}
