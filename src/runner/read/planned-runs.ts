import type { Scenario } from '../../scenario/read-scenario.ts';
import { expandSweep, type SweepCell, type SweepOptions } from '../../scenario/sweep.ts';
import type { PlacementRequest } from '../driver.ts';
import type { RunRequest } from '../run.ts';
import { planScenario, type PlanFromFiles, type LabInputs } from './read-plan.ts';

/** One run of a batch: a scenario with a seed and parameters. */
export interface PlannedRun {
  /** For example, `flaky-wan[loss=30%] seed 3`. */
  readonly label: string;
  /** The name of the run directory, such as `flaky-wan-loss=30%-3`. */
  readonly name: string;
  readonly inputs: Omit<PlanFromFiles, 'scenario'> & {
    readonly scenario: Pick<Scenario, 'file' | 'text'>;
  };
  /** The parameters of this run, from `--set` and the sweep. */
  readonly set: Readonly<Record<string, string>>;
  /** The image replacements from `--image`. */
  readonly images: Readonly<Record<string, string>>;
  /** For a rerun: the settings of the original run, which override those of the command. */
  readonly originalSettings?:
    (Pick<PlacementRequest, 'driver' | 'kernel' | 'clock'> & Pick<RunRequest, 'noFaults'>) | undefined;
}

/** Plans all requested runs of a scenario. Every run is planned before the first one starts. */
export async function planRuns(
  scenario: Scenario,
  { driver, images, host, ...sweep }: SweepOptions & LabInputs,
): Promise<PlannedRun[]> {
  const plannedRuns: PlannedRun[] = [];
  for (const combination of expandSweep(scenario, sweep)) {
    plannedRuns.push(await planRun(scenario, combination, { driver, images, host }));
  }
  return plannedRuns;
}

/** Gives each run a unique directory name. Two scenario files can have the same name, for example after copying. */
export function withUniqueNames(plannedRuns: readonly PlannedRun[]): readonly PlannedRun[] {
  const reservedNames = new Set(plannedRuns.map(({ name }) => name));
  const usedNames = new Set<string>();
  return plannedRuns.map((plannedRun) => {
    if (!usedNames.has(plannedRun.name)) {
      usedNames.add(plannedRun.name);
      return plannedRun;
    }
    let suffix = 2;
    while (reservedNames.has(`${plannedRun.name}-${suffix}`)) suffix += 1;
    const name = `${plannedRun.name}-${suffix}`;
    reservedNames.add(name);
    return {
      ...plannedRun,
      name,
      label: `${plannedRun.label} (${plannedRun.inputs.scenario.file})`,
    };
  });
}

/** Plans a single run of a scenario, regardless of its sweep. */
export async function planRun(
  scenario: Scenario,
  { params: set, values, seed }: SweepCell,
  { driver, images = {}, host }: LabInputs,
): Promise<PlannedRun> {
  const assignments = formatAssignments(set);
  const variant = assignments.length === 0 ? '' : `[${assignments.join(',')}]`;
  return {
    label: `${scenario.data.name}${variant} seed ${seed}`,
    name: [scenario.data.name, ...assignments.map(toFileName), seed].join('-'),
    inputs: await planScenario(scenario, { driver, images, host, set: values, seed }),
    set,
    images,
  };
}

/** Formats parameters or image replacements as NAME=VALUE, as on the command line. */
export function formatAssignments(values: Readonly<Record<string, string>>): string[] {
  return Object.entries(values).map(([name, value]) => `${name}=${value}`);
}

function toFileName(text: string): string {
  return text.replaceAll(/[^A-Za-z0-9=%._+-]/g, '_');
}

export function createRunRequest(
  { name, inputs, set, images }: PlannedRun,
  placement: PlacementRequest,
  { noFaults, pauseAt }: Pick<RunRequest, 'noFaults' | 'pauseAt'>,
): RunRequest {
  const { plan, scenario, labText } = inputs;
  return {
    name,
    plan,
    scenarioText: scenario.text,
    labText,
    place: placement,
    noFaults,
    pauseAt,
    command: [
      ...['chaos', 'run', plan.file, '--seed', plan.seed.toString()],
      ...formatAssignments(set).flatMap((assignment) => ['--set', assignment]),
      ...formatAssignments(images).flatMap((assignment) => ['--image', assignment]),
    ],
  };
}
