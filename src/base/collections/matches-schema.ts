import { z } from 'zod';
import { memoizeByIdentity } from './maps.ts';

const compile = memoizeByIdentity((schema: z.ZodType) => z.compile(schema));

/** Validates a value without copying it. The schema is compiled at its first use, which pays off for many values. */
export function matchesSchema<Schema extends z.ZodType>(schema: Schema, value: unknown): value is z.input<Schema> {
  return z.validate(compile(schema), value);
}
