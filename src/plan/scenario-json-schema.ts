import type { z } from 'zod';
import { mapValues } from '../collections/map-values.ts';
import { scenarioSchema } from '../scenario/schema.ts';
import { allKinds, type PluginKinds } from './kinds.ts';
import { targetInputSchema } from './target/resolve-target.ts';
import { derivedSchema } from './plan-derived-signals.ts';
import { okSchema } from './signal-sources.ts';
import { toJsonSchema } from '../scenario/json-schema.ts';

type JsonSchemaObject = Record<string, unknown>;

/** Builds the JSON Schema (draft 2020-12) of a scenario file, for completion and validation in editors. */
export function scenarioJsonSchema(kinds: PluginKinds = allKinds): JsonSchemaObject {
  const schema = toJsonSchema(scenarioSchema);
  const properties = asJson(schema['properties']);
  // All fault kinds share the target keys, so they are defined once.
  const targets = asJson(toJsonSchema(targetInputSchema)['properties']);
  const target = mapValues(targets, (_, key) => ({ $ref: `#/$defs/${key}` }));
  const fault = kindProperties(kinds.faults, (kindSchema, { selectsOwnTarget }) =>
    selectsOwnTarget === true ? kindSchema : withProperties(kindSchema, target),
  );
  const probe = kindProperties(kinds.probes, (kindSchema) =>
    withProperties(kindSchema, { ok: toJsonSchema(okSchema) }),
  );
  const step = asJson(asJson(properties['timeline'])['items']);
  const stepProperties = asJson(step['properties']);
  stepProperties['faults'] = {
    ...asJson(stepProperties['faults']),
    items: exactlyOneProperty(fault),
  };
  Object.assign(stepProperties, fault);
  step['additionalProperties'] = false;
  asJson(properties['observe'])['additionalProperties'] = exactlyOneProperty(
    kindProperties(kinds.observers, (kindSchema) =>
      withProperties(kindSchema, { derived: toJsonSchema(derivedSchema) }),
    ),
  );
  asJson(properties['probes'])['additionalProperties'] = exactlyOneProperty(probe);
  return {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    title: 'chaos scenario',
    ...schema,
    $defs: { ...asJson(schema['$defs'] ?? {}), ...targets },
  };
}

interface DocumentedKind {
  readonly about: string;
  readonly example: string;
  readonly schema: z.ZodType;
}

function kindProperties<K extends DocumentedKind>(
  kinds: Readonly<Record<string, K>>,
  extendSchema: (kindSchema: JsonSchemaObject, kind: K) => JsonSchemaObject,
): JsonSchemaObject {
  return mapValues(kinds, (kind) => ({
    ...extendSchema(toJsonSchema(kind.schema), kind),
    description: kind.about,
    examples: [kind.example],
  }));
}

function exactlyOneProperty(properties: JsonSchemaObject): JsonSchemaObject {
  return {
    type: 'object',
    properties,
    additionalProperties: false,
    minProperties: 1,
    maxProperties: 1,
  };
}

function withProperties(schema: JsonSchemaObject, extra: JsonSchemaObject): JsonSchemaObject {
  return { ...schema, properties: { ...asJson(schema['properties']), ...extra } };
}

function asJson(value: unknown): JsonSchemaObject {
  return typeof value === 'object' && value !== null ? (value as JsonSchemaObject) : {};
}
