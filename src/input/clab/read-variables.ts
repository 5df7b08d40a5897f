import { ChaosError } from '../../base/errors/chaos-error.ts';
import type { YamlNode } from '../scenario/yaml/yaml-node.ts';
import { readYaml } from '../scenario/yaml/yaml.ts';
import { parseGoNumber } from './text/go-scalars.ts';
import type { TemplateValue } from './text/template-functions.ts';

/**
 * Reads a variables file for lab templates, with the values that yaml.v2 produces (`010` is 8). Returns undefined if
 * the file has no content except comments.
 * @throws ChaosError 'invalid'
 */
export function readVariables(text: string, file: string): TemplateValue {
  const lines = text.replace(/^\uFEFF/u, '').split(/[\r\n]+/u);
  if (lines.every((line) => /^\s*(?:#|$)/u.test(line))) return undefined;
  const document = readYaml(text, file, { yaml11Booleans: true });
  const { node } = document.root;
  const value = toTemplateValue(node);
  if (node.type === 'mapping' || value === undefined) return value;
  const problem = {
    position: document.positionOf([]),
    message: 'the variables must be a map',
    expected: 'name: value',
  };
  throw new ChaosError('invalid', `cannot read template variables from ${file}`, { problems: [problem] });
}

/** A key without a value becomes Go's nil, like a missing key. */
function toTemplateValue(node: YamlNode): TemplateValue {
  switch (node.type) {
    case 'scalar':
      if (node.value === null) return undefined;
      return (node.plain ? parseGoNumber(node.text) : undefined) ?? node.value;
    case 'sequence':
      return node.items.map((item) => toTemplateValue(item.node));
    case 'mapping':
      return Object.fromEntries([...node.entries].map(([key, entry]) => [key, toTemplateValue(entry.node)]));
    default:
      return node satisfies never;
  }
}
