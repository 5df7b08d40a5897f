import type { Scenario } from '../../scenario/read-scenario.ts';
import { expandSweep, type SweepCell, type SweepOptions } from '../../scenario/sweep.ts';
import type { PlacementRequest } from '../driver.ts';
import type { RunRequest } from '../run.ts';
import { planScenario, type PlanFromFiles, type LabInputs } from './read-plan.ts';

/** One run of many: a scenario with a seed and parameters. */
export interface PlannedRun {
  /** `flaky-wan[loss=30%] seed 3` */
  readonly label: string;
  /** names its directory: `flaky-wan-loss=30%-3` */
  readonly name: string;
  readonly inputs: Omit<PlanFromFiles, 'scenario'> & {
    readonly scenario: Pick<Scenario, 'file' | 'text'>;
  };
  /** parameters of this cell, `--set` and sweep together */
  readonly set: Readonly<Record<string, string>>;
  /** `--image` */
  readonly images: Readonly<Record<string, string>>;
  /** of a run that is made again: where and how it ran, whatever is asked of the others */
  readonly asBefore?:
    | (Pick<PlacementRequest, 'driver' | 'kernel' | 'clock'> & Pick<RunRequest, 'noFaults'>)
    | undefined;
}

/** The runs that a scenario is asked for; every one is planned before the first starts. */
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

/** Each has a directory of its own: two files may give one name, as a copy does that nobody renamed. */
export function withUniqueNames(plannedRuns: readonly PlannedRun[]): readonly PlannedRun[] {
  const taken = new Set(plannedRuns.map(({ name }) => name));
  const usedNames = new Set<string>();
  return plannedRuns.map((plannedRun) => {
    if (!usedNames.has(plannedRun.name)) {
      usedNames.add(plannedRun.name);
      return plannedRun;
    }
    let count = 2;
    while (taken.has(`${plannedRun.name}-${String(count)}`)) count += 1;
    const name = `${plannedRun.name}-${String(count)}`;
    taken.add(name);
    return {
      ...plannedRun,
      name,
      label: `${plannedRun.label} (${plannedRun.inputs.scenario.file})`,
    };
  });
}

/** One run of a scenario, whatever else its file sweeps. */
export async function planRun(
  scenario: Scenario,
  { params: set, values, seed }: SweepCell,
  { driver, images = {}, host }: LabInputs,
): Promise<PlannedRun> {
  const assigned = Object.entries(set).map(([name, value]) => `${name}=${value}`);
  const variant = assigned.length === 0 ? '' : `[${assigned.join(',')}]`;
  return {
    label: `${scenario.data.name}${variant} seed ${seed}`,
    name: [scenario.data.name, ...assigned.map(toFileName), seed].join('-'),
    inputs: await planScenario(scenario, { driver, images, host, set: values, seed }),
    ...{ set, images },
  };
}

function toFileName(text: string): string {
  return text.replaceAll(/[^A-Za-z0-9=%._+-]/g, '_');
}

/** What a cell asks of its run. */
export function createRunRequest(
  { name, inputs, set, images }: PlannedRun,
  place: PlacementRequest,
  { noFaults, pauseAt }: Pick<RunRequest, 'noFaults' | 'pauseAt'>,
): RunRequest {
  const { plan, scenario, labText } = inputs;
  const options = (option: string, values: Readonly<Record<string, string>>): readonly string[] =>
    Object.entries(values).flatMap(([key, value]) => [option, `${key}=${value}`]);
  return {
    ...{ name, plan, scenarioText: scenario.text, labText, place, noFaults, pauseAt },
    command: [
      ...['chaos', 'run', plan.file, '--seed', plan.seed.toString()],
      ...options('--set', set),
      ...options('--image', images),
    ],
  };
}
