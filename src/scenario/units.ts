import { z } from 'zod';
import { ChaosError } from '../errors/chaos-error.ts';
import type { Dimension, Quantity } from './quantity.ts';
import { dimensionExamples, formatQuantity, parseQuantity } from './quantity-format.ts';
import { addExpected } from './schema-fields.ts';

export { formatQuantity, parseQuantity };

/** Durations are in ns. */
export const NS_PER_S = 1_000_000_000;

/** Bounds of a quantity, both allowed, in the canonical unit. */
export interface QuantityBounds {
  readonly min?: number;
  readonly max?: number;
}

/** A duration in YAML (`20ms`); yields integer nanoseconds. */
export function duration(bounds: QuantityBounds = {}): z.ZodType<number> {
  return quantity('duration', bounds);
}

/** A percentage in YAML (`30%`); yields 0..1 unless the bounds say otherwise. */
export function ratio(bounds: QuantityBounds = { min: 0, max: 1 }): z.ZodType<number> {
  return quantity('ratio', bounds);
}

/** A bit rate in YAML (`10mbit`); yields bit/s. */
export function bitRate(bounds: QuantityBounds = {}): z.ZodType<number> {
  return quantity('bit-rate', bounds);
}

/** A rate in YAML (`100/s`); yields 1/s. */
export function rate(bounds: QuantityBounds = {}): z.ZodType<number> {
  return quantity('rate', bounds);
}

/** A size in YAML (`1500B`); yields bytes. */
export function size(bounds: QuantityBounds = {}): z.ZodType<number> {
  return quantity('size', bounds);
}

/** A whole number without a unit (`5`). */
export function count(bounds: QuantityBounds = {}): z.ZodType<number> {
  return z
    .unknown()
    .meta({
      type: ['integer', 'string'],
      pattern: '\\$',
      minimum: bounds.min ?? 0,
      ...maximum(bounds),
    })
    .transform((input, context) => {
      const value = resolveQuantity(input, 'count', context);
      if (value === undefined) return z.NEVER;
      if (!Number.isInteger(value))
        return addError(context, `${String(value)} is not a whole number`);
      return checkBounds(value, 'count', bounds, context);
    });
}

/** A program and its arguments; a parameter that is a figure is written as people write it. */
export function commandLine(): z.ZodType<readonly string[]> {
  return commandWords.min(1).refine(([program]) => program !== '', {
    error: 'the program name must not be empty',
    path: [0],
  });
}

/** A command line that may be empty: nothing is run. */
export const commandWords: z.ZodArray<z.ZodType<string>> = z.array(
  z.preprocess((input) => (isQuantity(input) ? formatQuantity(input) : input), z.string()),
);

function quantity(dimension: Dimension, bounds: QuantityBounds): z.ZodType<number> {
  return z
    .unknown()
    .meta({ type: 'string', pattern: patterns[dimension] })
    .transform((input, context) => {
      const value = resolveQuantity(input, dimension, context);
      return value === undefined ? z.NEVER : checkBounds(value, dimension, bounds, context);
    });
}

/** What an editor can check while one types: the units, or a parameter. */
const patterns: Readonly<Record<Dimension, string>> = {
  duration: '^(\\d+(\\.\\d+)?(ns|us|ms|s|m|h|d))+$|\\$',
  ratio: '^\\d+(\\.\\d+)?%$|\\$',
  'bit-rate': '^\\d+(\\.\\d+)?[kmgt]?bit$|\\$',
  rate: '^\\d+(\\.\\d+)?[kM]?/s$|\\$',
  size: '^\\d+(\\.\\d+)?([kMG]?B|[KMG]iB)$|\\$',
  count: '^\\d+(\\.\\d+)?$|\\$',
};

function resolveQuantity(
  input: unknown,
  dimension: Dimension,
  context: z.RefinementCtx,
): number | undefined {
  const expected = dimensionExamples[dimension];
  const found = readInput(input, context, expected);
  if (found === undefined) return undefined;
  if (found.dimension === dimension) return found.value;
  const missingUnit = found.dimension === 'count' ? `${found.text} has no unit` : undefined;
  addError(
    context,
    `expected ${expected}; ${missingUnit ?? `${found.text} is ${dimensionExamples[found.dimension].replace(/ such as .*/, '')}`}`,
  );
  return undefined;
}

/** The YAML string, a bare number, or a quantity that the plan has made of an expression with parameters. */
function readInput(
  input: unknown,
  context: z.RefinementCtx,
  expected: string,
): Quantity | undefined {
  if (typeof input === 'number') return { dimension: 'count', value: input, text: String(input) };
  if (isQuantity(input)) return input;
  if (typeof input !== 'string') {
    const actualSuffix = input === undefined ? '' : `, not ${describeInput(input)}`;
    addExpected(context, input, `${expected}${actualSuffix}`);
    return undefined;
  }
  try {
    return parseQuantity(input);
  } catch (error) {
    if (!(error instanceof ChaosError)) throw error;
    addError(context, `expected ${expected}; ${error.message}`);
    return undefined;
  }
}

function isQuantity(input: unknown): input is Quantity {
  return typeof input === 'object' && input !== null && 'dimension' in input && 'value' in input;
}

function describeInput(input: unknown): string {
  if (input === null) return 'an empty value';
  if (Array.isArray(input)) return 'a list';
  return typeof input === 'boolean' ? String(input) : 'a map';
}

function checkBounds(
  value: number,
  dimension: Dimension,
  bounds: QuantityBounds,
  context: z.RefinementCtx,
): number {
  const { min = 0, max = Infinity } = bounds;
  const format = (n: number): string => formatQuantity({ dimension, value: n });
  if (value < min)
    return addError(context, `${format(value)} is too small (minimum ${format(min)})`);
  if (value > max)
    return addError(context, `${format(value)} is too large (maximum ${format(max)})`);
  return value;
}

function maximum(bounds: QuantityBounds): { readonly maximum?: number } {
  return bounds.max === undefined ? {} : { maximum: bounds.max };
}

/** Yields zod's NEVER, typed as the number that the caller would have returned. */
function addError(context: z.RefinementCtx, message: string): number {
  context.addIssue({ code: 'custom', message });
  return z.NEVER;
}
