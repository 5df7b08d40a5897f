import { getOwn } from '../../../base/collections/maps.ts';
import { getUnitFactor, getValueType, isNumericType, listStates, type DeclaredSignal } from './declared-signal.ts';
import { invalid, quote, type Reading } from './poll.ts';

const MAX_TEXT_CHARACTERS = 200;
const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/iu;
const NOT_FINITE = /^[+-]?(?:nan|inf|infinity)$/iu;
const BOOLEANS: Readonly<Record<string, boolean>> = {
  ...{ true: true, yes: true, on: true, 1: true },
  ...{ false: false, no: false, off: false, 0: false },
};

/** Converts a text from a response to the declared type. Numbers are returned in their canonical unit. */
export function convertValue(untrimmed: string, signal: DeclaredSignal): Reading {
  const text = untrimmed.trim();
  const type = getValueType(signal);
  if (text.length > MAX_TEXT_CHARACTERS) {
    return invalid(`the value ${quote(text)} is longer than ${MAX_TEXT_CHARACTERS} characters`);
  }
  if (isNumericType(type)) return convertNumber(text, signal);
  if (type === 'text')
    return /\p{Cc}/u.test(text) ? invalid(`${quote(text)} has a control character`) : { value: text };
  // Some exporters write 1 as 1.0.
  const spellings = [text, ...(DECIMAL.test(text) ? [String(Number(text))] : [])];
  if (type === 'boolean') {
    const [value] = spellings.flatMap((each) => getOwn(BOOLEANS, each.toLowerCase()) ?? []);
    return value === undefined ? invalid(`${quote(text)} is not a boolean such as true, false, 1 or 0`) : { value };
  }
  const { states = [] } = signal;
  const stateByText = Array.isArray(states) ? Object.fromEntries(states.map((state) => [state, state])) : states;
  const [value] = spellings.flatMap((each) => getOwn(stateByText, each) ?? []);
  if (value !== undefined) return { value };
  return invalid(`${quote(text)} is not one of the declared states (${Object.keys(stateByText).join(', ')})`);
}

/** Returns the value of `missing`, or unknown with this reason if the signal has no such key. */
export function convertMissing(signal: DeclaredSignal, reason: string): Reading {
  if (signal.missing === undefined) return { reason };
  // `missing` names a state, and not the text in the response.
  return convertValue(signal.missing, { ...signal, states: [...listStates(signal)] });
}

function convertNumber(text: string, signal: DeclaredSignal): Reading {
  // A Prometheus summary without observations is NaN, so this is not a mistake.
  if (NOT_FINITE.test(text)) return { reason: `the value is ${text}` };
  if (!DECIMAL.test(text)) return invalid(`${quote(text)} is not a number`);
  const type = getValueType(signal);
  const factor = getUnitFactor(signal);
  // Rounding keeps 7% equal to the literal 7%, because 7 * 0.01 is not 0.07.
  const scaled = factor === 1 ? Number(text) : Number((Number(text) * factor).toPrecision(15));
  const value = type === 'duration' ? Math.round(scaled) : scaled;
  if (!Number.isFinite(value)) return invalid(`${text} is too large`);
  if (type === 'count' && value > Number.MAX_SAFE_INTEGER) {
    return invalid(`${text} is too large for a count, which must be below 2^53; use the type text for an ID`);
  }
  if (type === 'count' && !(Number.isInteger(value) && value >= 0)) {
    return invalid(`${text} is not a whole number from 0; use the type number`);
  }
  if (type !== 'number' && value < 0) return invalid(`${text} is negative; only the type number can be negative`);
  // The addition turns -0 into 0.
  return { value: value + 0 };
}
