import type { YamlMapping, YamlNode, YamlScalar } from '../scenario/yaml/yaml-node.ts';
import { parseGoBoolean, parseGoInteger, parseGoNumber } from './text/go-scalars.ts';
import { labFields } from './lab-fields.ts';
import { getElementShape, getShapeFields } from './shape.ts';
import type { FieldShapes, ValueShape } from './shape.ts';

/**
 * A number in a field that accepts any type, such as `vars`. The source text is kept, because containerlab
 * distinguishes 1 from 1.0.
 */
export class NumberLiteral {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export type DocumentValue =
  | string
  | number
  | boolean
  | null
  | NumberLiteral
  | readonly DocumentValue[]
  | { readonly [key: string]: DocumentValue };

/**
 * A lab file as containerlab understands it, before inheritance. Variables are substituted, and `<<` and aliases are
 * resolved. Each value has the type of its field (`memory: 010` is '010', `startup-delay: 0x10` is 16). Null fields are
 * omitted, and a null node is {}. Two files with the same document describe the same lab.
 */
export type LabDocument = Readonly<Record<string, DocumentValue>>;

/** Converts a YAML tree that has passed `checkStrictly`. */
export function toLabDocument(root: YamlNode): LabDocument {
  return root.type === 'mapping' ? toStructValue(root, labFields) : {};
}

function toDocumentValue(node: YamlNode, shape: ValueShape): DocumentValue {
  switch (node.type) {
    case 'scalar':
      return toScalarValue(node, shape);
    case 'sequence':
      return node.items.map((item) => toDocumentValue(item.node, getElementShape(shape)));
    case 'mapping': {
      const type = node.entries.get('type')?.node;
      const fields = getShapeFields(shape, type?.type === 'scalar' ? type.text : undefined);
      if (fields !== undefined) return toStructValue(node, fields);
      const element = getElementShape(shape);
      return Object.fromEntries([...node.entries].map(([key, entry]) => [key, toDocumentValue(entry.node, element)]));
    }
    default:
      return node satisfies never;
  }
}

/** Converts a mapping like a Go struct, in which a null field counts as absent. */
function toStructValue(node: YamlMapping, fields: FieldShapes): Record<string, DocumentValue> {
  const values: Record<string, DocumentValue> = {};
  for (const [key, entry] of node.entries) {
    const shape = fields[key];
    if (shape === undefined || isNull(entry.node)) continue;
    values[key] = toDocumentValue(entry.node, shape);
  }
  return values;
}

function isNull(node: YamlNode): boolean {
  return node.type === 'scalar' && node.value === null;
}

function toScalarValue(node: YamlScalar, shape: ValueShape): DocumentValue {
  const { text } = node;
  if (getShapeFields(shape) !== undefined) return {};
  if (shape === 'any') return toUntypedScalar(node);
  if (isNull(node)) return '';
  switch (shape) {
    case 'integer':
    case 'unsigned':
      return Math.trunc(parseGoNumber(text) ?? 0);
    case 'number':
      return parseGoNumber(text) ?? 0;
    case 'flag':
      return parseGoBoolean(text) ?? false;
    default:
      return text;
  }
}

function toUntypedScalar(node: YamlScalar): DocumentValue {
  const { text } = node;
  if (isNull(node)) return null;
  if (!node.plain || typeof node.value === 'string') {
    const isNumber = node.plain && (parseGoInteger(text) ?? parseGoNumber(text)) !== undefined;
    return isNumber ? new NumberLiteral(text) : text;
  }
  return parseGoBoolean(text) ?? (parseGoNumber(text) === undefined ? text : new NumberLiteral(text));
}
