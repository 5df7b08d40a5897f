import type { z } from 'zod';
import { unique } from '../collections/lists.ts';
import { toJsonSchema } from './schema/json-schema.ts';

/** Formats the parameters of a fault, observer or probe, including nested ones, as the lines of a Markdown table. */
export function formatParameterTable(schema: z.ZodType): readonly string[] {
  const rows = listParameters(toJsonSchema(schema));
  if (rows.length === 0) return ['No parameters.'];
  return formatMarkdownRows(
    ['parameter', 'value', 'description'],
    rows.map(({ name, value, about }) => [`\`${name}\``, value, about]),
  );
}

export function formatMarkdownRows(head: readonly string[], rows: readonly (readonly string[])[]): readonly string[] {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((text) => text.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)];
}

interface ParameterRow {
  readonly name: string;
  readonly value: string;
  readonly about: string;
}

interface ParameterJsonSchema {
  readonly properties?: Readonly<Record<string, ParameterJsonSchema>>;
  readonly anyOf?: readonly ParameterJsonSchema[];
  readonly enum?: readonly string[];
  readonly not?: unknown;
  readonly type?: unknown;
  readonly description?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly pattern?: string;
}

/** Returns a row for each parameter, including nested ones such as `loss.burst.mean`. */
function listParameters(schema: unknown, prefix = ''): readonly ParameterRow[] {
  const { properties = {} } = schema as ParameterJsonSchema;
  return Object.entries(properties).flatMap(([key, property]) => {
    const name = prefix + key;
    const about = property.description ?? '';
    if (property.not !== undefined) return [{ name, value: 'not allowed', about }];
    const alternatives = [property, ...(property.anyOf ?? [])];
    const maps = alternatives.filter((item) => item.properties !== undefined);
    const value = unique(alternatives.map(describeValue)).filter((text) => text !== '');
    return [{ name, value: value.join(' or '), about }, ...maps.flatMap((map) => listParameters(map, `${name}.`))];
  });
}

const EXAMPLES: readonly (readonly [dimension: string, example: string])[] = [
  ['duration', '20ms'],
  ['percentage', '30%'],
  ['bit rate', '10mbit'],
  ['rate', '100/s'],
  ['size', '1400B'],
];

/**
 * Describes a quantity, such as a duration. Its schema has only a regular expression, so the dimension is found by
 * testing an example of each.
 */
function describeQuantity({ type, pattern }: ParameterJsonSchema): string | undefined {
  if (type !== 'string' || pattern === undefined) return undefined;
  const accepts = (text: string): boolean => new RegExp(pattern).test(text);
  // A pattern that accepts a number without a unit is not a quantity. It may describe an address, for example.
  const found = accepts('1400') ? undefined : EXAMPLES.find(([, example]) => accepts(example));
  return found === undefined ? undefined : `${found[0]}, \`${found[1]}\``;
}

function describeValue(schema: ParameterJsonSchema): string {
  const quantity = describeQuantity(schema);
  if (quantity !== undefined) return quantity;
  if (schema.enum !== undefined) return schema.enum.map((item) => `\`${item}\``).join(' ');
  if (schema.type === 'object') return 'map';
  if (Array.isArray(schema.type)) {
    return schema.type.includes('integer') ? formatBounds(schema) : formatTypes(schema.type);
  }
  if (schema.type === 'integer' || schema.type === 'number') return formatBounds(schema);
  if (schema.type === 'array') return 'list';
  if (schema.type === 'boolean') return '`true` `false`';
  return typeof schema.type === 'string' ? 'text' : '';
}

const TYPE_LABELS: Readonly<Record<string, string>> = {
  string: 'text',
  array: 'list',
  object: 'map',
};

function formatTypes(types: readonly unknown[]): string {
  return types.map((type) => TYPE_LABELS[String(type)] ?? String(type)).join(' or ');
}

function formatBounds({ minimum, maximum }: ParameterJsonSchema): string {
  const from = minimum === undefined ? '' : ` from ${minimum}`;
  return `number${from}${maximum === undefined ? '' : ` to ${maximum}`}`;
}
