import { getOwn } from '../../base/collections/maps.ts';
import { mapValues } from '../../base/collections/map-values.ts';
import { isMap } from '../../base/collections/is-map.ts';
import type { YamlPath } from '../scenario/yaml/yaml.ts';
import { parseGoBoolean, parseGoInteger, parseGoNumber, isGoDuration } from './text/go-scalars.ts';
import { labFields, nodeShape, topologyFields } from './lab-fields.ts';
import type { LabFile } from './lab-file.ts';
import { getShapeFields, parseLinkType } from './shape.ts';
import type { FieldShapes, ValueShape } from './shape.ts';

/**
 * Validates the value at `path` against `shape`, like Go's yaml.v2 library in strict mode. It reports unknown keys and
 * values of the wrong type. As in Go, null is valid anywhere.
 * @param subject The name of the value in messages, such as "node 'a'".
 */
export function checkStrictly(file: LabFile, path: YamlPath, shape: ValueShape, subject: string): void {
  const value = file.valueAt(path);
  if (value === null || value === undefined || shape === 'any') return;
  const reportWrongType = (expected: string): void => {
    const isLikelyUnquotedString = shape === 'text' && isMap(value) && Object.keys(value).length === 1;
    const hint =
      "YAML reads a value with an unquoted ': ' as a map; quote the value, or remove the space after the colon";
    const message = `${subject} cannot be ${describeType(value)}`;
    file.reportProblem(path, { message, expected, ...(isLikelyUnquotedString && { hint }) });
  };
  if (typeof shape === 'object' && 'allowsList' in shape && Array.isArray(value)) {
    return checkStrictly(file, path, { list: { fields: shape.fields } }, subject);
  }
  const fields = getShapeFields(shape, file.textAt([...path, 'type']));
  if (fields !== undefined) {
    if (isMap(value)) checkFields(file, path, fields, subject, shape === 'link' ? ENDPOINT_KEYS : []);
    else file.reportProblem(path, { message: `${subject} must be a map`, expected: 'key: value' });
    return;
  }
  if (typeof shape !== 'string' && 'map' in shape) {
    if (!isMap(value)) return reportWrongType(shape.map === 'text' ? 'a map of strings: {NAME: value}' : 'a map');
    for (const key of Object.keys(value)) checkElement(file, [...path, key], shape.map, subject);
    return;
  }
  if (typeof shape !== 'string' && 'list' in shape) {
    if (!Array.isArray(value))
      return reportWrongType(shape.list === 'text' ? "a list of strings: ['…', '…']" : 'a list');
    for (const itemPath of file.itemPathsAt(path)) checkElement(file, itemPath, shape.list, subject);
    return;
  }
  if (typeof value === 'object') return reportWrongType(expectedScalar(shape));
  const text = file.textAt(path) ?? '';
  if (!isValidScalar(text, file.isPlain(path), shape)) {
    file.reportProblem(path, { message: `${subject} cannot be '${text}'`, expected: expectedScalar(shape) });
  }
}

/** Checks a lab file except for its links, which `readLinks` checks. */
export function checkLabShape(file: LabFile): void {
  checkFields(file, [], { ...labFields, topology: 'any' }, 'a lab file');
  const uncheckedFields = mapValues(topologyFields, () => 'any' as const);
  checkFields(file, ['topology'], uncheckedFields, "'topology'");
  checkStrictly(file, ['topology', 'defaults'], nodeShape, "'defaults'");
  for (const [section, noun] of [
    ['kinds', 'kind'],
    ['groups', 'group'],
    ['nodes', 'node'],
  ] as const) {
    const value = file.valueAt(['topology', section]);
    if (value !== undefined && value !== null && !isMap(value)) {
      file.reportProblem(['topology', section], {
        message: `'${section}' must be a map`,
        expected: `${section}: {name: {…}}`,
      });
    }
    for (const key of file.keysAt(['topology', section])) {
      checkStrictly(file, ['topology', section, key], nodeShape, `${noun} '${key}'`);
    }
  }
}

/** Checks the shape of a link and its endpoints, without resolving them. */
export function checkLinkShape(file: LabFile, path: YamlPath): void {
  const type = file.textAt([...path, 'type']);
  const fields = parseLinkType(type) === undefined ? undefined : getShapeFields('link', type);
  if (fields !== undefined) checkStrictly(file, path, { fields }, 'a link');
  else file.reportProblem([...path, 'type'], { message: `unknown link type '${type ?? ''}'` });
}

function checkFields(
  file: LabFile,
  path: YamlPath,
  fields: FieldShapes,
  subject: string,
  skippedKeys: readonly string[] = [],
): void {
  for (const key of file.keysAt(path)) {
    const field = getOwn(fields, key);
    const keyPath = [...path, key];
    const parent = path.length === 0 && Object.hasOwn(topologyFields, key) ? 'topology' : undefined;
    if (field === undefined) file.reportUnknownKey(keyPath, Object.keys(fields), subject, parent);
    else if (!skippedKeys.includes(key)) checkStrictly(file, keyPath, field, `'${key}' of ${subject}`);
  }
}

/** These keys are skipped here, because `readLinks` validates them with better error messages. */
const ENDPOINT_KEYS = ['endpoints', 'endpoint'];

function checkElement(file: LabFile, path: YamlPath, shape: ValueShape, subject: string): void {
  checkStrictly(file, path, shape, typeof shape === 'object' ? `an entry of ${subject}` : subject);
}

/** `plain` is false for a quoted scalar, which is always a string. */
function isValidScalar(text: string, plain: boolean, shape: ValueShape): boolean {
  const number = plain ? parseGoNumber(text) : undefined;
  switch (shape) {
    case 'integer':
      return number !== undefined && Number.isFinite(number);
    case 'unsigned':
      return number !== undefined && Number.isFinite(number) && Math.trunc(number) >= 0;
    case 'number':
      return number !== undefined;
    case 'flag':
      return plain && parseGoBoolean(text) !== undefined;
    case 'duration':
      return isGoDuration(text) || (plain && parseGoInteger(text) !== undefined);
    default:
      return true;
  }
}

function expectedScalar(shape: ValueShape): string {
  switch (shape) {
    case 'integer':
    case 'unsigned':
      return 'a whole number';
    case 'number':
      return 'a number';
    case 'flag':
      return 'true or false';
    case 'duration':
      return 'a duration such as 10h30m';
    default:
      return 'a string';
  }
}

function describeType(value: unknown): string {
  if (Array.isArray(value)) return 'a list';
  return typeof value === 'object' ? 'a map' : 'a single value';
}
