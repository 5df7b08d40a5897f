import { getOwn } from '../../collections/maps.ts';
import { ChaosError } from '../../errors/chaos-error.ts';
import type { FaultKind, ResolvedFaultParams, ReferencedFile } from '../../fault/fault.ts';
import type { PlannedFault } from '../../fault/planned-fault.ts';
import { createRandomStream } from '../../fault/random.ts';
import { substituteParams } from '../../scenario/params.ts';
import { getFaultKeys, rejectMultipleFaults } from '../../scenario/rules.ts';
import { addUnknownKey, parseWithSchema } from '../../scenario/schema-problems.ts';
import { stepKeys, type StepData } from '../../scenario/schema-step.ts';
import type { YamlPath } from '../../scenario/yaml.ts';
import { planFaultTarget } from '../target/dynamic-target.ts';
import type { PlanContext, SignalPlanContext } from '../plan-context.ts';
import { targetKeys } from '../target/resolve-target.ts';
import { isMap } from '../../scenario/is-map.ts';

/**
 * Returns a function that plans a step's faults for one repetition (window) of the step. Random targets are picked
 * again for each repetition. Otherwise the first result is reused.
 */
export function createFaultPlanner(
  context: SignalPlanContext,
  path: YamlPath,
  step: StepData,
): (randomKey: string) => readonly PlannedFault[] {
  let faults: readonly PlannedFault[] | undefined;
  return (randomKey) => {
    if (faults === undefined || faults.some(({ picked }) => picked !== undefined)) {
      faults = planFaults({ context, randomKey }, path, step);
    }
    return faults;
  };
}

interface FaultPlanScope {
  readonly context: SignalPlanContext;
  readonly randomKey: string;
}

function planFaults(scope: FaultPlanScope, path: YamlPath, step: StepData): readonly PlannedFault[] {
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
): PlannedFault | undefined {
  const { context, randomKey } = scope;
  const { problems, kinds, params } = context;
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
  const substituted = substituteParams(problems, path, value, params) as Readonly<Record<string, unknown>>;
  // Stop here, or a value that failed to substitute would also be reported as missing.
  if (problems.count > problemCount) return undefined;
  const isTarget = ([key]: readonly [string, unknown]): boolean =>
    kind.selectsOwnTarget !== true && targetKeys.includes(key);
  const faultParams = Object.fromEntries(Object.entries(substituted).filter((entry) => !isTarget(entry)));
  const expanded = kind.expandShorthands?.(faultParams) ?? { written: faultParams };
  if (!('written' in expanded)) {
    problems.addRejection(path, expanded);
    return undefined;
  }
  const result = parseWithSchema(
    problems,
    path,
    kind.schema,
    expanded.written,
    kind.selectsOwnTarget ? [] : targetKeys,
  );
  if (!result.success) return undefined;
  const problem = kind.validate?.(result.data);
  if (problem !== undefined) {
    problems.addRejection(path, problem);
    return undefined;
  }
  const resolved = resolveLabReferences(scope, path, kind, result.data);
  if (resolved === undefined) return undefined;
  if (resolved.directions !== undefined) {
    const target = { directions: resolved.directions, endpoints: [] };
    return { kind: name, params: resolved.params, target };
  }
  const written = Object.fromEntries(Object.entries(substituted).filter(isTarget));
  const random = createRandomStream(context.seed, 'pick', randomKey, ...getPathInStep(path));
  const resolvedTarget = planFaultTarget(context, path, { kind, params: resolved.params, written, random });
  return resolvedTarget && { kind: name, params: resolved.params, ...resolvedTarget };
}

/** Omits `timeline` and the step's index, which changes when other steps are added. */
function getPathInStep(path: YamlPath): readonly string[] {
  return path.slice(2).map(String);
}

/** Resolves the parameters that refer to parts of the lab. */
function resolveLabReferences(
  { context, randomKey }: FaultPlanScope,
  path: YamlPath,
  kind: FaultKind<unknown>,
  params: unknown,
): ResolvedFaultParams<unknown> | undefined {
  if (kind.resolve === undefined) return { params };
  const { problems, groups, topology, seed } = context;
  const resolved = kind.resolve(params, {
    topology,
    nodes: (name, subPath) => groups.find(name, problems, [...path, ...subPath]),
    random: createRandomStream(seed, 'in-lab', randomKey, ...getPathInStep(path)),
    read: (file, subPath) => readReferencedFile(context, file, [...path, ...subPath]),
  });
  if (resolved === undefined || 'params' in resolved) return resolved;
  problems.addRejection(path, resolved);
  return undefined;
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
