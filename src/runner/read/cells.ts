import type { Scenario } from '../../scenario/read-scenario.ts';
import { expandSweep, type SweepCell, type SweepOptions } from '../../scenario/sweep.ts';
import type { AskedPlace } from '../driver.ts';
import type { AskedRun } from '../run.ts';
import { planOf, type PlanFromFiles, type LabInputs } from './read-plan.ts';

/** One run of many: a scenario with a seed and parameters. */
export interface Cell {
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
    (Pick<AskedPlace, 'driver' | 'kernel' | 'clock'> & Pick<AskedRun, 'noFaults'>) | undefined;
}

/** The runs that a scenario is asked for; every one is planned before the first starts. */
export async function cellsOf(
  scenario: Scenario,
  { driver, images, host, ...sweep }: SweepOptions & LabInputs,
): Promise<Cell[]> {
  const cells: Cell[] = [];
  for (const one of expandSweep(scenario, sweep)) {
    cells.push(await cellOf(scenario, one, { driver, images, host }));
  }
  return cells;
}

/** Each has a directory of its own: two files may give one name, as a copy does that nobody renamed. */
export function withOwnNames(cells: readonly Cell[]): readonly Cell[] {
  const taken = new Set(cells.map(({ name }) => name));
  const seen = new Set<string>();
  return cells.map((cell) => {
    if (!seen.has(cell.name)) {
      seen.add(cell.name);
      return cell;
    }
    let count = 2;
    while (taken.has(`${cell.name}-${String(count)}`)) count += 1;
    const name = `${cell.name}-${String(count)}`;
    taken.add(name);
    return { ...cell, name, label: `${cell.label} (${cell.inputs.scenario.file})` };
  });
}

/** One run of a scenario, whatever else its file sweeps. */
export async function cellOf(
  scenario: Scenario,
  { params: set, values, seed }: SweepCell,
  { driver, images = {}, host }: LabInputs,
): Promise<Cell> {
  const assigned = Object.entries(set).map(([name, value]) => `${name}=${value}`);
  const variant = assigned.length === 0 ? '' : `[${assigned.join(',')}]`;
  return {
    label: `${scenario.data.name}${variant} seed ${seed}`,
    name: [scenario.data.name, ...assigned.map(fileName), seed].join('-'),
    inputs: await planOf(scenario, { driver, images, host, set: values, seed }),
    ...{ set, images },
  };
}

function fileName(text: string): string {
  return text.replaceAll(/[^A-Za-z0-9=%._+-]/g, '_');
}

/** What a cell asks of its run. */
export function askedRun(
  { name, inputs, set, images }: Cell,
  place: AskedPlace,
  { noFaults, pauseAt }: Pick<AskedRun, 'noFaults' | 'pauseAt'>,
): AskedRun {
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
