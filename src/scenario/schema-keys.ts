import { z } from 'zod';

interface JsonSchema {
  readonly description?: string;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly additionalProperties?: boolean | JsonSchema;
  readonly items?: JsonSchema;
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
  readonly allOf?: readonly JsonSchema[];
}

/** The keys that a map at `path` can have, for near names; empty where any key can be. */
export function keysAt(schema: z.ZodType, path: readonly PropertyKey[]): readonly string[] {
  return [...new Set(schemasAt(schema, path).flatMap((one) => Object.keys(one.properties ?? {})))];
}

/** The documentation of the key at `path`, if the schema has any. */
export function descriptionAt(schema: z.ZodType, path: readonly PropertyKey[]): string | undefined {
  return schemasAt(schema, path).find((one) => one.description !== undefined)?.description;
}

function schemasAt(schema: z.ZodType, path: readonly PropertyKey[]): readonly JsonSchema[] {
  const root = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }) as JsonSchema;
  let candidates = branches(root);
  for (const step of path) candidates = candidates.flatMap((one) => child(one, step));
  return candidates;
}

function branches(schema: JsonSchema): readonly JsonSchema[] {
  const { anyOf = [], oneOf = [], allOf = [] } = schema;
  return [schema, ...[...anyOf, ...oneOf, ...allOf].flatMap(branches)];
}

function child(schema: JsonSchema, step: PropertyKey): readonly JsonSchema[] {
  const { additionalProperties: rest } = schema;
  const found =
    typeof step === 'number'
      ? schema.items
      : (schema.properties?.[String(step)] ?? (typeof rest === 'object' ? rest : undefined));
  return found === undefined ? [] : branches(found);
}
