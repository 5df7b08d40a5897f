import { z } from 'zod';
import { unique } from '../../../base/collections/lists.ts';
import type { SignalType } from '../../../model/events/events.ts';
import { regexSchema } from '../../probe/requests/regex-schema.ts';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import { oneOrMore, paramValueField } from '../../../input/scenario/schema/schema-fields.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import { parseQuantity } from '../../../input/scenario/units.ts';
import type { SignalSpec } from '../observer.ts';
import type { SignalPreference } from '../signal-preference.ts';
import { compileLinearPattern, findPatternProblem } from './linear-pattern.ts';
import { findSelectorProblem } from './prometheus.ts';

const VALUE_TYPES = [
  'boolean',
  'state',
  'text',
  'count',
  'number',
  'duration',
  'ratio',
  'size',
  'rate',
  'bit-rate',
] as const;
export type ValueType = (typeof VALUE_TYPES)[number];

/** The units in which a source may write a number. */
const INPUT_UNITS: Partial<Readonly<Record<ValueType, readonly string[]>>> = {
  duration: ['ns', 'us', 'ms', 's', 'm', 'h', 'd'],
  ratio: ['%'],
  size: ['B', 'kB', 'MB', 'GB', 'KiB', 'MiB', 'GiB'],
  rate: ['/s', 'k/s', 'M/s'],
  'bit-rate': ['bit', 'kbit', 'mbit', 'gbit'],
};

const DISPLAY_UNITS = { boolean: '', duration: 'ms', size: 'B', rate: '/s', 'bit-rate': 'kbit/s' } as const;

const SELECTOR_KEYS = ['match', 'matches', 'count', 'pointer', 'metric'] as const;

export const declaredSignalSchema = z.strictObject({
  match: regexSchema.optional().describe('regular expression with one group, which captures the value'),
  matches: regexSchema.optional().describe('regular expression; the signal is true if it matches, and otherwise false'),
  count: regexSchema.optional().describe('regular expression; the signal is the number of lines that match'),
  pointer: z
    .string()
    .regex(/^(?:\/(?:[^~/]|~[01])*)*$/u, 'expected a JSON pointer such as /raft/state')
    .optional()
    .describe('JSON pointer to the value'),
  metric: z
    .string()
    .refine((text) => findSelectorProblem(text) === undefined, {
      error: ({ input }) => findSelectorProblem(String(input)),
    })
    .optional()
    .describe('Prometheus metric, with optional labels'),
  sum: z.boolean().optional().describe('add up all series that `metric` selects'),
  type: z.enum(VALUE_TYPES).optional().describe('type of the value'),
  unit: z.string().optional().describe('unit of the number in the response, or the noun that a count counts'),
  states: z
    .union([z.array(paramValueField), z.record(z.string(), paramValueField)])
    .optional()
    .describe('all states, or a map from the text in the response to the state'),
  missing: paramValueField.optional().describe('value to use if the response has none (default: unknown)'),
  better: z.enum(['lower', 'higher']).optional().describe('preferred direction; true is higher than false'),
  bad: oneOrMore(paramValueField).optional().describe('states that indicate a problem'),
  lead: paramValueField.optional().describe('state, or `true`, that only one node should have at a time'),
  about: z.string().min(1).optional().describe('description of the signal'),
});

/** One entry under `signals`. Each observed node gets a signal of this kind. */
export type DeclaredSignal = Readonly<z.output<typeof declaredSignalSchema>>;

/** `matches`, `count` and `states` imply the type. `validateDeclaredSignal` requires it in all other cases. */
export function getValueType({ type, matches, count }: DeclaredSignal): ValueType {
  if (type !== undefined) return type;
  if (matches !== undefined) return 'boolean';
  return count === undefined ? 'state' : 'count';
}

export function isNumericType(type: ValueType): boolean {
  return type !== 'boolean' && type !== 'state' && type !== 'text';
}

export function listStates({ states = [] }: DeclaredSignal): readonly string[] {
  return unique(Object.values(states));
}

/** Returns the factor from the unit of the response to the canonical unit. */
export function getUnitFactor(signal: DeclaredSignal): number {
  const isScaled = signal.unit !== undefined && INPUT_UNITS[getValueType(signal)] !== undefined;
  return isScaled ? parseQuantity(`1${signal.unit}`).value : 1;
}

export function getPreference(signal: DeclaredSignal): SignalPreference {
  return signal.better ?? (signal.bad === undefined ? 'depends' : { bad: signal.bad });
}

/** Returns the type, the display unit and the possible values of a signal. */
export function describeValues(signal: DeclaredSignal): Omit<SignalSpec, 'path' | 'about' | 'resolutionNs'> {
  const type = getValueType(signal);
  const plain = (valueType: SignalType, unit = ''): { valueType: SignalType; unit: string } => ({ valueType, unit });
  switch (type) {
    case 'state':
      return { ...plain(type), states: listStates(signal) };
    case 'text':
      return { ...plain('state'), format: 'free-text' };
    case 'count':
      return plain(type, signal.unit ?? (signal.count === undefined ? '' : 'lines'));
    case 'number':
      return { ...plain('count', signal.unit), range: { min: -Number.MAX_SAFE_INTEGER } };
    case 'ratio':
      // A ratio such as CPU usage can exceed 100%.
      return { ...plain(type, '%'), range: { min: 0 } };
    default:
      return plain(type, DISPLAY_UNITS[type]);
  }
}

/** Checks the rules that involve several keys of a signal. The path of a rejection starts below the signal. */
export function validateDeclaredSignal(signal: DeclaredSignal): ParamRejection | undefined {
  return validateSelector(signal) ?? validateType(signal) ?? validateUnit(signal) ?? validateStates(signal);
}

function validateSelector(signal: DeclaredSignal): ParamRejection | undefined {
  const [key, second] = SELECTOR_KEYS.filter((name) => signal[name] !== undefined);
  if (second !== undefined) {
    return { message: `'${second}' cannot be combined with '${key ?? ''}'`, path: [second] };
  }
  if (signal.sum !== undefined && key !== 'metric') return { message: "'sum' needs 'metric'", path: ['sum'] };
  if (key !== 'match' && key !== 'matches' && key !== 'count') return undefined;
  const pattern = signal[key] ?? '';
  const problem = findPatternProblem(pattern);
  if (problem !== undefined) return { ...problem, path: [key] };
  const groups = compileLinearPattern(pattern).groupCount();
  if (key !== 'match' || groups === 1) return undefined;
  return {
    message: `the pattern has ${groups === 0 ? 'no group' : `${groups} groups`}`,
    expected: 'one group that captures the value, as in state=(\\w+)',
    hint: groups === 0 ? "to test whether a pattern matches, use 'matches'" : 'write the other groups as (?:...)',
    path: [key],
  };
}

function validateType(signal: DeclaredSignal): ParamRejection | undefined {
  const implied = (['matches', 'count', 'states'] as const).find((key) => signal[key] !== undefined);
  if (signal.type === undefined && implied === undefined) {
    return { message: "'type' is missing", expected: VALUE_TYPES.join(', ') };
  }
  const type = getValueType(signal);
  const isAllowed: Partial<Record<keyof DeclaredSignal, boolean>> = {
    matches: type === 'boolean',
    count: type === 'count',
    states: type === 'state',
    bad: type === 'state',
    lead: type === 'state' || type === 'boolean',
    better: type !== 'state' && type !== 'text',
    unit: isNumericType(type),
    sum: isNumericType(type),
  };
  const [key] = Object.entries(isAllowed).find(([name, allowed]) => !allowed && name in signal) ?? [];
  if (key !== undefined) return { message: `'${key}' does not apply to the type ${type}`, path: [key] };
  if (signal.missing === undefined || (implied !== 'matches' && implied !== 'count')) return undefined;
  return { message: `'missing' has no effect, because '${implied}' always has a value`, path: ['missing'] };
}

function validateUnit(signal: DeclaredSignal): ParamRejection | undefined {
  const { unit } = signal;
  const type = getValueType(signal);
  const units = INPUT_UNITS[type];
  if (unit === undefined) {
    if (type !== 'duration') return undefined;
    return { message: "a duration needs 'unit', the unit of the number in the response", expected: units?.join(', ') };
  }
  if (units !== undefined) {
    if (units.includes(unit)) return undefined;
    return { message: `'${unit}' is not a unit of the type ${type}`, expected: units.join(', '), path: ['unit'] };
  }
  const [scaledType] = Object.entries(INPUT_UNITS).find(([, names]) => names.includes(unit)) ?? [];
  if (scaledType === undefined && /^[\p{L} -]{1,30}$/u.test(unit)) return undefined;
  return {
    message: `'${unit}' is not a unit of the type ${type}`,
    expected: 'a noun such as messages',
    hint: scaledType === undefined ? undefined : `write type: ${scaledType}`,
    path: ['unit'],
  };
}

function validateStates(signal: DeclaredSignal): ParamRejection | undefined {
  const type = getValueType(signal);
  if (type === 'boolean' && signal.lead !== undefined && signal.lead !== 'true') {
    return { message: `a boolean cannot lead with '${signal.lead}'`, expected: 'true', path: ['lead'] };
  }
  if (type !== 'state') return undefined;
  const states = listStates(signal);
  if (states.length < 2 || states.includes('')) {
    return {
      message: 'a state signal needs at least two states, and none may be empty',
      expected: 'states: [leader, follower]',
      hint: 'for any text, write type: text',
      path: signal.states === undefined ? [] : ['states'],
    };
  }
  for (const key of ['bad', 'lead'] as const) {
    const unknown = [signal[key] ?? []].flat().find((state) => !states.includes(state));
    if (unknown === undefined) continue;
    const near = suggestName(unknown, states);
    return { message: `'${unknown}' is not a state of this signal`, expected: states.join(', '), near, path: [key] };
  }
  return undefined;
}
