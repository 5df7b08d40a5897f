import { z } from 'zod';
import { isMap } from '../../../base/collections/is-map.ts';
import { USER_ERROR_MESSAGES } from '../../../input/scenario/schema/issue-messages.ts';
import { toJsonSchema } from '../../../input/scenario/schema/json-schema.ts';

/**
 * Accepts a value either as text (`loss: 30%`) or as a map (`loss: {burst: ...}`). A zod union would report only
 * "invalid input". This schema reports the errors of the form that was used.
 */
export function textOrMap<T, M>(text: z.ZodType<T>, map: z.ZodType<M>): z.ZodType<T | M> {
  // Computed lazily, because a run never needs the JSON schema.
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
        ? map.safeParse(input, USER_ERROR_MESSAGES)
        : text.safeParse(input, USER_ERROR_MESSAGES);
      if (result.success) return result.data;
      for (const issue of result.error.issues) {
        context.issues.push({ ...issue, input } as (typeof context.issues)[number]);
      }
      return z.NEVER;
    });
}

/** Distinguishes a YAML map from a quantity that the planner computed from an expression. */
function isYamlMap(input: unknown): boolean {
  return isMap(input) && !('dimension' in input);
}
