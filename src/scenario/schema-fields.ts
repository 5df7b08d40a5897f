import { z } from 'zod';
import { formatQuantity } from './quantity-format.ts';
import type { Quantity } from './quantity.ts';
import { PLAIN_MESSAGES } from './issue-messages.ts';

/** `input` is not what is expected, or not there at all: who knows the file then says which key is missing. */
export function addExpected(context: z.RefinementCtx, input: unknown, expected: string): void {
  const message = `expected ${expected}`;
  context.addIssue(
    input === undefined
      ? { code: 'custom', message: `missing; ${message}`, params: { missing: expected } }
      : { code: 'custom', message },
  );
}

/**
 * A text of our own little language in YAML. `true`, `5` and `0x10` are texts too here: YAML made something else of
 * them, and the reader takes them back by their place in the file.
 */
function expressionField(description: string, example: string): z.ZodType<string> {
  return z
    .unknown()
    .meta({
      type: ['string', 'number', 'boolean'],
      description: `${description}, such as ${example}`,
    })
    .transform((input, context): string => {
      if (typeof input === 'string' && input.trim() !== '') return input;
      if (typeof input === 'number' || typeof input === 'boolean') return String(input);
      addExpected(context, input, `${description} such as ${example}`);
      return z.NEVER;
    });
}

/** `gw.masters <= 1 and not users-a.ok` */
export const conditionField: z.ZodType<string> = expressionField('a condition', 'gw.masters <= 1');
/** what a measure of a value measures */
export const valueField: z.ZodType<string> = expressionField(
  'an expression over signals',
  'gw.masters',
);
/** `bursts + 20s` */
export const timePointField: z.ZodType<string> = expressionField(
  'a point in time',
  'STEP + 20s, STEP.start, 20s',
);
/** `4 * $advert` */
export const durationField: z.ZodType<string> = expressionField(
  'a duration',
  '20ms or 4 * $advert',
);
/** `bursts + 10s`, `each step` */
export const windowField: z.ZodType<string> = expressionField(
  'a window',
  'run, STEP + 10s, each step',
);
/** `lossy` (a variant) or `$loss > 10%` */
export const onlyField: z.ZodType<string> = expressionField(
  'a variant name or a condition',
  '$loss > 10%',
);
/** a plain number or an expression of parameters that gives one */
export const countField: z.ZodType<string> = expressionField('a plain number', '5 or $n');

/** One text or several. */
export function oneOrMore(item: z.ZodType<string>): z.ZodType<readonly string[]> {
  return z
    .unknown()
    .meta({ type: ['string', 'array'] })
    .transform((input, context): readonly string[] => {
      const items: readonly unknown[] = Array.isArray(input) ? input : [input];
      const results = items.map((element) => item.safeParse(element, PLAIN_MESSAGES));
      results.forEach((result, index) => {
        if (result.success) return;
        const path = Array.isArray(input) ? [index] : [];
        for (const issue of result.error.issues) {
          context.issues.push({ ...issue, path, input } as (typeof context.issues)[number]);
        }
      });
      return results.flatMap((result) => (result.success ? [result.data] : []));
    });
}

/** A name that expressions can say: letters, digits, `_`, `-`, beginning with a letter. */
export const identifierField: z.ZodType<string> = z
  .string()
  .regex(/^[A-Za-z_][A-Za-z0-9_]*(?:-[A-Za-z0-9_]+)*$/, {
    error: "a name must start with a letter and contain only letters, digits, '_' and '-'",
  });

/** A parameter's value as YAML gives it. */
export const paramValueField: z.ZodType<string> = z
  .unknown()
  .meta({ type: ['string', 'number', 'boolean'] })
  .transform((input, context): string => {
    if (typeof input === 'string') return input;
    if (typeof input === 'number' && Number.isFinite(input)) return formatPlainNumber(input);
    if (typeof input === 'boolean') return String(input);
    addExpected(context, input, 'a single value such as 30%, 5 or fast');
    return z.NEVER;
  });

function formatPlainNumber(value: number): string {
  const quantity: Pick<Quantity, 'dimension' | 'value'> = { dimension: 'count', value };
  return formatQuantity(quantity);
}
