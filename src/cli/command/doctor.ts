import { ChaosError } from '../../base/errors/chaos-error.ts';
import type { Plan } from '../../experiment/plan/plan.ts';
import { planScenario, type LabInputs } from '../../orchestration/runner/read/read-plan.ts';
import { defineCommand } from '../command.ts';
import { runRemoteCommand } from '../remote-command.ts';
import { runDoctor } from '../run-doctor.ts';
import type { Io } from '../io.ts';
import { withCaller } from '../process-signals.ts';
import { findScenarios } from '../../orchestration/batch/planning/find-scenarios.ts';
import { selectVariants } from '../../input/scenario/variants.ts';
import { createScenarioPrinter } from '../run/plan-context.ts';

export const command = defineCommand({
  about: 'check that this machine can run labs, and show how to install missing requirements',
  positionals: [
    {
      name: 'file',
      about: 'check only the requirements of these scenarios',
      required: false,
      variadic: true,
    },
  ],
  options: {
    driver: {
      type: 'string',
      value: 'NAME',
      about: 'the lab driver to check; containerlab has more requirements',
      default: 'netns',
      choices: ['netns', 'containerlab'],
    },
    fix: { type: 'boolean', about: 'print and run the commands that install missing requirements' },
    json: { type: 'boolean', about: 'print the result as JSON' },
  },
  examples: [['chaos doctor --fix scenarios/flaky-wan.yml', 'install the requirements of this scenario']],
  labHostMode: 'pass-connection',
  async run({ file, driver, fix, json }, io, host) {
    const plans = file.length === 0 ? undefined : await loadPlans(file, { driver, host }, io);
    if (host === undefined) return runDoctor({ plans, driver, fix, json }, io);
    for (const { topology } of plans ?? []) {
      await withCaller(io, (caller) => host.installImages(topology, { driver, kernel: 'embedded' }, caller));
    }
    const { description, commandSuffix } = host.connection;
    const connection = { about: description, commandSuffix };
    return runRemoteCommand(host, { type: 'doctor', plans, driver, fix, json, connection }, io);
  },
});

async function loadPlans(files: readonly string[], inputs: LabInputs, io: Io): Promise<Plan[]> {
  const { scenarios, rejected } = findScenarios(files, [], createScenarioPrinter(io));
  if (rejected.length > 0) throw new ChaosError('invalid', 'a scenario cannot be read (see above)');
  const plans: Plan[] = [];
  for (const scenario of scenarios) {
    for (const set of selectVariants(scenario.data, {}))
      plans.push((await planScenario(scenario, { ...inputs, set })).plan);
  }
  return plans;
}
