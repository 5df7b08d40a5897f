import { z } from 'zod';

/** Lines of Markdown: every parameter of a kind, from its schema, with those of maps below it. */
export function parameterTable(schema: z.ZodType): readonly string[] {
  const rows = parametersOf(z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }));
  if (rows.length === 0) return ['No parameters.'];
  return markdownTable(
    ['parameter', 'value', 'description'],
    rows.map(({ name, value, about }) => [`\`${name}\``, value, about]),
  );
}

export function markdownTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
): readonly string[] {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((text) => text.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)];
}

interface Parameter {
  readonly name: string;
  readonly value: string;
  readonly about: string;
}

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly anyOf?: readonly Schema[];
  readonly enum?: readonly string[];
  readonly not?: unknown;
  readonly type?: unknown;
  readonly description?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly pattern?: string;
}

/** Rows for every parameter, with those of maps below it: `loss.burst.mean`. */
function parametersOf(schema: unknown, prefix = ''): readonly Parameter[] {
  const { properties = {} } = schema as Schema;
  return Object.entries(properties).flatMap(([key, own]) => {
    const name = prefix + key;
    const about = own.description ?? '';
    if (own.not !== undefined) return [{ name, value: 'not allowed', about: about }];
    const maps = [own, ...(own.anyOf ?? [])].filter((each) => each.properties !== undefined);
    const value = [...new Set([own, ...(own.anyOf ?? [])].map(valueOf))].filter(
      (text) => text !== '',
    );
    return [
      { name, value: value.join(' or '), about },
      ...maps.flatMap((map) => parametersOf(map, `${name}.`)),
    ];
  });
}

const EXAMPLES: readonly (readonly [dimension: string, example: string])[] = [
  ['duration', '20ms'],
  ['percentage', '30%'],
  ['bit rate', '10mbit'],
  ['rate', '100/s'],
  ['size', '1400B'],
];

/** The schema of a quantity has a pattern of its units; which quantity it is, is which example it takes. */
function quantityOf({ type, pattern }: Schema): string | undefined {
  if (type !== 'string' || pattern === undefined) return undefined;
  const takes = (text: string): boolean => new RegExp(pattern).test(text);
  // an address has digits and letters too, but needs no unit
  const found = takes('1400') ? undefined : EXAMPLES.find(([, example]) => takes(example));
  return found === undefined ? undefined : `${found[0]}, \`${found[1]}\``;
}

function valueOf(schema: Schema): string {
  const quantity = quantityOf(schema);
  if (quantity !== undefined) return quantity;
  if (schema.enum !== undefined) return schema.enum.map((each) => `\`${each}\``).join(' ');
  if (schema.type === 'object') return 'map';
  if (Array.isArray(schema.type)) {
    return schema.type.includes('integer') ? boundsOf(schema) : listedTypes(schema.type);
  }
  if (schema.type === 'integer' || schema.type === 'number') return boundsOf(schema);
  if (schema.type === 'array') return 'list';
  if (schema.type === 'boolean') return '`true` `false`';
  return typeof schema.type === 'string' ? 'text' : '';
}

const TYPES: Readonly<Record<string, string>> = { string: 'text', array: 'list', object: 'map' };

function listedTypes(types: readonly unknown[]): string {
  return types.map((type) => TYPES[String(type)] ?? String(type)).join(' or ');
}

function boundsOf({ minimum, maximum }: Schema): string {
  const from = minimum === undefined ? '' : ` from ${minimum}`;
  return `number${from}${maximum === undefined ? '' : ` to ${maximum}`}`;
}
