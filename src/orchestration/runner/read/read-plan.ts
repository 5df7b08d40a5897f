import { dirname, isAbsolute, join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { LabOptionError } from '../../../input/clab/lab-option-error.ts';
import { makePlan } from '../../../experiment/plan/make-plan.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { checkVariantEnvironment, labEnvironment, resolveLabImages } from '../../../input/scenario/lab-environment.ts';
import { resolveParams, type ParamOverrides, type Params } from '../../../input/scenario/params.ts';
import { applyParams, readScenario, type Scenario } from '../../../input/scenario/read-scenario.ts';
import { readLab, readUserFile, type LabChanges, type TargetMachine, type LoadedLab } from './read-lab.ts';
import { checkFaultNodes, checkFaultServices, listNodeServices } from '../check-faults.ts';
import { getWarpCertificateNotices } from '../lab-date.ts';
import { createBoundFileReader } from '../bound/bound-files.ts';
import { getHostProgramNotices } from '../bound/service-notices.ts';
import type { InputCache } from './input-cache.ts';
import { listUsableImages } from '../../../lab/image/store/store.ts';
import { validateNeededImages } from '../images/needed-images.ts';
import type { ImageInstaller } from '../images/install-images.ts';
import { maskError } from '../../../experiment/secrets/masker.ts';
import { maskProblems } from '../../../experiment/secrets/mask-problem.ts';
import { createSourceReader } from './source-reader.ts';
import { findSecrets } from '../../../experiment/secrets/find-in-text.ts';
import { findScenarioSecrets } from '../../../experiment/secrets/scenario-secrets.ts';
import { withTrackedFiles } from './tracked-files.ts';
import { withScenarioSecrets } from './with-secrets.ts';

export const DEFAULT_SEED = 1;

export interface PlanInputs extends LabInputs {
  readonly seed?: number | undefined;
  readonly set?: ParamOverrides;
}

/** The command options that affect how a lab file is read. */
export interface LabInputs {
  /** The machine that will run the lab. Default: this machine. */
  readonly host?: TargetMachine | undefined;
  /** The lab driver. Default: netns. */
  readonly driver?: string | undefined;
  /** The image replacements from `--image`, which override those of the scenario. */
  readonly images?: Readonly<Record<string, string>> | undefined;
  /** Shares the files that were read between the runs of a scenario. */
  readonly cache?: InputCache | undefined;
  /** Set by a command that is going to start the lab. */
  readonly installer?: ImageInstaller | undefined;
}

/** A plan with its source texts. */
export interface PlanFromFiles {
  readonly scenario: Scenario;
  readonly labText: string;
  readonly plan: Plan;
}

/** Reads a scenario without its lab. `-` is standard input. */
export function readScenarioFile(file: string): Scenario {
  const text = readUserFile(file, 'the scenario');
  try {
    return readScenario(text, file);
  } catch (error) {
    throw maskError(maskProblems(error, createSourceReader(file, text)), findSecrets(text, 'config'));
  }
}

/** Reads the lab of a scenario, and creates the plan for a seed and parameters. */
export async function planScenario(source: Scenario, inputs: PlanInputs): Promise<PlanFromFiles> {
  const set = resolveParams(source, inputs.set ?? {});
  try {
    return await planWithParams(source, set, inputs);
  } catch (error) {
    const masked = maskProblems(error, createSourceReader(source.file, source.written.text));
    throw maskError(masked, findScenarioSecrets(source, set).listSecrets());
  }
}

async function planWithParams(source: Scenario, set: Params, inputs: PlanInputs): Promise<PlanFromFiles> {
  const scenario = applyParams(source, set);
  const { cache } = inputs;
  const readCurrentLab = (): Promise<LoadedLab> => readScenarioLab(scenario, { ...inputs, set });
  const labVariables = [scenario.lab, labEnvironment(scenario, set), resolveLabImages(scenario, set)];
  const { text, topology, variables } = await (cache?.readLab(labVariables, readCurrentLab) ?? readCurrentLab());
  checkVariantEnvironment(scenario, set, text, variables);
  const plan = makePlan(scenario, withScenarioSecrets(topology, source, set), {
    seed: inputs.seed ?? DEFAULT_SEED,
    set,
    listServices: listNodeServices,
    readBoundFiles: createBoundFileReader,
    files(name) {
      const path = resolveFromScenario(scenario, name);
      return { path, text: (cache?.readText ?? readUserFile)(path, 'the file') };
    },
  });
  validateNeededImages(
    scenario,
    inputs.driver ?? 'netns',
    () => inputs.host?.installedImages ?? listUsableImages(process.env),
  );
  checkFaultServices(plan);
  checkFaultNodes(plan);
  const notHonoured = [
    ...plan.topology.notHonoured,
    ...getHostProgramNotices(plan),
    ...getWarpCertificateNotices(plan, Date.now()),
  ];
  return {
    scenario,
    labText: text,
    plan: { ...plan, topology: { ...plan.topology, notHonoured } },
  };
}

/** Relative paths in a scenario start at the directory of the scenario file. */
function resolveFromScenario({ file }: Scenario, path: string): string {
  return isAbsolute(path) ? path : join(dirname(file), path);
}

/** Returns the arguments with which a scenario's lab file is read, or undefined for an existing lab. */
export function locateScenarioLab(
  source: Scenario,
  { set = {}, images }: Pick<PlanInputs, 'set' | 'images'>,
): { path: string; environment: Readonly<Record<string, string>>; changes: LabChanges } | undefined {
  const scenario = applyParams(source, set);
  const { lab, file } = scenario;
  if (lab.type === 'attach') return undefined;
  const invocation = { scenario: file, images };
  const changes = { ...lab, images: { ...resolveLabImages(scenario, set), ...images }, invocation };
  return { path: resolveFromScenario(scenario, lab.file), environment: labEnvironment(scenario, set), changes };
}

/** Reads a scenario's lab. A missing lab file is reported at its position in the scenario. */
export async function readScenarioLab(
  source: Scenario,
  { set = {}, driver, images, host, cache, installer }: PlanInputs,
): Promise<LoadedLab> {
  const scenario = applyParams(source, set);
  const environment = labEnvironment(scenario, set);
  const { lab } = scenario;
  if (lab.type === 'attach') {
    if (host !== undefined) return host.readRunningLab(lab.name, environment);
    // Imported lazily, because only an existing lab needs Docker and access to container interfaces.
    const { readRunningLab } = await import('./read-running-lab.ts');
    return readRunningLab(lab.name, environment);
  }
  const { path, changes } = locateScenarioLab(source, { set, images })!;
  try {
    const read = (): LoadedLab => readLab(path, environment, driver, changes, host, cache);
    return await withTrackedFiles(await (installer?.(read) ?? read()));
  } catch (error) {
    if (!(error instanceof ChaosError && (error.code === 'not-found' || error instanceof LabOptionError))) throw error;
    const keyPath = findLabKey(scenario, error);
    const problem = {
      position: scenario.document.positionOf(keyPath),
      message: error.message,
      ...(error.code === 'not-found' && { expected: 'a containerlab topology or a Docker Compose file' }),
      ...(error.hint !== undefined && { hint: error.hint }),
    };
    throw new ChaosError('invalid', `${scenario.file}: 1 problem`, { problems: [problem], cause: error });
  }
}

function findLabKey({ data, document }: Scenario, error: ChaosError): readonly (string | number)[] {
  if (typeof data.lab === 'string') return ['lab'];
  if (!(error instanceof LabOptionError)) return ['lab', 'file'];
  const item = ['lab', error.option, error.index];
  return document.has(item) ? item : ['lab', error.option];
}
