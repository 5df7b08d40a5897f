import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';
import { unique } from '../../../base/collections/lists.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { blackHole } from '../../../plugins/fault/black-hole/black-hole.ts';
import type { FaultKind, FaultResolveContext, ResolvedFaultParams } from '../../../plugins/fault/fault.ts';
import {
  getPossibleTargets,
  type FaultTarget,
  type PlannedFault,
  type RoleTarget,
} from '../../../plugins/fault/planned-fault.ts';
import { createRandomStream } from '../../../plugins/fault/random.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { ProblemCollector } from '../../../input/scenario/problem-collector.ts';
import { readYaml, type YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import { NodeGroups } from '../node-groups.ts';
import type { Plan } from '../plan.ts';
import { resolveTarget, type TargetContext } from './resolve-target.ts';
import { listExampleInputs, selectNames, type TargetSelection } from './select-names.ts';

/** The lab in which names are resolved. The planner and the engine use the same code for this. */
export interface TargetLab {
  readonly topology: Topology;
  readonly groups: NodeGroups;
}

export function getTargetLab({ topology, groups }: Pick<Plan, 'topology' | 'groups'>): TargetLab {
  return { topology, groups: new NodeGroups(topology, groups, createDetachedProblems()) };
}

/** Returns a collector for problems that have no position, because the caller does not have the scenario file. */
function createDetachedProblems(): ProblemCollector {
  return new ProblemCollector(readYaml('{}', ''));
}

/** Resolves the target keys of a fault without its parameters. Returns undefined if they do not name a fixed target. */
export function findWrittenTarget(
  lab: TargetLab,
  kind: FaultKind<unknown>,
  written: Readonly<Record<string, unknown>>,
): FaultTarget | undefined {
  // The link faults that keep carrier have the same targets, but most of them need parameters.
  const targetKind = kind.scope === 'wire' && kind.dropsCarrier !== true ? blackHole : kind;
  return resolveTarget({ ...lab, problems: createDetachedProblems() }, [], targetKind, {}, written);
}

/** Resolves the parameters that refer to parts of the lab. Returns undefined after reporting a problem. */
export function resolveLabReferences(
  { problems, groups, topology }: TargetContext,
  path: YamlPath,
  kind: FaultKind<unknown>,
  params: unknown,
  lookups: Pick<FaultResolveContext, 'random' | 'read' | 'addresses' | 'findGroupDirections'>,
): ResolvedFaultParams<unknown> | undefined {
  if (kind.resolve === undefined) return { params };
  const nodes: FaultResolveContext['nodes'] = (name, subPath) => groups.find(name, problems, [...path, ...subPath]);
  const resolved = kind.resolve(params, { topology, nodes, ...lookups });
  if (resolved === undefined || 'params' in resolved) return resolved;
  problems.addRejection(path, resolved);
  return undefined;
}

/** A fault whose selectors have been evaluated. */
export interface SelectedFault {
  readonly kind: FaultKind<unknown>;
  readonly params: unknown;
  readonly roles: Pick<RoleTarget, 'written' | 'targetsByName'>;
  readonly selection: TargetSelection;
  readonly random: RandomGenerator;
}

type ResolvedFault = Pick<PlannedFault, 'params' | 'target'>;

/** Resolves a fault as if the scenario named the selected targets. Returns undefined after reporting a problem. */
export function resolveSelectedFault(
  context: TargetContext,
  path: YamlPath,
  { kind, params, roles, selection: { values }, random }: SelectedFault,
): ResolvedFault | undefined {
  const stored = roles.targetsByName?.[Object.values(values).join()];
  if (stored !== undefined) return { params, target: stored };
  const isParam = ([key]: readonly [string, unknown]): boolean => key in (kind.targetParams ?? {});
  const selectedParams = Object.entries(values).filter(isParam);
  const filled = { ...(params as object), ...Object.fromEntries(selectedParams) };
  const resolved =
    selectedParams.length === 0
      ? { params }
      : resolveLabReferences(context, path, kind, filled, {
          random,
          read: () => undefined,
          addresses: () => undefined,
        });
  if (resolved === undefined) return undefined;
  const { directions } = resolved;
  const written = Object.fromEntries(Object.entries({ ...roles.written, ...values }).filter((each) => !isParam(each)));
  const target = directions
    ? { directions, endpoints: [] }
    : resolveTarget(context, path, kind, resolved.params, written);
  return target && { params: resolved.params, target };
}

/** Like `resolveSelectedFault`, but returns the problem as a text. */
export function tryResolveSelectedFault(lab: TargetLab, fault: SelectedFault): ResolvedFault | string {
  const problems = createDetachedProblems();
  const resolved = resolveSelectedFault({ ...lab, problems }, [], fault);
  try {
    problems.throwIfAny();
  } catch (error) {
    if (!(error instanceof ChaosError)) throw error;
    return error.problems.map(({ message }) => message).join('; ');
  }
  return resolved!;
}

/** Returns the distinct results of `listExampleInputs`. */
export function listExampleSelections(
  { groups }: TargetLab,
  keys: RoleTarget['keys'],
  widths: readonly boolean[] = [false, true],
): readonly (TargetSelection | string)[] {
  const all = widths
    .flatMap((isWide) => listExampleInputs(keys, isWide))
    .map((each) => selectNames(keys, groups, each));
  return [...new Map(all.map((each) => [JSON.stringify(each), each])).values()];
}

/**
 * Returns groups of possible faults, one of which affects at least as much as the real fault. If the selectors choose
 * several names, the examples do not have every combination, so they form a single group.
 */
export function listWorstCases(
  fault: PlannedFault,
  kind: FaultKind<unknown> | undefined,
  lab: TargetLab,
): readonly (readonly PlannedFault[])[] {
  const possible = listPossibleFaults(fault, kind, lab);
  const choosesSeveral = (fault.roles ? listExampleSelections(lab, fault.roles.keys) : []).some(
    (each) => typeof each !== 'string' && Object.values(each.chosen).flat().length > 1,
  );
  return choosesSeveral ? [possible] : possible.map((each) => [each]);
}

/** Returns whether one signal names the target and no parameter is selected, so that the examples are all cases. */
export function isNamedBySignal({ roles }: PlannedFault, kind: FaultKind<unknown> | undefined): boolean {
  const keys = roles?.keys ?? [];
  const [selector, other] = keys.flatMap(({ lists }) => lists.flat());
  return selector?.type === 'signal' && other === undefined && keys.every(({ key }) => !kind?.targetParams?.[key]);
}

/** Repetitions of a step share their examples. */
const examplesByKeys = new WeakMap<RoleTarget['keys'], readonly PlannedFault[]>();

/** Returns the fault with each target that it may get. For a target by role, these are examples that cover all candidates. */
export function listPossibleFaults(
  fault: PlannedFault,
  kind: FaultKind<unknown> | undefined,
  lab: TargetLab,
): readonly PlannedFault[] {
  const { roles, params } = fault;
  if (roles === undefined || kind === undefined) {
    return getPossibleTargets(fault).map((target) => ({ kind: fault.kind, params, target }));
  }
  const examples =
    examplesByKeys.get(roles.keys) ??
    listExampleSelections(lab, roles.keys).flatMap((selection) => {
      if (typeof selection === 'string') return [];
      const resolved = tryResolveSelectedFault(lab, { kind, params, roles, selection, random: createRandomStream(0) });
      return typeof resolved === 'string' ? [] : [{ kind: fault.kind, ...resolved }];
    });
  examplesByKeys.set(roles.keys, examples);
  return examples;
}

/**
 * Returns the nodes that `hit-by` selects for a fault. These are the nodes that its target names. A kind without
 * such a key, like `partition`, hits the nodes that its selectors chose.
 */
export function getHitNodes(
  { groups }: TargetLab,
  { selectsOwnTarget, targetParams = {} }: FaultKind<unknown>,
  written: Readonly<Record<string, unknown>>,
  chosen: TargetSelection['chosen'],
): readonly string[] {
  const { node, end, toward } = written;
  const firstChosen = Object.keys(targetParams)
    .map((key) => chosen[key])
    .find((names) => names !== undefined);
  const names = node ?? (selectsOwnTarget ? firstChosen : (end ?? toward)) ?? [];
  return unique(([names].flat() as string[]).flatMap((name) => groups.expand(name)).map(getNodeOfPort));
}

function getNodeOfPort(name: string): string {
  return name.split(':', 1)[0] ?? name;
}
