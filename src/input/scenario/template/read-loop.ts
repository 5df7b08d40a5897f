import type { ProblemCollector } from '../problem-collector.ts';
import { identifierField } from '../schema/schema-fields.ts';
import type { YamlNode } from '../yaml/yaml-node.ts';
import type { YamlPath } from '../yaml/yaml.ts';
import { findReferences } from './references.ts';

/** One combination of the values of a loop's variables. */
export interface LoopItem {
  readonly values: ReadonlyMap<string, YamlNode>;
  /** Names the item in messages, such as `site=a, port=80`. */
  readonly label: string;
}

/** The value of `each`. Its items are made on demand, so that their number can be checked first. */
export interface Loop {
  readonly names: readonly string[];
  readonly count: number;
  listItems(): readonly LoopItem[];
}

interface LoopVariable {
  readonly name: string;
  readonly count: number;
  getValue(index: number): YamlNode;
}

const MAX_LABEL_LENGTH = 40;

/** Reads the value of `each`. Returns undefined after reporting a problem. */
export function readLoop(
  problems: ProblemCollector,
  path: YamlPath,
  node: YamlNode,
  paramNames: readonly string[],
): Loop | undefined {
  if (node.type !== 'mapping' || node.entries.size === 0) {
    problems.add(path, "'each' needs a variable with its items", { expected: 'each: {site: [a, b]}' });
    return undefined;
  }
  const problemCount = problems.count;
  const variables = [...node.entries].flatMap(([name, entry]) => {
    if (!identifierField.safeParse(name).success) {
      problems.addAtKey([...path, name], `'${name}' is not a valid name for a variable`, {
        expected: "letters, digits, '_' and '-', starting with a letter",
      });
    } else if (paramNames.includes(name)) {
      problems.addAtKey([...path, name], `'${name}' is already the name of a parameter`, {
        hint: 'rename the variable',
      });
    }
    return readVariable(problems, [...path, name], entry.node, paramNames) ?? [];
  });
  if (problems.count > problemCount) return undefined;
  const count = variables.reduce((product, variable) => product * variable.count, 1);
  return {
    names: variables.map(({ name }) => name),
    count,
    listItems: () => Array.from({ length: count }, (_, index) => getItem(variables, count, index)),
  };
}

function readVariable(
  problems: ProblemCollector,
  path: YamlPath,
  node: YamlNode,
  paramNames: readonly string[],
): LoopVariable | undefined {
  const name = String(path.at(-1));
  if (node.type === 'sequence' && node.items.length > 0) {
    for (const [index, item] of node.items.entries()) checkItem(problems, [...path, index], item.node, paramNames);
    return { name, count: node.items.length, getValue: (index) => node.items[index]!.node };
  }
  const range = node.type === 'scalar' ? /^(\d{1,15}) *\.\. *(\d{1,15})$/u.exec(node.text) : null;
  const [from, to] = [Number(range?.[1]), Number(range?.[2])];
  if (node.type === 'scalar' && from <= to) {
    const getValue = (index: number): YamlNode => ({ ...node, value: from + index, text: String(from + index) });
    return { name, count: to - from + 1, getValue };
  }
  const text = node.type === 'scalar' ? node.text : '';
  let hint: string | undefined;
  if (text.includes('$')) hint = "the number of items cannot depend on a parameter; use 'only' to leave out entries";
  else if (problems.document.has(['groups', text])) {
    hint = `to loop over a group, list its nodes with an anchor (${text}: &${text} [a, b]) and write *${text} here`;
  }
  problems.add(path, `'${name}' needs a list of items`, {
    expected: 'a list such as [a, b], or an ascending range of whole numbers such as 1..3',
    hint,
  });
  return undefined;
}

function checkItem(problems: ProblemCollector, path: YamlPath, node: YamlNode, paramNames: readonly string[]): void {
  if (node.type !== 'scalar') {
    const children = node.type === 'sequence' ? node.items.entries() : node.entries;
    for (const [key, child] of children) checkItem(problems, [...path, key], child.node, paramNames);
    return;
  }
  if (node.value === null) problems.add(path, 'this value is empty', { hint: "for an empty text, write ''" });
  const unknown = findReferences(node.text).find(({ name }) => !paramNames.includes(name));
  if (unknown !== undefined) problems.add(path, `an item can refer only to parameters, and '${unknown.text}' is none`);
}

/** The first variable changes slowest. */
function getItem(variables: readonly LoopVariable[], count: number, index: number): LoopItem {
  let stride = count;
  const values = variables.map((variable): [string, YamlNode] => {
    stride /= variable.count;
    return [variable.name, variable.getValue(Math.floor(index / stride) % variable.count)];
  });
  const label = values.map(([name, value]) => `${name}=${describeValue(value)}`).join(', ');
  return { values: new Map(values), label };
}

/** A map or a list is named by its first value. */
function describeValue(node: YamlNode): string {
  if (node.type === 'scalar') {
    return node.text.length > MAX_LABEL_LENGTH ? `${node.text.slice(0, MAX_LABEL_LENGTH)}…` : node.text;
  }
  if (node.type === 'sequence') return node.items[0] ? `[${describeValue(node.items[0].node)}, …]` : '[]';
  const [first] = node.entries;
  return first ? `{${first[0]}: ${describeValue(first[1].node)}, …}` : '{}';
}
