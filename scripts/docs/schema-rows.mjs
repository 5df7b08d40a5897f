// Turns a JSON Schema into table rows.
import { unique } from '../../src/base/collections/lists.ts';
import { FRAME_CLASSES } from '../../src/plugins/fault/wire/frame-class.ts';
import { code } from './markdown.mjs';

const alternatives = (schema) => [schema, ...(schema.anyOf ?? []).flatMap(alternatives)];

/**
 * Lists every key of a schema, including nested keys such as `loss.burst.mean`. The keys of a list's items and of a map's
 * values are listed as if they were its own.
 */
export function listKeys(schema, prefix = '') {
  const maps = alternatives(schema)
    .flatMap((each) => [each, each.items, each.additionalProperties].filter((inner) => inner instanceof Object))
    .flatMap(alternatives);
  const keys = maps.flatMap(({ properties = {}, required = [] }) =>
    Object.entries(properties)
      // Such a key exists only to reject it with a helpful message.
      .filter(([, property]) => property.not === undefined)
      .flatMap(([key, property]) => [
        {
          name: prefix + key,
          type: describeType(property),
          about: property.description ?? '',
          isRequired: required.includes(key),
        },
        ...listKeys(property, `${prefix}${key}.`),
      ]),
  );
  return keys.filter(({ name }, index) => keys.findIndex((other) => other.name === name) === index);
}

export function describeType(schema) {
  const types = alternatives(schema).flatMap(describeAlternative);
  return unique(types).join(' or ');
}

const QUANTITIES = { duration: '20ms', percentage: '30%', 'bit rate': '10mbit', rate: '100/s', size: '1400B' };
const TYPE_NAMES = { string: 'text', array: 'list', object: 'map', integer: 'number' };

function describeAlternative({ type = [], title, pattern, enum: choices, minimum, maximum }) {
  if (title !== undefined) return [title];
  if (choices?.join() === Object.keys(FRAME_CLASSES).join()) return ['[traffic class](#traffic-classes)'];
  if (choices !== undefined) return [choices.map(code).join(' ')];
  const types = [type].flat().map((name) => TYPE_NAMES[name] ?? name);
  if (types.join() === 'text,number,boolean') return ['value'];
  if (types.includes('number') && minimum !== undefined) {
    return [maximum < Number.MAX_SAFE_INTEGER ? `${minimum} to ${maximum}` : `${minimum} or more`];
  }
  // The schema of a quantity has only a pattern, so its dimension is found by testing an example of each. A pattern that
  // accepts a number without a unit is not a quantity.
  const accepts = (text) => pattern !== undefined && new RegExp(pattern).test(text);
  const quantity = accepts('1400') ? undefined : Object.keys(QUANTITIES).find((name) => accepts(QUANTITIES[name]));
  return quantity === undefined ? types : [quantity];
}
