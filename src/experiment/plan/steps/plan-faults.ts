import { unique } from '../../../base/collections/lists.ts';
import { getOwn } from '../../../base/collections/maps.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { WireDirection } from '../../../model/desired-state/desired-effect.ts';
import type { FaultKind, ResolvedFaultParams, ReferencedFile } from '../../../plugins/fault/fault.ts';
import type { PlannedFault } from '../../../plugins/fault/planned-fault.ts';
import { createRandomStream } from '../../../plugins/fault/random.ts';
import { substituteParams } from '../../../input/scenario/params.ts';
import { formatChoices } from '../../../input/scenario/rejection.ts';
import { flow } from '../../../input/scenario/write-scenario.ts';
import { getFaultKeys, rejectMultipleFaults } from '../../../input/scenario/rules.ts';
import { addUnknownKey, parseWithSchema } from '../../../input/scenario/schema/schema-problems.ts';
import { stepKeys, type StepData } from '../../../input/scenario/schema/schema-step.ts';
import type { YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import { listExampleHits, planLiveFault, planSelection, type PlannedSelection } from '../target/dynamic-target.ts';
import type { PlanContext } from '../plan-context.ts';
import { findGroupDirections, findNodeAddresses } from '../target/node-addresses.ts';
import { escapeConditions, type SelectorContext } from '../target/parse-selectors.ts';
import { resolveLabReferences } from '../target/resolve-roles.ts';
import { resolveTarget, targetKeys, targetShapes } from '../target/resolve-target.ts';
import { suggestFilter } from './suggest-filter.ts';
import type { ExampleHits } from './step-hits.ts';
import { isMap } from '../../../base/collections/is-map.ts';

/** The faults of one repetition of a step, with the nodes that each one hits. */
type FaultsWithHits = readonly { readonly fault: PlannedFault; readonly hits: ExampleHits }[];

/**
 * Returns a function that plans a step's faults for one repetition (window) of the step. Random targets are picked
 * again for each repetition. Otherwise the first result is reused.
 */
export function createFaultPlanner(path: YamlPath, step: StepData): (scope: FaultPlanScope) => FaultsWithHits {
  let faults: FaultsWithHits | undefined;
  return (scope) => {
    if (faults === undefined || faults.some(({ fault }) => fault.picked !== undefined)) {
      faults = planFaults(scope, path, step);
    }
    return faults;
  };
}

interface FaultPlanScope {
  readonly context: SelectorContext;
  readonly randomKey: string;
}

function planFaults(scope: FaultPlanScope, path: YamlPath, step: StepData): FaultsWithHits {
  const keys = getFaultKeys(step);
  // A key that is not a fault kind is a different mistake, which is reported below.
  const areKinds = keys.every((key) => Object.hasOwn(scope.context.kinds.faults, key));
  if (areKinds) rejectMultipleFaults(scope.context.problems, path, keys);
  const inlineFaults = keys.map((kind) => planFault(scope, path, kind, step[kind], stepKeys));
  const listedFaults = (step.faults ?? []).flatMap((fault, index) =>
    Object.entries(fault).map(([kind, value]) => planFault(scope, [...path, 'faults', index], kind, value, [])),
  );
  return [...inlineFaults, ...listedFaults].filter((fault) => fault !== undefined);
}

function planFault(
  scope: FaultPlanScope,
  parent: YamlPath,
  name: string,
  value: unknown,
  extraKeys: readonly string[],
): FaultsWithHits[number] | undefined {
  const { context, randomKey } = scope;
  const { problems, kinds, seed } = context;
  const kind = getOwn(kinds.faults, name);
  const path = [...parent, name];
  if (kind === undefined) {
    const known = [...Object.keys(kinds.faults), ...extraKeys];
    addUnknownKey(problems, path, known, "run 'chaos list faults' to see all faults");
    return undefined;
  }
  if (!isMap(value)) {
    problems.add(path, `'${name}' needs a map with its target and parameters`, {
      expected: kind.example,
    });
    return undefined;
  }
  const problemCount = problems.count;
  const substituted = substituteParams(problems, path, escapeConditions(value), context.params) as typeof value;
  // Stop here, or a value that failed to substitute would also be reported as missing.
  if (problems.count > problemCount) return undefined;
  const { selectsOwnTarget, targetParams = {} } = kind;
  const random = createRandomStream(seed, 'pick', randomKey, ...getPathInStep(path));
  const shapes = { ...(selectsOwnTarget !== true && targetShapes), ...targetParams };
  const selection = planSelection(context, path, substituted, shapes, random);
  if (selection === undefined) return undefined;
  const isTarget = ([key]: readonly [string, unknown]): boolean =>
    selectsOwnTarget !== true && targetKeys.includes(key);
  const faultParams = Object.fromEntries(Object.entries(selection.written).filter((entry) => !isTarget(entry)));
  const targets = Object.fromEntries(Object.entries(selection.written).filter(isTarget));
  const needsProgram = 'programKeys' in kind && !('service' in value) && !('process' in value);
  // The target must be valid before its programs can be listed.
  if (needsProgram && resolveTarget(context, path, kind, faultParams, targets) === undefined) return undefined;
  const program = needsProgram ? findDefaultProgram(context, path, kind, value, selection) : {};
  if (program === undefined) return undefined;
  const expanded = kind.expandShorthands?.(faultParams) ?? { written: { ...program, ...faultParams } };
  if (!('written' in expanded)) {
    problems.addRejection(path, expanded);
    return undefined;
  }
  const result = problems.withHint(suggestFilter(kinds, kind, value, expanded.written), () =>
    parseWithSchema(problems, path, kind.schema, expanded.written, selectsOwnTarget ? [] : targetKeys),
  );
  if (!result.success) return undefined;
  const problem = kind.validate?.(result.data);
  if (problem !== undefined) {
    problems.addRejection(path, problem);
    return undefined;
  }
  const { liveKeys, picked } = selection;
  const listTargetNodes = (): readonly string[] =>
    'node' in targets ? unique(listExampleHits(context, kind, selection).examples.flat()) : [];
  const isFixedNodeTarget = liveKeys.length === 0 && Object.keys(targets).join() === 'node';
  const findOwnGroup = (text: string): readonly WireDirection[] | undefined =>
    isFixedNodeTarget ? findGroupDirections(context, text, listTargetNodes()) : undefined;
  const resolved: ResolvedFaultParams<unknown> | undefined = liveKeys.some(({ key }) => key in targetParams)
    ? { params: result.data }
    : resolveLabReferences(context, path, kind, result.data, {
        random: createRandomStream(seed, 'in-lab', randomKey, ...getPathInStep(path)),
        read: (file, subPath) => readReferencedFile(context, file, [...path, ...subPath]),
        addresses: (text, subPath) => {
          const isOtherPeer = subPath.at(-1) === 'peer' && findOwnGroup(text) === undefined;
          return findNodeAddresses(context, text, [...path, ...subPath], isOtherPeer ? listTargetNodes() : []);
        },
        findGroupDirections: findOwnGroup,
      });
  if (resolved === undefined) return undefined;
  const resolveFixed = (): Omit<PlannedFault, 'kind'> | undefined => {
    const { params, directions } = resolved;
    const target = directions ? { directions, endpoints: [] } : resolveTarget(context, path, kind, params, targets);
    return target && { params, target };
  };
  const planned = liveKeys.length > 0 ? planLiveFault(context, path, kind, resolved.params, selection) : resolveFixed();
  if (planned === undefined) return undefined;
  const fault = { kind: name, ...planned, ...(picked.length > 0 && { picked }) };
  return { fault, hits: listExampleHits(context, kind, selection) };
}

/**
 * Returns the `service` of a fault that names no program, if all its nodes run only that one. Returns undefined after
 * reporting a problem.
 */
function findDefaultProgram(
  context: SelectorContext,
  path: YamlPath,
  kind: FaultKind<unknown>,
  written: Readonly<Record<string, unknown>>,
  selection: PlannedSelection,
): { readonly service?: string } | undefined {
  const { problems, topology, listServices } = context;
  const nodes = listExampleHits(context, kind, selection).examples.flat();
  const listPrograms = (node: string): readonly string[] => {
    const programs = listServices?.(node, topology) ?? [];
    // A node's `cmd` runs in place of the daemon of its image.
    return programs.length === 2 && programs[0] === 'cmd' ? ['cmd'] : programs;
  };
  const [service, ...others] = unique(nodes.flatMap(listPrograms));
  if (service === undefined) return {};
  if (others.length === 0) return { service };
  problems.add(path, `'${kind.name}' needs 'service', because its target runs several programs`, {
    expected: formatChoices([service, ...others]),
    hint: `for example, write ${kind.name}: ${flow({ ...written, service })}`,
  });
  return undefined;
}

/** Omits `timeline` and the step's index, which changes when other steps are added. */
function getPathInStep(path: YamlPath): readonly string[] {
  return path.slice(2).map(String);
}

function readReferencedFile(
  { readFile, problems }: PlanContext,
  name: string,
  subPath: YamlPath,
): ReferencedFile | undefined {
  try {
    const { path: file, text } = readFile(name);
    return {
      text,
      refuse: ({ line, column }, { message, ...extra }) => {
        problems.addAt({ file, line, column }, message, extra);
      },
    };
  } catch (error) {
    if (!(error instanceof ChaosError)) throw error;
    for (const { position, message, ...extra } of error.problems) {
      problems.addAt(position, message, extra);
    }
    if (error.code === 'not-found') {
      problems.add(subPath, error.message, { hint: error.hint ?? 'the path is relative to the scenario file' });
    } else if (error.problems.length === 0) throw error;
    return undefined;
  }
}
