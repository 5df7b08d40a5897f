// The fields that several events share. The event schemas must accept the logs of every release, so a new field is
// optional. The engine imports only their types.
import { z } from 'zod';
import type { SignalValue } from '../signal/expression.ts';

export const text = z.string();
export const texts = z.array(text);

/** Accepts null too, because JSON serializes Infinity as null. */
export const number = z.custom<number>((value) => typeof value === 'number' || value === null, 'a number');

export const signalValue = z.custom<SignalValue>(
  (value) => value === null || (value !== undefined && typeof value !== 'object'),
  'a number, a string, true, false or null',
);

/** One of a set of names that differs between releases. */
export function anyName<Name extends string>(): z.ZodType<Name> {
  return z.custom<Name>((value) => typeof value === 'string', 'a string');
}

export const wireDirection = z.object({ link: text, direction: z.enum(['a>b', 'b>a']) });

export const incompleteValue = z.object({
  /** The nodes that give no data. */
  silent: texts,
  /** The bounds of a number. Without `max`, it has no upper bound. */
  min: number.exactOptional(),
  max: number.exactOptional(),
  /** The value that reports show. Verdicts use the bounds. */
  estimate: number.exactOptional(),
  /** The possible values of a state. */
  candidates: texts.exactOptional(),
});
