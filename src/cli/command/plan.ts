import { toSafeJson } from '../../errors/chaos-error.ts';
import { describePlan } from '../../plan/describe/describe-plan.ts';
import { driverOption, imageOption, parseAssignments, seedOption, setOption } from '../common-arguments.ts';
import { resolveScenario } from '../resolve-scenario.ts';
import { defineCommand } from '../command.ts';
import { readPlan } from '../../runner/read/read-plan.ts';
import { checkDriver, resolveDriver } from '../../runner/driver.ts';

function formatSweepLine(sweptParams: readonly string[]): string {
  if (sweptParams.length === 0) return '';
  return `sweep     chaos run repeats this scenario with different values for ${sweptParams.join(', ')}; this plan shows a single run\n`;
}

export const command = defineCommand({
  name: 'plan',
  about: 'show the resolved timeline of a scenario without starting anything (a dry run)',
  positionals: [{ name: 'file', about: 'a scenario', required: true, file: true }],
  options: {
    seed: seedOption,
    set: setOption,
    image: imageOption,
    driver: driverOption,
    json: { type: 'boolean', about: 'print the plan as JSON, as it is stored in run.json' },
  },
  examples: [['chaos plan flaky-wan.yml', 'show each step and its start time']],
  labHostMode: 'pass-connection',
  async run({ file, seed, set, image, driver, json }, io, host) {
    await checkDriver({ driver });
    const { plan, scenario } = await readPlan(resolveScenario(file, io), {
      ...(seed !== undefined && { seed }),
      set: parseAssignments(set),
      images: parseAssignments(image, '--image'),
      driver,
      host,
    });
    resolveDriver(plan.topology, { driver });
    if (json) io.out(toSafeJson(plan));
    else io.out(`${describePlan(plan).trimEnd()}\n${formatSweepLine(Object.keys(scenario.data.sweep ?? {}))}`);
    return 0;
  },
});
