import { sumBy } from '../../../base/collections/lists.ts';
import { mapValues } from '../../../base/collections/map-values.ts';
import type {
  FixedSelector,
  LiveSelector,
  PickSelector,
  SelectedKey,
  TargetSelector,
  TargetShape,
} from '../../../plugins/fault/target-selector.ts';
import { endpointName, listEndpoints, type Topology } from '../../../model/topology/topology.ts';
import { ExpressionError } from '../../../input/scenario/expression/expression-error.ts';
import { findKnownSignal } from '../../../input/scenario/expression/literals.ts';
import { getWrittenSignalPaths } from '../../../input/scenario/expression/operands.ts';
import { parseExpression } from '../../../input/scenario/expression/parse.ts';
import { checkExpression } from '../../../input/scenario/expression/type-check.ts';
import { hasWildcard } from '../../../input/scenario/expression/wildcards.ts';
import { isMap } from '../../../base/collections/is-map.ts';
import { addUnknownKey } from '../../../input/scenario/schema/schema-problems.ts';
import type { YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import type { SignalPlanContext } from '../plan-context.ts';

type YamlMap = Readonly<Record<string, unknown>>;

export interface SelectorContext extends SignalPlanContext {
  /** Resolves `hit-by` for the step that is being planned. Returns undefined after reporting a problem. */
  readonly findHitBy: (step: string, path: YamlPath) => LiveSelector | undefined;
}

const SELECTOR_KEYS = ['now', 'pick', 'hit-by'];
const SELECTOR_EXAMPLES = 'a name, {now: db.leader}, {pick: 1, of: members} or {hit-by: STEP}';

/** Protects the parameters in a condition of `now` from `substituteParams`, which would evaluate it without signals. */
export function escapeConditions(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(escapeConditions);
  if (!isMap(value)) return value;
  return mapValues(value, (item, key) =>
    key === 'now' && typeof item === 'string' && item.includes('*')
      ? item.replaceAll(/\$(?=\w)/gu, () => '$$')
      : escapeConditions(item),
  );
}

/** Parses the keys of `written` that contain a selector. Returns undefined after reporting a problem. */
export function parseSelectedKeys(
  context: SelectorContext,
  path: YamlPath,
  written: YamlMap,
  shapes: Readonly<Record<string, TargetShape>>,
): readonly SelectedKey[] | undefined {
  const { problems } = context;
  const problemCount = problems.count;
  const keys = Object.entries(shapes).flatMap(([key, shape]) => {
    const value = written[key];
    if (![value].flat(2).some((item) => isMap(item) && !('dimension' in item))) return [];
    const keyPath = [...path, key];
    const isNested = shape === 'sides' || shape === 'name-list';
    if (isNested && !Array.isArray(value)) problems.add(keyPath, `'${key}' needs a list`);
    // The names of a lone `pick` are resolved like a fixed target, and only when they are picked.
    const parser = new SelectorParser(context, shape === 'sides' || (shape === 'nodes' && Array.isArray(value)));
    const items = isNested ? listItems(keyPath, value) : [{ path: keyPath, value }];
    return [{ key, shape, lists: items.map((item) => parser.parseList(item.path, item.value)) }];
  });
  const isComplete = keys.every(({ lists }) => lists.every((list) => list !== undefined));
  return isComplete && problems.count === problemCount ? (keys as readonly SelectedKey[]) : undefined;
}

function listItems(path: YamlPath, value: unknown): readonly { readonly path: YamlPath; readonly value: unknown }[] {
  if (!Array.isArray(value)) return [{ path, value }];
  return value.map((item: unknown, index) => ({ path: [...path, index], value: item }));
}

/** Each method returns undefined after reporting a problem. */
class SelectorParser {
  readonly #context: SelectorContext;
  readonly #needsNodes: boolean;

  constructor(context: SelectorContext, needsNodes: boolean) {
    this.#context = context;
    this.#needsNodes = needsNodes;
  }

  parseList(path: YamlPath, value: unknown): readonly TargetSelector[] | undefined {
    return this.#parseEach(path, value, (itemPath, item) =>
      isMap(item) && 'pick' in item ? this.#parsePick(itemPath, item) : this.#parseSource(itemPath, item),
    );
  }

  #parseEach<T>(
    path: YamlPath,
    value: unknown,
    parse: (path: YamlPath, item: unknown) => T | undefined,
  ): readonly T[] | undefined {
    const results = listItems(path, value).map((item) => parse(item.path, item.value));
    if (results.length === 0) this.#context.problems.add(path, 'the list is empty', { expected: SELECTOR_EXAMPLES });
    return results.length > 0 && results.every((result) => result !== undefined) ? results : undefined;
  }

  #parseSource(path: YamlPath, value: unknown): FixedSelector | LiveSelector | undefined {
    const { problems, groups, findHitBy } = this.#context;
    if (typeof value === 'string') {
      if (this.#needsNodes && groups.find(value, problems, path) === undefined) return undefined;
      return { type: 'fixed', text: value };
    }
    const keys = isMap(value) && !('dimension' in value) ? Object.keys(value) : [];
    const [firstKey] = keys;
    const { now, 'hit-by': step } = isMap(value) ? value : {};
    if (keys.includes('pick')) {
      problems.add(path, "a 'pick' cannot pick from another 'pick'", { hint: 'use a single pick' });
    } else if (keys.includes('now')) {
      if (keys.length === 1 && typeof now === 'string') {
        return problems.attempt([...path, 'now'], () => parseNow(this.#context, now));
      }
      const message = "'now' takes the name of a signal and cannot be combined with other keys";
      problems.add(path, message, { expected: '{now: gw.master}, or {now: db.*.role == follower}' });
    } else if (keys.includes('hit-by')) {
      if (keys.length === 1 && typeof step === 'string') return findHitBy(step, [...path, 'hit-by']);
      const message = "'hit-by' takes the ID of a step and cannot be combined with other keys";
      problems.add(path, message, { expected: '{hit-by: cut}' });
    } else if (keys.includes('of')) {
      problems.add(path, "'of' needs 'pick'", { expected: '{pick: 1, of: members}' });
    } else if (firstKey === undefined) problems.add(path, 'this is not a target', { expected: SELECTOR_EXAMPLES });
    else addUnknownKey(problems, [...path, firstKey], SELECTOR_KEYS);
    return undefined;
  }

  #parsePick(path: YamlPath, { pick, of, ...others }: YamlMap): PickSelector | undefined {
    const { problems, groups } = this.#context;
    const [unknownKey] = Object.keys(others);
    if (unknownKey !== undefined) {
      problems.addAtKey([...path, unknownKey], `'${unknownKey}' cannot be used with 'pick'`, {
        expected: "only the keys 'pick' and 'of'",
      });
      return undefined;
    }
    if (of === undefined || of === null) {
      problems.add([...path, 'of'], "'pick' needs 'of' with the names to pick from", {
        expected: 'a list, a group, {now: CONDITION} or {hit-by: STEP}',
      });
      return undefined;
    }
    const items = typeof of === 'string' ? groups.find(of, problems, [...path, 'of']) : of;
    if (items === undefined) return undefined;
    const sources = this.#parseEach([...path, 'of'], items, (at, item) => this.#parseSource(at, item));
    if (sources === undefined) return undefined;
    const max = sumBy(sources, (source) =>
      source.type === 'condition' ? source.names.length : source.type === 'hit-by' ? source.maxCount : 1,
    );
    const count = toCount(pick);
    const isNumber = typeof count === 'number' && Number.isInteger(count) && count >= 1 && count <= max;
    if (!isNumber && count !== 'majority' && count !== 'minority') {
      const expected = `a whole number from 1 to ${max}, majority or minority`;
      problems.add([...path, 'pick'], 'cannot pick this number of targets', { expected });
      return undefined;
    }
    const pool = typeof of === 'string' ? of : sources.map(({ text }) => text).join(', ');
    return { type: 'pick', text: `${isNumber ? count : `a ${String(count)}`} of ${pool}`, count, of: sources };
  }
}

/** `$n` gives a quantity, and `${n}` gives a string. */
function toCount(value: unknown): unknown {
  if (isMap(value) && value['dimension'] === 'count') return value['value'];
  return typeof value === 'string' && /^\d+$/u.test(value) ? Number(value) : value;
}

/** @throws ExpressionError */
function parseNow(context: SignalPlanContext, text: string): LiveSelector {
  const parsed = parseExpression(text);
  const { offset, length } = parsed;
  const pattern = getWrittenSignalPaths(parsed).find(hasWildcard);
  const { expression, type } = checkExpression(
    pattern === undefined
      ? parsed
      : { type: 'aggregate', function: 'count', text, of: parsed, members: [], offset, length },
    context,
  );
  if (pattern !== undefined && expression.type === 'aggregate') {
    const names = expression.members.map(({ name }) => {
      const isLink = context.topology.links.some(({ id }) => id === name);
      const target = isLink ? name : findTargetName(pattern, name, context.topology);
      if (target !== undefined) return target;
      throw new ExpressionError(offset, `'*' in '${pattern}' stands for '${name}', which is not a node, port or link`);
    });
    const noun = context.topology.nodes.some(({ name }) => name === names[0]) ? 'nodes' : 'links';
    return { type: 'condition', text: `${noun} where ${text}`, names, call: expression };
  }
  const signal = findKnownSignal(expression, context.signals);
  if (signal === undefined || type !== 'state') {
    throw new ExpressionError(offset, `'${text}' cannot be used as a target`, {
      expected:
        "a signal whose value is the name of a node or a port, such as gw.master, or a condition with '*', such as db.*.role == follower",
    });
  }
  const findName = (value: string): string | undefined => findTargetName(signal.path, value, context.topology);
  const values = (signal.states ?? []).filter((value) => findName(value) !== undefined);
  const names = values.flatMap((value) => findName(value) ?? []);
  if (names.length > 0) return { type: 'signal', text: signal.path, names, expression, values };
  throw new ExpressionError(offset, `no value of '${signal.path}' is a node or a port in the lab`, {
    expected: 'a signal such as gw.master, or tree.sw3.root-port',
  });
}

/** Resolves a signal value to a node, or to a port of the node in the signal's path (`tree.sw3.root-port`). */
export function findTargetName(path: string, value: string, topology: Topology): string | undefined {
  if (topology.nodes.some(({ name }) => name === value)) return value;
  const segments = new Set(path.split(/[.[\]",]+/));
  const ends = listEndpoints(topology);
  const found = ends.find((end) => end.interface === value && segments.has(end.node));
  return found && endpointName(found);
}
