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

/** What a fault does to one direction of a wire, the worst first. */
export const LINK_EFFECTS = ['cut', 'impaired', 'sent into', 'joined'] as const;
export type LinkEffect = (typeof LINK_EFFECTS)[number];

export interface AffectedDirection {
  readonly link: string;
  readonly direction: Direction;
  readonly effects: readonly LinkEffect[];
  /** names of steps, repetitions as one */
  readonly steps: readonly string[];
}

/** How far the faults of a plan reach. */
export interface BlastRadius {
  /** in the lab's order */
  readonly directions: readonly AffectedDirection[];
  /** nodes that faults act in, in the lab's order */
  readonly nodes: readonly string[];
  /** the most steps that may be in force together */
  readonly atOnce: readonly string[];
  /** steps in force together that cut the most nodes from each other; null: none cuts anybody off */
  readonly worst: {
    readonly steps: readonly string[];
    readonly severed: readonly SeveredGroup[];
  } | null;
}

/** Something that a fault does to a direction. */
interface DirectionHit {
  readonly link: string;
  readonly direction: Direction;
  readonly effect: LinkEffect;
  /** Ethernet sources, if only theirs are cut */
  readonly sources?: readonly string[];
}

/** Where the faults of the steps act, who is cut from whom while as many of them as possible are in force. Pure. */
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
    atOnce: largestSet,
    worst,
  };
}

/** `cut[1]` and `cut[2]` are one step of the file. */
function getStepNames(steps: readonly PlannedStep[]): readonly string[] {
  return [...new Set(steps.map(({ id }) => id.replace(/\[\d+\]$/u, '')))];
}

type HitFinder = (fault: PlannedFault, target: FaultTarget) => readonly DirectionHit[];

/** Where a fault may act: what a signal will name may be any of its choices. */
function getPossibleTargets({ live, target }: PlannedFault): readonly FaultTarget[] {
  return live === undefined ? [target] : Object.values(live.choices);
}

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
  // of what signals name only one is hit: the worst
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
      // without carrier nothing enters at that end, and nothing leaves there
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
