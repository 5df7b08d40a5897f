import { z } from 'zod';
import { count, duration } from '../scenario/units.ts';

/** Parameters that several kinds have. */

/** Of nodes or links; without it a kind watches all that it can. */
export const nameListParam: z.ZodOptional<z.ZodArray<z.ZodString>> = z
  .array(z.string())
  .min(1)
  .optional();

export const DEFAULT_POLL_NS = 1_000_000_000;

/** How often each of `whom` is asked, ns. */
export function pollParam(target: string): z.ZodType<number> {
  return duration({ min: 100_000_000, max: 60_000_000_000 })
    .default(DEFAULT_POLL_NS)
    .describe(`polling interval for each ${target}, 100ms to 60s (default 1s)`);
}

/** 10, or "100.10" in quotes: without them YAML reads a number, which has lost its last zero. */
export const vlanParam: z.ZodType<string> = z.union([
  z.string().regex(/^\d{1,4}\.\d{1,4}$/, 'expected a VLAN ID such as 10, or "100.10" for QinQ'),
  count({ min: 0, max: 4094 }).transform(String),
]);
