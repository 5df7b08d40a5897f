import { mapValues } from '../../../base/collections/map-values.ts';
import type { TargetShape } from '../../../plugins/fault/target-selector.ts';

type JsonSchemaObject = Readonly<Record<string, unknown>>;

const NAME = { type: 'string' };
const LIVE_SELECTOR = { $ref: '#/$defs/live-selector' };
const SELECTOR = { $ref: '#/$defs/selector' };

function strictMap(description: string, properties: JsonSchemaObject): JsonSchemaObject {
  return { description, type: 'object', properties, required: Object.keys(properties), additionalProperties: false };
}

function oneOrList(item: JsonSchemaObject): JsonSchemaObject {
  const one = { anyOf: [NAME, item] };
  return { anyOf: [NAME, item, { type: 'array', items: one, minItems: 1 }] };
}

/** The entries of `$defs` that `allowSelectors` refers to. */
export const SELECTOR_DEFINITIONS: JsonSchemaObject = {
  'live-selector': {
    anyOf: [
      strictMap(
        "when the step starts: the node or port that a signal names, or all for which a condition with '*' is true",
        { now: NAME },
      ),
      strictMap('the nodes that an earlier step hit', { 'hit-by': NAME }),
    ],
  },
  selector: {
    anyOf: [
      LIVE_SELECTOR,
      strictMap("a random choice of 'pick' names from 'of', determined by the seed", {
        pick: {
          anyOf: [
            { type: 'integer', minimum: 1 },
            { enum: ['majority', 'minority'] },
            { type: 'string', pattern: '\\$' },
          ],
        },
        of: oneOrList(LIVE_SELECTOR),
      }),
    ],
  },
};

/** Returns the properties of a map's schema. Those in `shapes` also accept `now`, `pick` and `hit-by`. */
export function allowSelectors(
  schema: JsonSchemaObject,
  shapes: Readonly<Record<string, TargetShape>>,
): JsonSchemaObject {
  return mapValues((schema['properties'] ?? {}) as Record<string, JsonSchemaObject>, (property, key) => {
    const shape = shapes[key];
    if (shape === undefined) return property;
    if (shape === 'sides') return { ...property, items: oneOrList(SELECTOR) };
    if (shape === 'name-list') return { ...property, items: { anyOf: [property['items'], SELECTOR] } };
    const { description, ...name } = property;
    return { description, ...(shape === 'name' ? { anyOf: [name, SELECTOR] } : oneOrList(SELECTOR)) };
  });
}
