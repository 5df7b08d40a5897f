import { statSync } from 'node:fs';
import { attempt } from '../../base/errors/catch-error.ts';
import { unique } from '../../base/collections/lists.ts';
import { defineCommand } from '../command.ts';
import { warnAboutSingleSeed } from '../single-seed.ts';
import { driverOption, imageOption, labFileOptions, setOption, variantsOption } from '../common-arguments.ts';
import { identifyRun, parseAssignments } from '../../orchestration/runner/read/planned-runs.ts';
import { combineExitCodes, EXIT, exitCodeForError } from '../../orchestration/runner/exit-code.ts';
import type { Io } from '../io.ts';
import { rejectLabFileOptions } from '../lab/lab-or-scenario.ts';
import { isLabFile } from '../../orchestration/runner/read/is-lab-file.ts';
import { readLab } from '../../orchestration/runner/read/read-lab.ts';
import { mergeEqualNotices, type Topology } from '../../model/topology/topology.ts';
import type { Plan } from '../../experiment/plan/plan.ts';
import { describeDeployment } from '../../experiment/plan/describe/describe-attached.ts';
import { findLinkPitfalls } from '../../experiment/plan/link-pitfalls.ts';
import { findLedgerPitfalls } from '../../experiment/plan/ledger-pitfalls.ts';
import { findPitfalls, type ScenarioPitfall } from '../../experiment/plan/pitfalls.ts';
import { findMisspelledParams } from '../../input/scenario/template/replace-params.ts';
import { hasRandomTimes } from '../../experiment/plan/steps/step-hints.ts';
import type { Scenario } from '../../input/scenario/read-scenario.ts';
import { expandSweep, type SweepCell, type SweepOptions } from '../../input/scenario/sweep.ts';
import { checkFaultRequirements } from '../../orchestration/runner/check-faults.ts';
import { describeNameClash, findScenarios } from '../../orchestration/batch/planning/find-scenarios.ts';
import { planScenario } from '../../orchestration/runner/read/read-plan.ts';
import { checkDriver, resolveDriver } from '../../orchestration/runner/driver.ts';
import { printError } from '../print-error.ts';
import { selectVariants } from '../../input/scenario/variants.ts';
import { createScenarioPrinter } from '../run/plan-context.ts';
import { readRunSecrets } from '../../orchestration/runner/directory/read-run-secrets.ts';
import { createMasker } from '../../experiment/secrets/masker.ts';
import { findLabSecrets } from '../../experiment/secrets/find-in-data.ts';

export const command = defineCommand({
  about: 'check scenarios and their labs without starting anything',
  positionals: [
    {
      name: 'file',
      about: 'scenarios, labs, or directories of scenarios',
      required: true,
      variadic: true,
    },
  ],
  options: {
    seeds: { type: 'string', value: 'A..B', about: 'check the random times and targets of each seed, such as 1..20' },
    set: setOption,
    variant: variantsOption,
    image: imageOption,
    ...labFileOptions,
    driver: driverOption,
  },
  examples: [['chaos validate scenarios/', 'validate all scenarios in a directory']],
  labHostMode: 'pass-connection',
  async run({ file, seeds, set, variant, image, setup, without, driver }, io, host) {
    await checkDriver({ driver });
    warnAboutSingleSeed(seeds, io);
    const values = parseAssignments(set);
    const images = parseAssignments(image, '--image');
    const labPaths = file.filter(isReadableLabFile);
    const scenarioPaths = file.filter((path) => !labPaths.includes(path));
    for (const path of scenarioPaths) rejectLabFileOptions(path, { setup, without });
    const labExitCodes = labPaths.map((path) =>
      runAndReportError(io, () => {
        const { topology } = readLab(path, {}, driver, { images, setup, without }, host);
        const mask = createMasker(findLabSecrets(topology));
        printLabNotes(topology, (note) => io.err(mask(note)));
        io.out(`${path}: valid\n`);
      }),
    );
    const { scenarios, rejected } = findScenarios(scenarioPaths, [], createScenarioPrinter(io));
    const exitCodes = [
      ...(await Promise.all(labExitCodes)),
      ...rejected.map(({ error }) => exitCodeForError(error.code)),
    ];
    for (const scenario of scenarios) {
      const clash = describeNameClash(scenario, scenarios);
      if (clash !== undefined) io.err(`${scenario.file}: note: ${clash}, so chaos run cannot run both\n`);
      let runSettings: readonly string[] = [];
      const code = await runAndReportError(io, async () => {
        const cells = selectVariants(scenario.data, values, variant).flatMap((assignments) => [
          ...selectCells(scenario, { set: assignments, seeds }).entries(),
        ]);
        const printNote = createNotePrinter(io);
        for (const [index, cell] of cells) {
          runSettings = [
            ...identifyRun(scenario, cell).variant.filter((each) => !Object.hasOwn(values, each.split('=')[0]!)),
            ...(index > 0 ? [`seed ${cell.seed}`] : []),
          ];
          const planned = await planScenario(scenario, { images, driver, host, set: cell.values, seed: cell.seed });
          const { plan } = planned;
          if (index === 0) {
            const { mask } = readRunSecrets({ ...planned, scenarioText: scenario.text });
            printLabNotes(plan.topology, (note) => printNote(mask(note)));
            printScenarioWarnings(scenario, plan, (note) => printNote(mask(note)));
          }
          // A swept parameter can change the links.
          printPitfalls(findLinkPitfalls(plan), printNote);
          resolveDriver(plan.topology, { driver });
          checkFaultRequirements(plan);
        }
        io.out(`${scenario.file}: valid\n`);
      });
      if (code !== EXIT.pass && runSettings.length > 0) io.err(`  found with ${runSettings.join(', ')}\n`);
      exitCodes.push(code);
    }
    return combineExitCodes(exitCodes);
  },
});

/** The maximum number of plans to validate for one variant. More plans are unlikely to reveal another error. */
const MAX_PLANS = 500;

/**
 * Returns the runs to plan: all of them with `--seeds`, and otherwise one per parameter combination. The other seeds of
 * the file follow if the timeline has random times.
 */
function selectCells(scenario: Scenario, options: Pick<SweepOptions, 'set' | 'seeds'>): readonly SweepCell[] {
  const cells = expandSweep(scenario, options);
  if (options.seeds !== undefined) return cells;
  const onePerCombination = new Map(cells.map((cell) => [JSON.stringify(cell.params), cell])).values();
  const otherSeeds = scenario.data.timeline?.some(hasRandomTimes) === true ? cells : [];
  return unique([...onePerCombination, ...otherSeeds]).slice(0, MAX_PLANS);
}

/** Returns a function that prints each note once, because the variants of a scenario share most of their notes. */
function createNotePrinter(io: Io): Io['err'] {
  const printed = new Set<string>();
  return (note) => {
    if (!printed.has(note)) io.err(note);
    printed.add(note);
  };
}

function printLabNotes({ file, notHonoured, drawing, attached }: Topology, print: Io['err']): void {
  if (attached?.deploy !== undefined) print(`${file}: note: ${describeDeployment(attached)}\n`);
  if (drawing?.problem !== undefined) print(`${file}: note: ${drawing.problem}\n`);
  for (const { node, key, message, driver } of mergeEqualNotices(notHonoured)) {
    const location = node === undefined ? key : `${node}: ${key}`;
    const driverNote = driver === undefined ? '' : ` (this applies to the ${driver} driver)`;
    print(`${file}: note: ${location}: ${message}${driverNote}\n`);
  }
}

function printScenarioWarnings(scenario: Scenario, plan: Plan, print: Io['err']): void {
  const { template } = scenario;
  const misspelled = template === undefined ? [] : findMisspelledParams(template, Object.keys(plan.params));
  printPitfalls(
    [...misspelled, ...findSeedPitfalls(scenario), ...findPitfalls(plan), ...findLedgerPitfalls(plan)],
    print,
  );
}

function findSeedPitfalls({ data, document }: Scenario): readonly ScenarioPitfall[] {
  const seed = data.sweep?.['seeds'];
  if (typeof seed !== 'number' || seed < 2) return [];
  const [message, hint] = [`seeds: ${seed} selects only seed ${seed}`, `for ${seed} seeds, write seeds: 1..${seed}`];
  return [{ position: document.positionOf(['sweep', 'seeds']), message, hint }];
}

function printPitfalls(pitfalls: readonly ScenarioPitfall[], print: Io['err']): void {
  for (const { position, message, hint } of pitfalls) {
    const { file, line, column } = position;
    print(`${file}:${line}:${column}: note: ${message}\n  hint: ${hint}\n`);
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
  // An error is reported when the file is read again.
  return attempt(() => statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true && isLabFile(path)) ?? false;
}
