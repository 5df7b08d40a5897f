import { statSync } from 'node:fs';
import { defineCommand } from '../command.ts';
import { driverOption, imageOption, parseAssignments, setOption } from '../common-arguments.ts';
import { combineExitCodes, EXIT } from '../exit-code.ts';
import type { Io } from '../io.ts';
import { isLabFile } from '../lab/lab-or-scenario.ts';
import { readLab } from '../../runner/read/read-lab.ts';
import { mergeEqualNotices, type Topology } from '../../lab/topology.ts';
import type { Plan } from '../../plan/plan.ts';
import { findPitfalls } from '../../plan/pitfalls.ts';
import type { Scenario } from '../../scenario/read-scenario.ts';
import { expandSweep, type SweepOptions } from '../../scenario/sweep.ts';
import { checkFaultRequirements } from '../../runner/check-faults.ts';
import { findScenarios } from '../run/batch/find-scenarios.ts';
import { planScenario, type LabInputs } from '../../runner/read/read-plan.ts';
import { checkDriver, resolveDriver } from '../../runner/driver.ts';
import { printError } from '../print-error.ts';

export const command = defineCommand({
  name: 'validate',
  about: 'check scenarios and their labs without starting anything',
  positionals: [
    {
      name: 'file',
      about: 'scenarios, labs, or directories of scenarios',
      required: true,
      variadic: true,
      file: true,
    },
  ],
  options: {
    set: setOption,
    image: imageOption,
    driver: driverOption,
  },
  examples: [['chaos validate scenarios/', 'validate all scenarios in a directory']],
  labHostMode: 'pass-connection',
  async run({ file, set, image, driver }, io, host) {
    await checkDriver({ driver });
    const values = parseAssignments(set);
    const images = parseAssignments(image, '--image');
    const labPaths = file.filter(isReadableLabFile);
    const labExitCodes = labPaths.map((path) =>
      runAndReportError(io, () => {
        printLabNotes(readLab(path, {}, driver, images, host).topology, io);
        io.out(`${path}: valid\n`);
      }),
    );
    const scenarioPaths = file.filter((path) => !labPaths.includes(path));
    const { scenarios, rejected } = findScenarios(scenarioPaths, [], io);
    const exitCodes = [...(await Promise.all(labExitCodes)), ...rejected.map(({ code }) => code)];
    for (const scenario of scenarios) {
      const code = await runAndReportError(io, async () => {
        const plans = await planVariants(scenario, { set: values, images, driver, host });
        const [firstPlan] = plans;
        if (firstPlan !== undefined) {
          printLabNotes(firstPlan.topology, io);
          printScenarioWarnings(firstPlan, io);
        }
        for (const plan of plans) {
          resolveDriver(plan.topology, { driver });
          checkFaultRequirements(plan);
        }
        io.out(`${scenario.file}: valid\n`);
      });
      exitCodes.push(code);
    }
    return combineExitCodes(exitCodes);
  },
});

/** The maximum number of plans to validate for one parameter sweep. More plans are unlikely to reveal another error. */
const MAX_PLANS = 500;

/**
 * Returns one plan per parameter combination that `chaos run` would use. Seeds are ignored, because they only affect
 * random choices.
 */
async function planVariants(
  scenario: Scenario,
  { set, ...inputs }: Pick<SweepOptions, 'set'> & LabInputs,
): Promise<Plan[]> {
  const variants = new Map(expandSweep(scenario, { set }).map((variant) => [JSON.stringify(variant.params), variant]));
  const plans: Plan[] = [];
  for (const { values, seed } of [...variants.values()].slice(0, MAX_PLANS)) {
    plans.push((await planScenario(scenario, { ...inputs, set: values, seed })).plan);
  }
  return plans;
}

function printLabNotes({ file, notHonoured, drawing }: Topology, io: Io): void {
  if (drawing?.problem !== undefined) io.err(`${file}: note: ${drawing.problem}\n`);
  for (const { node, key, message, driver } of mergeEqualNotices(notHonoured)) {
    const location = node === undefined ? key : `${node}: ${key}`;
    const driverNote = driver === undefined ? '' : ` (this applies to the ${driver} driver)`;
    io.err(`${file}: note: ${location}: ${message}${driverNote}\n`);
  }
}

function printScenarioWarnings(plan: Plan, io: Io): void {
  for (const { position, message, hint } of findPitfalls(plan)) {
    const { file, line, column } = position;
    io.err(`${file}:${line}:${column}: note: ${message}\n  hint: ${hint}\n`);
  }
}

/** Runs `body`, prints any error, and returns the exit code. */
async function runAndReportError(io: Io, body: () => void | Promise<void>): Promise<number> {
  try {
    await body();
    return EXIT.pass;
  } catch (error) {
    return printError(error, io);
  }
}

function isReadableLabFile(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true && isLabFile(path);
  } catch {
    // The error is reported when the file is read again.
    return false;
  }
}
