import { z } from 'zod';
import { jsonText } from '../../errors.ts';
import { describePlan } from '../../plan/describe/describe-plan.ts';
import { resolveScenario } from '../named-scenario.ts';
import { defineCommand, type Command } from '../command.ts';
import { readPlan } from '../../runner/read/read-plan.ts';
import { checkDriver, driverFor } from '../../runner/driver.ts';
import { assignment, driverOption, imageOption, readAssignments } from '../run/run-settings.ts';

const schema = z.object({
  file: z.string(),
  seed: z
    .string()
    .regex(/^\d{1,15}$/, 'expected a whole number')
    .optional(),
  set: z.array(assignment).default([]),
  image: z.array(assignment).default([]),
  driver: z.string().default('netns'),
  json: z.boolean().default(false),
});

function sweepLine(swept: readonly string[]): string {
  if (swept.length === 0) return '';
  return `sweep     chaos run repeats this scenario with different values for ${swept.join(', ')}; this plan shows a single run\n`;
}

export const command: Command = defineCommand({
  name: 'plan',
  about: 'show the resolved timeline of a scenario without starting anything (a dry run)',
  positionals: [{ name: 'file', about: 'a scenario', required: true, file: true }],
  options: {
    seed: { type: 'string', value: 'N', about: 'the random seed (default: 1)' },
    set: { type: 'list', value: 'NAME=VALUE', about: 'set a scenario parameter' },
    image: imageOption,
    driver: driverOption,
    json: { type: 'boolean', about: 'print the plan as JSON, as it is stored in run.json' },
  },
  examples: [['chaos plan flaky-wan.yml', 'show each step and its start time']],
  schema,
  onLabHost: 'parts',
  async run({ file, seed, set, image, driver, json }, io, host) {
    await checkDriver({ driver });
    const { plan, scenario } = await readPlan(resolveScenario(file, io), {
      ...(seed !== undefined && { seed: Number(seed) }),
      set: readAssignments(set),
      images: readAssignments(image, '--image'),
      driver,
      host,
    });
    driverFor(plan.topology, { driver });
    if (json) io.out(jsonText(plan));
    else
      io.out(
        `${describePlan(plan).trimEnd()}\n${sweepLine(Object.keys(scenario.data.sweep ?? {}))}`,
      );
    return 0;
  },
});
