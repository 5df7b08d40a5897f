import { z } from 'zod';
import { commandWordSchema } from '../units.ts';
import type { Stored } from '../../../base/collections/stored.ts';
import {
  conditionField,
  identifierField,
  durationField,
  timePointField,
  countField,
  onlyField,
  oneOrMore,
} from './schema-fields.ts';

/** One step of the timeline. Any other key is a fault kind, with its parameters and target. */
export type StepData = Stored<typeof stepSchema>;
export type UntilData = Extract<StepData['until'], object>;

/** Window names and keywords that cannot be step IDs. */
export const reservedStepIds: readonly string[] = [
  'run',
  'baseline',
  'recovery',
  'ready',
  'fault',
  'settled',
  'each',
  'step',
  'and',
  'or',
  'not',
  'in',
  'true',
  'false',
];

const stepShape = {
  id: identifierField
    .refine((id) => !reservedStepIds.includes(id), {
      error: (issue) => `'${String(issue.input)}' is a reserved word and cannot be a step id`,
    })
    .describe('the step name, which windows and other steps refer to'),
  about: z.string().optional().describe('what the step simulates'),
  at: timePointField
    .optional()
    .describe(
      'the start time: a duration after the lab is ready, or a time relative to a step such as STEP.start + 5s',
    ),
  after: timePointField.optional().describe('start after another step ends, such as STEP + 20s'),
  when: z
    .strictObject({
      that: oneOrMore(conditionField).describe('a condition, or a list of conditions that must all be true'),
      hold: durationField.optional().describe('how long the conditions must stay true (default: 0s)'),
      after: timePointField.optional().describe('when to start checking (default: when the lab is ready)'),
      'at-most': durationField.optional().describe('how long to wait before giving up (default: 2m)'),
    })
    .optional()
    .describe('start when a condition is true'),
  for: durationField.optional().describe('how long the step lasts; optional for a one-off fault, such as restart'),
  until: z
    .union([
      timePointField,
      z.strictObject({
        that: oneOrMore(conditionField).describe('a condition, or a list of conditions that must all be true'),
        hold: durationField.optional().describe('how long the conditions must stay true (default: 0s)'),
        'at-most': durationField.describe('end the step after this time, even if the conditions are false'),
      }),
    ])
    .optional()
    .describe('end the step at a point in time, or when a condition is true'),
  keep: z.boolean().optional().describe("keep the step's link faults active after the step, until the run ends"),
  'may-be-idle': z
    .boolean()
    .optional()
    .describe(
      'let the run pass if a fault meets nothing, such as no matching packet, or if a burst loss hits no packet',
    ),
  flap: z
    .strictObject({
      on: durationField.describe(
        'how long the fault is active each time: a duration, or a distribution such as exp(2s)',
      ),
      off: durationField.describe('how long the fault is cleared each time, in the same form'),
    })
    .optional()
    .describe("repeatedly activate the fault for 'on' and clear it for 'off'; it is cleared at the end"),
  times: countField.optional().describe('the number of repetitions; their windows are id[1], id[2], ...'),
  every: durationField.optional().describe('the interval between the starts of two repetitions'),
  faults: z
    .array(z.record(z.string(), z.unknown()))
    .min(1, 'a step needs at least one fault')
    .optional()
    .describe('several faults that start and end together'),
  act: z
    .strictObject({
      argv: z.array(commandWordSchema).min(1).describe('the program and its arguments, run without a shell'),
      as: z.union([z.string(), z.record(z.string(), z.unknown())]).describe('the node that runs the command'),
      rc: z.int().min(0).max(255).optional().describe('the expected exit code (default: 0)'),
      within: durationField
        .optional()
        .describe('the timeout, after which the command is killed and the action fails (default: 1m)'),
    })
    .optional()
    .describe('an operator action: runs a command, which chaos does not undo'),
  guard: z
    .strictObject({
      name: identifierField.optional().describe('the name in the signal guard.<name> (default: the step id)'),
      when: oneOrMore(conditionField).describe('the condition, which is checked while the step is active'),
      for: durationField.optional().describe('how long the condition must stay true (default: 0s)'),
      then: z.enum(['heal', 'stop']).describe('heal: end this step; stop: end all steps and start no more'),
    })
    .optional()
    .describe('a safety limit that ends the step early when a condition is true'),
  only: onlyField
    .optional()
    .describe(
      'include this step only in this variant, or only if a condition on the parameters is true, such as $loss > 10%',
    ),
};

export const stepSchema = z.looseObject(stepShape);

/** The keys of a step that are not fault kinds. */
export const stepKeys: readonly string[] = Object.keys(stepShape);
