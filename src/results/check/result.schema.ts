// The parts of a result that report.json stores unchanged.
import { z } from 'zod';

/** One statement that a run must show to pass, and what became of it. */
export const claimSchema = z.strictObject({
  id: z.string(),
  about: z.enum(['end', 'inputs', 'check', 'step', 'host', 'log', 'fault', 'lab', 'cleanup']),
  name: z.string().optional().describe('The name of the check or the ID of the step.'),
  definition: z.string(),
  outcome: z
    .enum(['pass', 'fail', 'inconclusive', 'invalid'])
    .describe("'invalid' is a failed precondition, which makes the checks inconclusive."),
  cause: z
    .string()
    .describe("A tag for the cause of the outcome, such as 'slow-host' or 'no-failover'. Later versions may add tags."),
  reason: z.string().optional().describe('The cause as text, if there is a problem.'),
  isDecisive: z.boolean().optional().describe('Marks the claim that explains the outcome of the run.'),
});

/**
 * How complete a measure's value is:
 * - partial: part of the window was not observed, so a time or a count is only a lower bound.
 * - unknown: there is no value.
 * - no-change, no-reroute, not-converged: a convergence measure has no value for this reason.
 */
export const measureStatusSchema = z.enum(['exact', 'partial', 'unknown', 'no-change', 'no-reroute', 'not-converged']);

/** One measured quantity of a link fault, such as its loss or delay, in one direction. */
export const verificationSchema = z.strictObject({
  link: z.string(),
  direction: z.enum(['a>b', 'b>a']),
  way: z.string().describe("The direction as text, such as 'sw-a:eth3 -> sw-b:eth3'."),
  quantity: z.string(),
  asked: z.number().nullable().describe('The configured value: a ratio from 0 to 1, ns or bit/s.'),
  measured: z.number().nullable().describe('The measured value, in the same unit as `asked`.'),
  interval: z
    .tuple([z.number(), z.number()])
    .readonly()
    .nullable()
    .describe(
      'The confidence interval of the measured value: 99.9 % for a ratio, 99.99999 % for delay, jitter and rate. null if there is none.',
    ),
  seen: z.int().describe('The number of packets that reached the fault.'),
  hit: z.int().describe('The number of packets that the fault affected. For delay, jitter and rate, the sample size.'),
  judged: z
    .enum(['as-asked', 'off', 'nothing-met-it', 'not-counted', 'not-reached'])
    .describe(
      'In this order: the value matches, it differs, no frame reached the fault, it could not be measured, the traffic stayed below a rate limit.',
    ),
});

/** One random effect of a link fault that packets have reached. */
export const randomEffectSchema = z.strictObject({
  step: z.string().describe('The ID of the step, or of its first repetition.'),
  fault: z.int().describe('The index of the fault in the step.'),
  effect: z.enum(['loss', 'duplication', 'corruption', 'reordering']),
  missProbability: z
    .number()
    .describe('The probability that it hit no packet. It is 0 or 1 for loss and duplication, which are counted.'),
  isRequired: z.boolean().describe('True if a miss prevents a pass, as for a burst loss without `may-be-idle`.'),
});

/** Whether the host was fast enough for a valid run. */
export const hostAxisSchema = z.strictObject({
  outcome: z
    .enum(['valid', 'spoiled', 'unknown'])
    .describe('`spoiled` means that a host problem made the run invalid.'),
  problems: z.array(z.string()),
  stalledMs: z.number(),
  lateMaxMs: z.number(),
  lateCount: z.int(),
});
