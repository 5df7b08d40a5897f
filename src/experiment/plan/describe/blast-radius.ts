import { unique } from '../../../base/collections/lists.ts';
import type { FaultKind } from '../../../plugins/fault/fault.ts';
import { getMovePorts } from '../../../plugins/fault/move/move.ts';
import { getPossibleTargets, type PlannedFault } from '../../../plugins/fault/planned-fault.ts';
import { endpointName, type Topology, type TopologyEndpoint } from '../../../model/topology/topology.ts';
import {
  DIRECTIONS,
  oppositeDirection,
  type DesiredEffect,
  type WireDirection,
} from '../../../model/desired-state/desired-effect.ts';
import { applyMove } from '../../../model/desired-state/node-move.ts';
import { iterateActiveSteps, findConcurrentSets } from '../steps/concurrent-steps.ts';
import { getStepName } from '../steps/step-hints.ts';
import type { PluginKinds } from '../kinds.ts';
import type { Plan, PlannedStep } from '../plan.ts';
import { getTargetLab, listPossibleFaults, listWorstCases } from '../target/resolve-roles.ts';
import { Reachability, type BlockedDirection, type DisconnectedGroup } from './reachability.ts';

/** The effects that a fault can have on one direction of a link, most severe first. */
const LINK_EFFECTS = ['cut', 'impaired', 'sent into', 'joined', 'moved'] as const;
export type LinkEffect = (typeof LINK_EFFECTS)[number];

export interface AffectedDirection extends WireDirection {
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
    readonly severed: readonly DisconnectedGroup[];
  } | null;
}

/** One effect of a fault on one link direction. */
interface DirectionImpact extends WireDirection {
  readonly effect: LinkEffect;
  /** If set, only frames from these MAC addresses are cut. */
  readonly sources?: readonly string[];
}

/** Computes where the faults act, and which nodes are disconnected in the worst combination of concurrent steps. */
export function computeBlastRadius(
  steps: readonly PlannedStep[],
  topology: Topology,
  { faults }: PluginKinds,
  groups: Plan['groups'] = {},
): BlastRadius {
  const lab = getTargetLab({ topology, groups });
  const listPossible: FaultLister = (fault) => listWorstCases(fault, faults[fault.kind], lab);
  const withFaults = steps.filter((step) => step.faults.length > 0).map((step) => ({ step }));
  const concurrentSets = new Map<string, readonly PlannedStep[]>();
  for (const activeSteps of iterateActiveSteps(withFaults)) {
    for (const together of findConcurrentSets(activeSteps)) {
      const set = together.map(({ step }) => step);
      for (const each of [set, withoutEndedMoves(set)]) concurrentSets.set(getStepNames(each).join('\0'), each);
    }
  }
  const reachability = new Reachability(topology);
  const getImpacts: ImpactFinder = (fault) =>
    listPossibleFaults(fault, faults[fault.kind], lab).flatMap((possible) =>
      findImpacts(possible, faults[fault.kind], topology),
    );
  let worst: BlastRadius['worst'] = null;
  let maxDisconnectedPairs = 0;
  let largestSet: readonly string[] = [];
  for (const set of concurrentSets.values()) {
    const names = getStepNames(set);
    if (names.length > largestSet.length) largestSet = names;
    const { pairs, severed } = findSevered(set, topology, reachability, faults, listPossible);
    if (pairs <= maxDisconnectedPairs) continue;
    maxDisconnectedPairs = pairs;
    worst = { steps: names, severed };
  }
  return {
    directions: findAffectedDirections(steps, topology, getImpacts),
    nodes: findAffectedNodes(steps, topology),
    concurrentSteps: largestSet,
    worst,
  };
}

/** Leaves out the moves that may end before the other steps. A node that returns can get behind a cut link. */
function withoutEndedMoves(steps: readonly PlannedStep[]): readonly PlannedStep[] {
  const mayEndFirst = (step: PlannedStep): boolean =>
    step.keep !== true &&
    steps.some(
      (other) => other.keep === true || (other.latest ?? step.latest) !== undefined || other.endNs > step.endNs,
    );
  return steps.filter((step) => !step.faults.some((fault) => getMovePorts(fault) !== undefined) || !mayEndFirst(step));
}

/** `cut[1]` and `cut[2]` are repetitions of one step in the scenario. */
function getStepNames(steps: readonly PlannedStep[]): readonly string[] {
  return unique(steps.map(({ id }) => getStepName(id)));
}

type ImpactFinder = (fault: PlannedFault) => readonly DirectionImpact[];
type FaultLister = (fault: PlannedFault) => readonly (readonly PlannedFault[])[];

function findSevered(
  steps: readonly PlannedStep[],
  labTopology: Topology,
  labReachability: Reachability,
  kinds: PluginKinds['faults'],
  listPossible: FaultLister,
): ReturnType<Reachability['without']> {
  const allFaults = steps.flatMap((step) => step.faults);
  // A move disconnects nothing, but the other faults act on the changed links.
  const moves = allFaults.flatMap((fault) => getMovePorts(fault) ?? []);
  const faults = allFaults.filter(({ kind }) => kind !== 'move');
  const topology = { ...labTopology, links: moves.reduce(applyMove, labTopology.links) };
  const reachability = moves.length === 0 ? labReachability : new Reachability(topology);
  const getImpacts: ImpactFinder = (fault) => findImpacts(fault, kinds[fault.kind], topology);
  const fixedFaults = faults.filter(({ roles }) => roles === undefined);
  const blocked = fixedFaults.flatMap((fault) => filterCuts(getImpacts(fault)));
  let worst = { blocked, result: reachability.without(blocked) };
  // These faults get their target from a signal at run time. Only one of the possible targets is chosen, so assume the
  // worst one.
  for (const fault of faults.filter((each) => !fixedFaults.includes(each))) {
    const alreadyBlocked = worst.blocked;
    for (const possible of listPossible(fault)) {
      const combined = [...alreadyBlocked, ...filterCuts(possible.flatMap(getImpacts))];
      const result = reachability.without(combined);
      if (result.pairs > worst.result.pairs) worst = { blocked: combined, result };
    }
  }
  return worst.result;
}

function filterCuts(all: readonly DirectionImpact[]): readonly BlockedDirection[] {
  return all.filter(({ effect }) => effect === 'cut');
}

function findImpacts(
  { params, target: { directions, endpoints, nodes = [] } }: PlannedFault,
  kind: FaultKind<unknown> | undefined,
  topology: Topology,
): readonly DirectionImpact[] {
  if (kind === undefined) return [];
  const desiredEffects = directions.flatMap(
    (wireDirection) => kind.getDesiredEffects?.(params, wireDirection, '') ?? [],
  );
  const disabledPart = kind.scope === 'node' ? kind.disconnects : undefined;
  const downNames = new Set(disabledPart === 'node' ? nodes : disabledPart === 'end' ? endpoints : []);
  const getName = disabledPart === 'node' ? ({ node }: TopologyEndpoint) => node : endpointName;
  const downLinks =
    downNames.size === 0 ? [] : topology.links.filter(({ a, b }) => [a, b].some((end) => downNames.has(getName(end))));
  const bothDirections = downLinks.flatMap(({ id: link }) =>
    DIRECTIONS.map((direction): DirectionImpact => ({ link, direction, effect: 'cut' })),
  );
  return [...desiredEffects.flatMap(toImpacts), ...bothDirections];
}

function toImpacts(desired: DesiredEffect): readonly DirectionImpact[] {
  const wireDirection = { link: desired.link, direction: desired.direction };
  switch (desired.kind) {
    case 'cut':
      return [{ ...wireDirection, effect: 'cut' }];
    case 'carrier':
      // An interface without carrier neither sends nor receives.
      return [
        { ...wireDirection, effect: 'cut' },
        { ...wireDirection, direction: oppositeDirection(desired.direction), effect: 'cut' },
      ];
    case 'drop': {
      const { sourceMacs, senders: _, expectedMacs, competitors, ...others } = desired.match;
      if (expectedMacs !== undefined || competitors !== undefined) return [];
      if (desired.ratio < 1 || Object.keys(others).length > 0) return [{ ...wireDirection, effect: 'impaired' }];
      return [{ ...wireDirection, effect: 'cut', ...(sourceMacs && { sources: sourceMacs }) }];
    }
    case 'impair': {
      const matchesAll = Object.keys(desired.match).length === 0;
      const isCut = matchesAll && (desired.impairment.lossRatio ?? 0) >= 1;
      return [{ ...wireDirection, effect: isCut ? 'cut' : 'impaired' }];
    }
    case 'send':
      return [{ ...wireDirection, effect: 'sent into' }];
    case 'join':
      return [{ ...wireDirection, effect: 'joined' }];
    case 'redirect':
      return [{ ...wireDirection, effect: 'moved' }];
    default:
      return desired satisfies never;
  }
}

function findAffectedDirections(
  steps: readonly PlannedStep[],
  topology: Topology,
  getImpacts: ImpactFinder,
): readonly AffectedDirection[] {
  const found = new Map<string, { effects: Set<LinkEffect>; steps: PlannedStep[] }>();
  for (const step of steps) {
    for (const fault of step.faults) {
      for (const impact of getImpacts(fault)) {
        const key = `${impact.link} ${impact.direction}`;
        const entry = found.getOrInsertComputed(key, () => ({ effects: new Set<LinkEffect>(), steps: [] }));
        entry.effects.add(impact.effect);
        entry.steps.push(step);
      }
    }
  }
  return topology.links.flatMap(({ id: link }) =>
    DIRECTIONS.flatMap((direction): readonly AffectedDirection[] => {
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
