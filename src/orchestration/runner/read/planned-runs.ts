import type { Scenario } from '../../../input/scenario/read-scenario.ts';
import { WORST_CASE_VARIANT } from '../../../experiment/run-file/worst-case.schema.ts';
import { expandSweep, type SweepCell, type SweepOptions } from '../../../input/scenario/sweep.ts';
import type { RunRequest } from '../run.ts';
import { InputCache } from './input-cache.ts';
import { readLab } from './read-lab.ts';
import { locateScenarioLab, planScenario, type LabInputs } from './read-plan.ts';
import { withScenarioSecrets } from './with-secrets.ts';
import { attempt } from '../../../base/errors/catch-error.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { mapValues } from '../../../base/collections/map-values.ts';
import { isMasked } from '../../../base/text/secret-names.ts';
import {
  findScenarioSecrets,
  findSweptSecret,
  listOutsideValues,
} from '../../../experiment/secrets/scenario-secrets.ts';

/** Identifies one run of a batch in messages and reports: a scenario with a seed and parameters. */
export interface RunIdentity {
  /** The name of the run directory, such as `flaky-wan-loss=30%-3`. */
  readonly name: string;
  /** For example, `flaky-wan[loss=30%] seed 3`. */
  readonly label: string;
  readonly scenario: string;
  /** The scenario file. */
  readonly file: string;
  readonly seed: number;
  /** As in the run's report: the parameters from `--set` and the sweep without secrets, and `--worst-case`. */
  readonly variant: readonly string[];
}

/** A run that is planned on demand. A plan is a hundred times larger than this object. */
export interface ListedRun extends RunIdentity {
  readonly plan: () => Promise<RunRequest>;
}

/** The parts of a run request that do not come from the scenario. */
export type RequestSettings = Pick<
  RunRequest,
  'place' | 'noFaults' | 'hasOtherSeeds' | 'pauseAt' | 'keepsFrames' | 'keepsLab' | 'searchesWorstCase'
>;

/** Lists all requested runs of a scenario, without planning them. */
export function listRuns(
  scenario: Scenario,
  { images, host, installer, ...sweep }: SweepOptions & Omit<LabInputs, 'driver'>,
  settings: RequestSettings,
): ListedRun[] {
  const labInputs = { images, host, installer, cache: new InputCache() };
  const cells = expandSweep(scenario, { ...sweep, set: restoreSweptSecrets(scenario, sweep.set ?? {}) });
  const hasOtherSeeds = cells.some(({ seed }) => seed !== cells[0]?.seed);
  return cells.map((cell) => {
    const identity = identifyRun(scenario, cell);
    return {
      ...identity,
      ...(settings.searchesWorstCase && { variant: [...identity.variant, WORST_CASE_VARIANT] }),
      plan: () => planRun(scenario, cell, labInputs, { ...settings, ...(hasOtherSeeds && { hasOtherSeeds }) }),
    };
  });
}

/** Gives each run a unique directory name. Two scenario files can have the same name, for example after copying. */
export function withUniqueNames<Run extends ListedRun>(runs: readonly Run[]): readonly Run[] {
  const reservedNames = new Set(runs.map(({ name }) => name));
  const usedNames = new Set<string>();
  return runs.map((run) => {
    if (!usedNames.has(run.name)) {
      usedNames.add(run.name);
      return run;
    }
    let suffix = 2;
    while (reservedNames.has(`${run.name}-${suffix}`)) suffix += 1;
    const name = `${run.name}-${suffix}`;
    reservedNames.add(name);
    return { ...run, name, label: `${run.label} (${run.file})`, plan: async () => ({ ...(await run.plan()), name }) };
  });
}

/** Replaces a value such as `***2`, which a report shows for the second secret of a sweep. */
function restoreSweptSecrets(scenario: Scenario, set: Readonly<Record<string, string>>): Record<string, string> {
  return mapValues(set, (text, name) => findSweptSecret(scenario.written, name, text) ?? text);
}

/**
 * Puts the secrets from `--set` back into the assignments of a run that is repeated from its report.
 * @param given the assignments of the current command
 */
export function restoreSecrets(recorded: readonly string[], given: readonly string[]): readonly string[] {
  return recorded.map((each) => {
    const prefix = each.slice(0, each.indexOf('=') + 1);
    return (isMasked(each) && given.find((other) => other.startsWith(prefix))) || each;
  });
}

/** The seeds of a sweep share their parameters. */
const variantsByParams = new WeakMap<SweepCell['params'], readonly string[]>();

function formatVariant(scenario: Scenario, { params, values }: SweepCell): readonly string[] {
  if (Object.keys(params).length === 0) return [];
  if (!variantsByParams.has(params)) {
    const secrets = findScenarioSecrets(scenario, values, readLabSecrets(scenario, values));
    variantsByParams.set(params, formatAssignments(mapValues(params, (text, name) => secrets.formatParam(name, text))));
  }
  return variantsByParams.get(params)!;
}

/** A run gets its name before it is planned, but only the lab may show that a value from `--set` is a password. */
function readLabSecrets(scenario: Scenario, set: SweepCell['values']): readonly string[] | undefined {
  const texts = [...set.values()].filter((value) => typeof value === 'string');
  if (listOutsideValues(scenario.written, texts).length === 0) return undefined;
  // Planning reports the errors of a lab.
  return attempt(() => {
    const lab = locateScenarioLab(scenario, { set });
    if (lab === undefined) return undefined;
    const { topology } = readLab(lab.path, lab.environment, undefined, lab.changes);
    return withScenarioSecrets(topology, scenario, set).secrets?.values;
  });
}

export function identifyRun(scenario: Scenario, cell: SweepCell): RunIdentity {
  const [{ data, file }, { seed }] = [scenario, cell];
  const variant = formatVariant(scenario, cell);
  return {
    name: [data.name, ...variant.map(toFileName), seed].join('-'),
    label: `${data.name}${variant.length === 0 ? '' : `[${variant.join(',')}]`} seed ${seed}`,
    scenario: data.name,
    file,
    seed,
    variant,
  };
}

/** Plans a single run of a scenario, regardless of its sweep. */
export async function planRun(
  scenario: Scenario,
  cell: SweepCell,
  labInputs: Omit<LabInputs, 'driver'>,
  settings: RequestSettings,
): Promise<RunRequest> {
  const { name, seed } = identifyRun(scenario, cell);
  const { driver } = settings.place;
  const { plan, labText } = await planScenario(scenario, { ...labInputs, driver, set: cell.values, seed });
  return {
    name,
    plan,
    scenarioText: scenario.text,
    labText,
    ...settings,
    command: [
      ...['chaos', 'run', plan.file, '--seed', plan.seed.toString()],
      ...formatAssignments(cell.params).flatMap((assignment) => ['--set', assignment]),
      ...formatAssignments(labInputs.images ?? {}).flatMap((assignment) => ['--image', assignment]),
    ],
  };
}

/** Formats parameters or image replacements as NAME=VALUE, as on the command line. */
export function formatAssignments(values: Readonly<Record<string, string>>): string[] {
  return Object.entries(values).map(([name, value]) => `${name}=${value}`);
}

function toFileName(text: string): string {
  return text.replaceAll(/[^A-Za-z0-9=%._+-]/g, '_');
}

/** Parses `--set a=1 --set b=2` into a map. A repeated name is an error. */
export function parseAssignments(assignments: readonly string[], option = '--set'): Readonly<Record<string, string>> {
  const values = new Map<string, string>();
  for (const text of assignments) {
    const separator = text.indexOf('=');
    const name = text.slice(0, separator);
    if (values.has(name)) throw new ChaosError('usage', `${option} ${name} is given twice`);
    if (isMasked(text)) {
      throw new ChaosError('usage', `${option} ${text}: reports do not keep this secret`, {
        hint: `give its value with ${option} ${name}=VALUE`,
      });
    }
    values.set(name, text.slice(separator + 1));
  }
  return Object.fromEntries(values);
}
