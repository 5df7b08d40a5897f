import { z } from 'zod';
import { isMap } from '../../scenario/is-map.ts';
import { PLAIN_MESSAGES } from '../../scenario/issue-messages.ts';

/**
 * A value that is written either as text (`loss: 30%`) or as a map (`loss: {burst: ...}`). zod's own union would say
 * "invalid input" to a mistake in either; this one passes on what the form in use has to say.
 */
export function textOrMap<T, M>(text: z.ZodType<T>, map: z.ZodType<M>): z.ZodType<T | M> {
  // made when somebody asks for it: a run never does
  const meta = {
    get anyOf() {
      return [toJsonSchema(text), toJsonSchema(map)];
    },
  };
  return z
    .unknown()
    .meta(meta)
    .transform((input, context): T | M => {
      const result = isYamlMap(input)
        ? map.safeParse(input, PLAIN_MESSAGES)
        : text.safeParse(input, PLAIN_MESSAGES);
      if (result.success) return result.data;
      for (const issue of result.error.issues) {
        context.issues.push({ ...issue, input } as (typeof context.issues)[number]);
      }
      return z.NEVER;
    });
}

function toJsonSchema(schema: z.ZodType): Record<string, unknown> {
  const { $schema: _, ...rest } = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' });
  return rest;
}

/** A map of YAML, and not a quantity that the plan has made of an expression. */
function isYamlMap(input: unknown): boolean {
  return isMap(input) && !('dimension' in input);
}
