import { joinFirst } from '../../../base/collections/lists.ts';
import { partitionPoint } from '../../../base/collections/partition-point.ts';
import { hasRouters } from '../../../experiment/plan/has-routers.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import type { RoutingStage, RoutingTimers } from '../../../model/events/routing-events.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import type { RunTimes } from '../log/run-times.ts';
import { findConvergenceEvents, type ConvergenceEvent } from './convergence-events.ts';

type RoutingLogEvent<T extends RunEvent['type']> = Extract<RunEvent, { readonly type: T }>;
export type RoutesChangedEvent = RoutingLogEvent<'routes-changed'>;

/** The end of one stage of routing convergence, such as failure detection, route computation or the FIB update. */
export interface ConvergenceMilestone {
  readonly stage: RoutingStage | 'in-fib';
  readonly node: string;
  /** A description of the routing step or the route change. */
  readonly what: string;
  /** The time since the event. */
  readonly afterNs: number;
}

const STAGES_IN_REVERSE: readonly RoutingStage[] = ['in-zebra', 'computed', 'flooded', 'detected'];

/**
 * How long after a route change a routing message may arrive and still count as its cause. BIRD's messages have no
 * timestamp and are dated on arrival. The value is the resolution of the routing observers.
 */
const ARRIVAL_DELAY_NS = 10e6;

/** Returns the IDs of the observers that follow forwarding tables. */
export function listRouteObservers(observers: Plan['observers']): readonly string[] {
  return observers.filter(({ kind }) => kind === 'routes').map(({ id }) => id);
}

/** The routing events of a run, indexed for queries by time span. */
export class RoutingLog {
  readonly events: readonly ConvergenceEvent[];
  /** The destination address of each probe. */
  readonly addresses: ReadonlyMap<string, string>;
  /** For each probe, the periods in which its packets were reordered or duplicated. */
  readonly disorders: ReadonlyMap<string, readonly RoutingLogEvent<'flow-disordered'>[]>;
  readonly routeObservers: readonly string[];
  /** Whether any node runs FRR or BIRD. */
  readonly hasRouters: boolean;
  /** Every value that a protocol timer had in the run. */
  readonly timers: RoutingTimers['timers'];
  readonly #changes: readonly RoutesChangedEvent[];
  readonly #steps: ReadonlyMap<string, readonly RoutingLogEvent<'routing-step'>[]>;
  readonly #nodesByLink: ReadonlyMap<string, readonly string[]>;

  constructor({ observers, steps, topology }: Plan, events: readonly RunEvent[], times: RunTimes) {
    const eventsOfType = <T extends RunEvent['type']>(type: T): RoutingLogEvent<T>[] =>
      events.filter((event): event is RoutingLogEvent<T> => event.type === type);
    const actions = new Set(steps.filter(({ act }) => act !== undefined).map(({ id }) => id));
    this.events = findConvergenceEvents(events, actions, times);
    this.addresses = new Map(eventsOfType('flow-started').map(({ probe, address }) => [probe, address]));
    this.disorders = Map.groupBy(eventsOfType('flow-disordered'), ({ probe }) => probe);
    this.routeObservers = listRouteObservers(observers);
    this.hasRouters = hasRouters({ topology });
    this.timers = eventsOfType('routing-timers').flatMap(({ timers }) => timers);
    this.#changes = eventsOfType('routes-changed');
    this.#steps = Map.groupBy(
      eventsOfType('routing-step').sort((a, b) => a.since - b.since),
      ({ stage, node }) => toStepKey(stage, node),
    );
    this.#nodesByLink = new Map(topology.links.map(({ id, a, b }) => [id, [a.node, b.node]]));
  }

  changesIn({ fromNs, toNs }: TimeSpan): readonly RoutesChangedEvent[] {
    const indexAt = (ns: number): number => partitionPoint(this.#changes, ({ t }) => t >= ns);
    return this.#changes.slice(indexAt(fromNs), indexAt(toNs));
  }

  /** Returns the nodes on a path, given as a value of a probe's `way` signal. */
  nodesOn(path: string): ReadonlySet<string> {
    return new Set(path.split(' > ').flatMap((link) => this.#nodesByLink.get(link) ?? []));
  }

  /**
   * Walks backward from a route change, and returns for each stage the last step before the next stage. Stages without
   * a step are left out.
   */
  milestones({ node, t }: RoutesChangedEvent, description: string, eventNs: number): readonly ConvergenceMilestone[] {
    const found: ConvergenceMilestone[] = [{ stage: 'in-fib', node, what: description, afterNs: t - eventNs }];
    let beforeNs: number | undefined;
    for (const stage of STAGES_IN_REVERSE) {
      const steps = this.#steps.get(toStepKey(stage, node)) ?? [];
      const countUntil = (ns: number): number => partitionPoint(steps, ({ since }) => since > ns);
      // Zebra's messages have their own timestamps, so they are never late. A late arrival is allowed only until the
      // first step is found. Earlier stages are then compared with that step.
      const mayBeLate = beforeNs === undefined && stage !== 'in-zebra';
      const countBefore = countUntil(beforeNs ?? t);
      const lateSteps = mayBeLate ? steps.slice(countBefore, countUntil(t + ARRIVAL_DELAY_NS)) : [];
      const step = lateSteps.find((candidate) => candidate.node === node) ?? steps[countBefore - 1];
      if (step === undefined || step.since < eventNs) continue;
      const afterNs = Math.min(step.since, t) - eventNs;
      found.unshift({ stage, node: step.node, what: step.what, afterNs });
      beforeNs = step.since;
    }
    return found;
  }
}

/** Any router may detect the failure. The other stages belong to the router whose table changes. */
function toStepKey(stage: RoutingStage, node: string): string {
  return stage === 'detected' ? stage : `${stage} ${node}`;
}

/** Formats the last of the routes, for example '10.0.2.0/24 and 3 more via 10.0.12.2 eth1'. */
export function formatRoutes(routes: RoutesChangedEvent['routes']): string {
  const { via = null, prefixes = [] } = routes.at(-1) ?? {};
  return `${joinFirst(prefixes, 1)} ${via === null ? 'removed' : `via ${via}`}`;
}
