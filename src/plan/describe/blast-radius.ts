import type { FaultKind } from '../../fault/fault.ts';
import type { FaultTarget, PlannedFault } from '../../fault/planned-fault.ts';
import { endpointName, type Topology, type TopologyEndpoint } from '../../lab/topology.ts';
import {
  oppositeDirection,
  type Direction,
  type DesiredEffect,
} from '../../desired-state/desired-effect.ts';
import { iterateActiveSteps, findConcurrentSets } from '../steps/concurrent-steps.ts';
import type { PluginKinds } from '../kinds.ts';
import type { PlannedStep } from '../plan.ts';
import { Reachability, type BlockedDirection, type SeveredGroup } from './reachability.ts';
import { getPossibleTargets } from '../../fault/planned-fault.ts';

/** The effects that a fault can have on one direction of a link, most severe first. */
export const LINK_EFFECTS = ['cut', 'impaired', 'sent into', 'joined'] as const;
export type LinkEffect = (typeof LINK_EFFECTS)[number];

export interface AffectedDirection {
  readonly link: string;
  readonly direction: Direction;
  readonly effects: readonly LinkEffect[];
  /** The step names. Repetitions of a step appear once. */
  readonly steps: readonly string[];
}

/** The links and nodes that the faults of a plan affect. */
export interface BlastRadius {
  /** In lab order. */
  readonly directions: readonly AffectedDirection[];
  /** The targets of node faults, in lab order. */
  readonly nodes: readonly string[];
  /** The largest set of steps that may be active at the same time. */
  readonly concurrentSteps: readonly string[];
  /** The concurrent steps that disconnect the most node pairs, or null if no steps disconnect any. */
  readonly worst: {
    readonly steps: readonly string[];
    readonly severed: readonly SeveredGroup[];
  } | null;
}

/** One effect of a fault on one link direction. */
interface DirectionHit {
  readonly link: string;
  readonly direction: Direction;
  readonly effect: LinkEffect;
  /** If set, only frames from these MAC addresses are cut. */
  readonly sources?: readonly string[];
}

/** Computes where the faults act, and which nodes are disconnected in the worst combination of concurrent steps. */
export function computeBlastRadius(
  steps: readonly PlannedStep[],
  topology: Topology,
  { faults }: PluginKinds,
): BlastRadius {
  const withFaults = steps.filter((step) => step.faults.length > 0).map((step) => ({ step }));
  const concurrentSets = new Map<string, readonly PlannedStep[]>();
  for (const moment of iterateActiveSteps(withFaults)) {
    for (const together of findConcurrentSets(moment)) {
      const set = together.map(({ step }) => step);
      concurrentSets.set(getStepNames(set).join('\0'), set);
    }
  }
  const reachability = new Reachability(topology);
  const getHits = (fault: PlannedFault, target: FaultTarget): readonly DirectionHit[] =>
    findHits(fault, target, faults[fault.kind], topology);
  let worst: BlastRadius['worst'] = null;
  let pairs = 0;
  for (const set of concurrentSets.values()) {
    const found = findSevered(set, reachability, getHits);
    if (found.pairs <= pairs) continue;
    pairs = found.pairs;
    worst = { steps: getStepNames(set), severed: found.severed };
  }
  const largestSet = [...concurrentSets.values()].reduce<readonly string[]>((best, set) => {
    const names = getStepNames(set);
    return names.length > best.length ? names : best;
  }, []);
  return {
    directions: findAffectedDirections(steps, topology, getHits),
    nodes: findAffectedNodes(steps, topology),
    concurrentSteps: largestSet,
    worst,
  };
}

/** `cut[1]` and `cut[2]` are repetitions of one step in the scenario. */
function getStepNames(steps: readonly PlannedStep[]): readonly string[] {
  return [...new Set(steps.map(({ id }) => id.replace(/\[\d+\]$/u, '')))];
}

type HitFinder = (fault: PlannedFault, target: FaultTarget) => readonly DirectionHit[];

function findSevered(
  steps: readonly PlannedStep[],
  reachability: Reachability,
  getHits: HitFinder,
): ReturnType<Reachability['without']> {
  const all = steps.flatMap((step) => step.faults);
  let blocked: readonly BlockedDirection[] = all
    .filter(({ live }) => live === undefined)
    .flatMap((fault) => filterCuts(getHits(fault, fault.target)));
  let found = reachability.without(blocked);
  // A signal selects only one of the choices, so assume the worst one.
  for (const fault of all.filter(({ live }) => live !== undefined)) {
    const options = getPossibleTargets(fault).map((target) => {
      const together = [...blocked, ...filterCuts(getHits(fault, target))];
      return { together, result: reachability.without(together) };
    });
    const worst = options.reduce<(typeof options)[number] | undefined>(
      (best, option) => (option.result.pairs > (best?.result.pairs ?? found.pairs) ? option : best),
      undefined,
    );
    if (worst === undefined) continue;
    blocked = worst.together;
    found = worst.result;
  }
  return found;
}

function filterCuts(all: readonly DirectionHit[]): readonly BlockedDirection[] {
  return all.filter(({ effect }) => effect === 'cut');
}

function findHits(
  fault: PlannedFault,
  { directions, endpoints, nodes = [] }: FaultTarget,
  kind: FaultKind<unknown> | undefined,
  topology: Topology,
): readonly DirectionHit[] {
  if (kind === undefined) return [];
  const desiredStates = directions.flatMap((at) => kind.wants?.(fault.params, at, '') ?? []);
  const takes = kind.acts === 'node' ? kind.takes : undefined;
  const downNames = new Set(takes === 'node' ? nodes : takes === 'end' ? endpoints : []);
  const getName = takes === 'node' ? ({ node }: TopologyEndpoint) => node : endpointName;
  const downLinks =
    downNames.size === 0
      ? []
      : topology.links.filter(({ a, b }) => [a, b].some((end) => downNames.has(getName(end))));
  const bothDirections = downLinks.flatMap(({ id: link }): readonly DirectionHit[] => [
    { link, direction: 'a>b', effect: 'cut' },
    { link, direction: 'b>a', effect: 'cut' },
  ]);
  return [...desiredStates.flatMap(toHits), ...bothDirections];
}

function toHits(desired: DesiredEffect): readonly DirectionHit[] {
  const at = { link: desired.link, direction: desired.direction };
  switch (desired.kind) {
    case 'cut':
      return [{ ...at, effect: 'cut' }];
    case 'carrier':
      // An interface without carrier neither sends nor receives.
      return [
        { ...at, effect: 'cut' },
        { ...at, direction: oppositeDirection(desired.direction), effect: 'cut' },
      ];
    case 'drop': {
      const { sourceMacs, ...others } = desired.match;
      if (desired.ratio < 1 || Object.keys(others).length > 0)
        return [{ ...at, effect: 'impaired' }];
      return [{ ...at, effect: 'cut', ...(sourceMacs && { sources: sourceMacs }) }];
    }
    case 'impair': {
      const matchesAll = Object.keys(desired.match).length === 0;
      const isCut = matchesAll && (desired.impairment.lossRatio ?? 0) >= 1;
      return [{ ...at, effect: isCut ? 'cut' : 'impaired' }];
    }
    case 'send':
      return [{ ...at, effect: 'sent into' }];
    case 'join':
      return [{ ...at, effect: 'joined' }];
    default:
      return desired satisfies never;
  }
}

function findAffectedDirections(
  steps: readonly PlannedStep[],
  topology: Topology,
  getHits: HitFinder,
): readonly AffectedDirection[] {
  const found = new Map<string, { effects: Set<LinkEffect>; steps: PlannedStep[] }>();
  for (const step of steps) {
    for (const fault of step.faults) {
      for (const hit of getPossibleTargets(fault).flatMap((target) => getHits(fault, target))) {
        const key = `${hit.link} ${hit.direction}`;
        const entry = found.get(key) ?? { effects: new Set(), steps: [] };
        entry.effects.add(hit.effect);
        entry.steps.push(step);
        found.set(key, entry);
      }
    }
  }
  return topology.links.flatMap(({ id: link }) =>
    (['a>b', 'b>a'] as const).flatMap((direction): readonly AffectedDirection[] => {
      const entry = found.get(`${link} ${direction}`);
      if (entry === undefined) return [];
      const effects = LINK_EFFECTS.filter((effect) => entry.effects.has(effect));
      return [{ link, direction, effects, steps: getStepNames(entry.steps) }];
    }),
  );
}

function findAffectedNodes(steps: readonly PlannedStep[], topology: Topology): readonly string[] {
  const all = steps.flatMap((step) => step.faults).flatMap(getPossibleTargets);
  const names = new Set(
    all.flatMap(({ nodes = [], endpoints }) => [
      ...nodes,
      ...endpoints.map((endpoint) => endpoint.split(':')[0] ?? ''),
    ]),
  );
  return topology.nodes.map(({ name }) => name).filter((name) => names.has(name));
}
