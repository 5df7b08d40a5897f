import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';
import type { FaultKind } from '../../fault/fault.ts';
import type { FaultTarget, LiveTarget, PickedTarget, PlannedFault } from '../../fault/planned-fault.ts';
import { uniform } from '../../fault/random.ts';
import { endpointName, listEndpoints, type Topology } from '../../lab/topology.ts';
import { checkExpression } from '../../scenario/expression/type-check.ts';
import { ExpressionError } from '../../scenario/expression/expression-error.ts';
import { findKnownSignal } from '../../scenario/expression/literals.ts';
import { parseExpression } from '../../scenario/expression/parse.ts';
import type { KnownSignal } from '../../scenario/expression/scope.ts';
import { isMap } from '../../scenario/is-map.ts';
import type { YamlPath } from '../../scenario/yaml.ts';
import type { SignalPlanContext } from '../plan-context.ts';
import { resolveTarget, targetKeys } from './resolve-target.ts';

export interface FaultTargetInput {
  readonly kind: FaultKind<unknown>;
  readonly params: unknown;
  /** The target keys from the scenario. */
  readonly written: Readonly<Record<string, unknown>>;
  /** The random number generator for this repetition of the step. */
  readonly random: RandomGenerator;
}

/**
 * Resolves where a fault acts: on a fixed target, on a random pick, or on a target that a signal selects at run time.
 */
export function planFaultTarget(
  context: SignalPlanContext,
  path: YamlPath,
  target: FaultTargetInput,
): Pick<PlannedFault, 'target' | 'live' | 'picked'> | undefined {
  const { kind, params, random } = target;
  const written: Record<string, unknown> = { ...target.written };
  const picked: PickedTarget[] = [];
  const signalSelectedKeys: string[] = [];
  for (const key of targetKeys) {
    const value = written[key];
    if (isMapWith(value, 'pick')) {
      const found = pickTargets(context, [...path, key], key, value, random);
      if (found === undefined) return undefined;
      picked.push(found);
      const [only] = found.names;
      written[key] = found.names.length === 1 ? only : found.names;
    } else if (isMapWith(value, 'now')) signalSelectedKeys.push(key);
  }
  const pickedField = picked.length === 0 ? {} : { picked };
  const [key, second] = signalSelectedKeys;
  if (second !== undefined) {
    context.problems.addAtKey([...path, second], "a fault can use 'now' for only one of its targets");
    return undefined;
  }
  if (key !== undefined) {
    const live = planLiveTarget(context, path, { ...target, written }, key);
    return live && { target: { directions: [], endpoints: [] }, live, ...pickedField };
  }
  const found = resolveTarget(context, path, kind, params, written);
  return found && { target: found, ...pickedField };
}

/** Resolves `{pick: 2, of: [a, b, c]}`, where `of` may also be a group. The picked names keep their original order. */
function pickTargets(
  { problems, groups }: SignalPlanContext,
  path: YamlPath,
  key: string,
  { pick: requested, of, ...others }: Readonly<Record<string, unknown>>,
  random: RandomGenerator,
): PickedTarget | undefined {
  const [unknownKey] = Object.keys(others);
  if (unknownKey !== undefined) {
    problems.addAtKey([...path, unknownKey], `'${unknownKey}' cannot be used with 'pick'`, {
      expected: "only the keys 'pick' and 'of'",
    });
    return undefined;
  }
  const names = typeof of === 'string' ? groups.find(of, problems, [...path, 'of']) : of;
  if (names === undefined && typeof of === 'string') return undefined;
  const isList = Array.isArray(names) && names.every((name) => typeof name === 'string');
  if (!isList) {
    problems.add([...path, 'of'], "'pick' needs 'of' with the names to pick from", {
      expected: 'a list, or a group',
    });
    return undefined;
  }
  const n = typeof requested === 'number' ? requested : toCount(requested);
  if (n === undefined || !Number.isInteger(n) || n < 1 || n > names.length) {
    const expected = `a whole number from 1 to ${names.length}`;
    problems.add([...path, 'pick'], 'cannot pick this number of targets', { expected });
    return undefined;
  }
  const remaining = names.map((_, index) => index);
  const chosen = Array.from({ length: n }, () => {
    const [index = 0] = remaining.splice(Math.floor(uniform(random) * remaining.length), 1);
    return index;
  });
  const inOrder = chosen.sort((a, b) => a - b).map((index) => String(names[index]));
  return { key, names: inOrder, of: names.length };
}

/** Returns the value of a parameter that is a plain number. */
function toCount(value: unknown): number | undefined {
  return isMapWith(value, 'dimension') && value['dimension'] === 'count' ? Number(value['value']) : undefined;
}

/**
 * Plans a target that a signal selects at run time, such as `{now: gw.master}`. It resolves one target for each signal
 * value that names a node or a port.
 */
function planLiveTarget(
  context: SignalPlanContext,
  path: YamlPath,
  { kind, params, written }: FaultTargetInput,
  key: string,
): LiveTarget | undefined {
  const nowPath = [...path, key, 'now'];
  const { now, ...others } = written[key] as Readonly<Record<string, unknown>>;
  const [unknownKey] = Object.keys(others);
  if (unknownKey !== undefined || typeof now !== 'string') {
    const message = "'now' takes the name of a signal and cannot be combined with other keys";
    context.problems.add([...path, key], message, { expected: '{now: gw.master}' });
    return undefined;
  }
  const signal = context.problems.attempt(nowPath, () => parseTargetSignal(context, now));
  if (signal === undefined) return undefined;
  const choices: Record<string, FaultTarget> = {};
  for (const value of signal.states ?? []) {
    const name = findTargetName(signal.path, value, context.topology);
    if (name === undefined) continue;
    const found = resolveTarget(context, path, kind, params, { ...written, [key]: name });
    if (found === undefined) return undefined;
    choices[value] = found;
  }
  const { definition: expression } = signal;
  if (Object.keys(choices).length > 0) return { key, signal: signal.path, ...(expression && { expression }), choices };
  context.problems.add(nowPath, `no value of '${signal.path}' is a node or a port in the lab`, {
    expected: 'a signal such as gw.master, or tree.sw3.root-port',
  });
  return undefined;
}

/** @throws ExpressionError */
function parseTargetSignal(context: SignalPlanContext, text: string): KnownSignal {
  const { expression, type } = checkExpression(parseExpression(text), context);
  const signal = findKnownSignal(expression, context.signals);
  if (signal !== undefined && type === 'state') return signal;
  throw new ExpressionError(expression.offset, `'${text}' cannot be used as a target`, {
    expected: 'a signal whose value is the name of a node or a port, such as gw.master',
  });
}

/** Resolves a signal value to a node, or to a port of the node in the signal's path (`tree.sw3.root-port`). */
function findTargetName(path: string, value: string, topology: Topology): string | undefined {
  if (topology.nodes.some(({ name }) => name === value)) return value;
  const segments = new Set(path.split(/[.[\]",]+/));
  const ends = listEndpoints(topology);
  const found = ends.find((end) => end.interface === value && segments.has(end.node));
  return found && endpointName(found);
}

function isMapWith(value: unknown, key: string): value is Readonly<Record<string, unknown>> {
  return isMap(value) && key in value;
}
