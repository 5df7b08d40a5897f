import { maxOf, unique } from '../../base/collections/lists.ts';
import { appendTo } from '../../base/collections/maps.ts';
import { partitionPoint } from '../../base/collections/partition-point.ts';
import type { RunEvent } from '../../model/events/events.ts';
import type { Direction } from '../../model/desired-state/desired-effect.ts';
import { ANNOUNCEMENT_TIMES_NS } from '../../model/desired-state/frames/announcements.ts';

/** The IDs of the steps that were active in one direction of a link at one time, grouped by their effect on frames. */
export interface ActiveWireFaults {
  readonly dropping: readonly string[];
  readonly delaying: readonly string[];
  readonly duplicating: readonly string[];
  readonly corrupting: readonly string[];
  readonly sending: readonly string[];
}

const DROP_QUANTITIES: readonly string[] = ['cut', 'carrier', 'refused', 'downtime', 'dropped'];
/** A step with one of these has the quantity 'dropped', unless its counter shows that it dropped no frame. */
const COUNTED_DROP_QUANTITIES: readonly string[] = ['loss', 'impair'];
const DELAY_QUANTITIES: readonly string[] = ['delay', 'jitter', 'rate', 'impair'];
const INJECTION_QUANTITIES: readonly string[] = ['sent', 'joined', 'announced'];
/** The time in which all rounds of announcements are sent, with a margin for a late timer. */
const ANNOUNCEMENT_PERIOD_NS = maxOf(ANNOUNCEMENT_TIMES_NS) + 0.2e9;
const NO_FAULTS: ActiveWireFaults = { dropping: [], delaying: [], duplicating: [], corrupting: [], sending: [] };

interface ActiveSpan {
  readonly fromNs: number;
  toNs: number;
}

/** What a step does to one direction of a link, and when. */
interface StepEffect {
  readonly step: string;
  readonly quantities: ReadonlySet<string>;
  readonly spans: readonly ActiveSpan[];
}

interface DirectionTimeline {
  readonly timesNs: readonly number[];
  /** Entry i applies from time i until the next time. */
  readonly faults: readonly ActiveWireFaults[];
}

/**
 * Reconstructs from a run's events which steps affected each direction of a link, when, and how. The effects come from
 * `dose` events, which record the measured effect of each fault.
 */
export class WireFaultTimeline {
  readonly #timelines = new Map<string, DirectionTimeline>();

  /** @param corruptingSteps the IDs of the steps that corrupt frames. No event counts such frames. */
  constructor(events: readonly RunEvent[], corruptingSteps: readonly string[] = []) {
    const spansByStep = new Map<string, ActiveSpan[]>();
    // For each link direction, the quantities (such as 'loss') that each step affected.
    const stepsByDirection = new Map<string, Map<string, Set<string>>>();
    for (const event of events) {
      if (event.type === 'edge' && event.edge === 'on') {
        appendTo(spansByStep, event.step, { fromNs: event.from, toNs: Infinity });
      } else if (event.type === 'edge' && event.edge === 'off') {
        const last = spansByStep.get(event.step)?.at(-1);
        // A kernel timer that is due in the same nanosecond sends its frame before the fault ends.
        if (last !== undefined) last.toNs = event.to + 1;
      } else if (event.type === 'dose' || event.type === 'in-force') {
        const steps = stepsByDirection.getOrInsertComputed(`${event.link} ${event.direction}`, () => new Map());
        const quantities = steps.getOrInsertComputed(event.step, () => new Set());
        if (event.type !== 'dose') continue;
        quantities.add(event.quantity);
        if (COUNTED_DROP_QUANTITIES.includes(event.quantity) && event.hit !== 0) quantities.add('dropped');
        if (event.quantity === 'impair' && corruptingSteps.includes(event.step)) quantities.add('corrupt');
      }
    }
    const isUnfinished = (step: string): boolean => spansByStep.get(step)?.at(-1)?.toNs === Infinity;
    for (const [key, steps] of stepsByDirection) {
      // One `in-force` event names all steps that changed at its time. An unfinished step has no other record.
      const unfinished = [...steps.keys()].flatMap((names) => names.split(' ')).filter(isUnfinished);
      for (const step of unfinished) steps.getOrInsertComputed(step, () => new Set());
      const effects = [...steps].map(([step, quantities]) => ({
        step,
        quantities,
        spans: spansByStep.get(step) ?? [],
      }));
      this.#timelines.set(key, buildTimeline([...effects, ...effects.flatMap(getReturnAnnouncements)]));
    }
  }

  getActiveFaults(link: string, direction: Direction, tNs: number): ActiveWireFaults {
    const timeline = this.#timelines.get(`${link} ${direction}`);
    if (timeline === undefined) return NO_FAULTS;
    return timeline.faults[partitionPoint(timeline.timesNs, (timeNs) => timeNs > tNs) - 1] ?? NO_FAULTS;
  }
}

/** When a move ends, chaos announces the node on its old port. */
function getReturnAnnouncements({ step, quantities, spans }: StepEffect): readonly StepEffect[] {
  if (!quantities.has('moved')) return [];
  const returns = spans.filter(({ toNs }) => toNs < Infinity);
  return [
    {
      step,
      quantities: new Set(['announced']),
      spans: returns.map(({ toNs }) => ({ fromNs: toNs, toNs: toNs + ANNOUNCEMENT_PERIOD_NS })),
    },
  ];
}

function buildTimeline(effects: readonly StepEffect[]): DirectionTimeline {
  const boundaries = effects.flatMap((effect) =>
    effect.spans.flatMap(({ fromNs, toNs }) => [
      { effect, atNs: fromNs, countChange: 1 },
      { effect, atNs: toNs, countChange: -1 },
    ]),
  );
  boundaries.sort((a, b) => a.atNs - b.atNs);
  // Count the activations of each step. Turning a fault off takes time, so a step's next active period can begin before
  // the recorded end of the previous one.
  const activeCounts = new Map<StepEffect, number>();
  const stepsWith = (selected: readonly string[]): readonly string[] =>
    unique(
      [...activeCounts.keys()]
        // A run that ended early has no `dose` events. Any effect is then possible.
        .filter(({ quantities }) => quantities.size === 0 || selected.some((quantity) => quantities.has(quantity)))
        .map(({ step }) => step),
    ).toSorted();
  const faults = boundaries.map(({ effect, countChange }): ActiveWireFaults => {
    const count = (activeCounts.get(effect) ?? 0) + countChange;
    if (count === 0) activeCounts.delete(effect);
    else activeCounts.set(effect, count);
    return {
      dropping: stepsWith(DROP_QUANTITIES),
      delaying: stepsWith(DELAY_QUANTITIES),
      duplicating: stepsWith(['duplicate']),
      corrupting: stepsWith(['corrupt']),
      sending: stepsWith(INJECTION_QUANTITIES),
    };
  });
  return { timesNs: boundaries.map(({ atNs }) => atNs), faults };
}
