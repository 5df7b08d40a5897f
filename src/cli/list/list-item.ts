import { z } from 'zod';

/** An item in the output of `chaos list`. Each category adds its own fields. */
export interface ListItem {
  readonly name: string;
  readonly description: string;
  readonly [member: string]: unknown;
}

/** Returns the JSON Schema of a kind's parameters in their YAML form. */
export function parameterSchema(schema: z.ZodType): unknown {
  return z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' });
}
