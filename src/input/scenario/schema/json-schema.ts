import { z } from 'zod';
import { unique } from '../../../base/collections/lists.ts';

interface JsonSchemaNode {
  readonly description?: string;
  readonly properties?: Readonly<Record<string, JsonSchemaNode>>;
  readonly additionalProperties?: boolean | JsonSchemaNode;
  readonly items?: JsonSchemaNode;
  readonly anyOf?: readonly JsonSchemaNode[];
  readonly oneOf?: readonly JsonSchemaNode[];
  readonly allOf?: readonly JsonSchemaNode[];
}

/** Returns the JSON Schema of a value's YAML form. It has no `$schema` key, so that it can be nested. */
export function toJsonSchema(schema: z.ZodType): Record<string, unknown> {
  const { $schema: _, ...json } = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' });
  return json;
}

/** Returns the valid keys of the map at `path`, for suggestions. The list is empty if any key is allowed. */
export function getKeysAt(schema: z.ZodType, path: readonly PropertyKey[]): readonly string[] {
  return unique(getSchemasAt(schema, path).flatMap((candidate) => Object.keys(candidate.properties ?? {})));
}

/** Returns the documentation of the key at `path`, if the schema has any. */
export function getDescriptionAt(schema: z.ZodType, path: readonly PropertyKey[]): string | undefined {
  return getSchemasAt(schema, path).find((candidate) => candidate.description !== undefined)?.description;
}

function getSchemasAt(schema: z.ZodType, path: readonly PropertyKey[]): readonly JsonSchemaNode[] {
  const root = toJsonSchema(schema) as JsonSchemaNode;
  let candidates = flattenBranches(root);
  for (const segment of path) candidates = candidates.flatMap((candidate) => getChildSchemas(candidate, segment));
  return candidates;
}

function flattenBranches(schema: JsonSchemaNode): readonly JsonSchemaNode[] {
  const { anyOf = [], oneOf = [], allOf = [] } = schema;
  return [schema, ...[...anyOf, ...oneOf, ...allOf].flatMap(flattenBranches)];
}

function getChildSchemas(schema: JsonSchemaNode, segment: PropertyKey): readonly JsonSchemaNode[] {
  const { additionalProperties: rest } = schema;
  const found =
    typeof segment === 'number'
      ? schema.items
      : (schema.properties?.[String(segment)] ?? (typeof rest === 'object' ? rest : undefined));
  return found === undefined ? [] : flattenBranches(found);
}
