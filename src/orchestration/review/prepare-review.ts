import { dirname, resolve } from 'node:path';
import { unique } from '../../base/collections/lists.ts';
import { mapValues } from '../../base/collections/map-values.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { findAllowedLines, type AllowedFailure } from '../../model/topology/allowed-failure.ts';
import type { Topology } from '../../model/topology/topology.ts';
import { exists } from '../../base/linux/fs/read-or-default.ts';
import { MAX_ENDPOINTS } from '../../search/review/lab/endpoints.ts';
import { checkFailureCount, FAILURE_KINDS, HARD_KINDS, isHardKind } from '../../search/review/lab/failures.ts';
import type { ScenarioDraft } from '../../search/review/review-runner.ts';
import type { ReviewSettings } from '../../search/review/review.ts';
import type { UserScenario } from '../../search/review/sampling/user-scenario.ts';
import { listSides, type PerSide, type Side } from '../../search/review/sides.ts';
import type { ImageInstaller } from '../runner/images/install-images.ts';
import { chooseKernelConfig } from '../runner/kernel-needs.ts';
import { identifyRun } from '../runner/read/planned-runs.ts';
import { rejectVendorLab } from '../runner/driver.ts';
import { readLab, type TargetMachine } from '../runner/read/read-lab.ts';
import { planScenario, readScenarioFile } from '../runner/read/read-plan.ts';
import { isMap } from '../../base/collections/is-map.ts';
import { ProblemCollector } from '../../input/scenario/problem-collector.ts';
import { applyParams, type Scenario } from '../../input/scenario/read-scenario.ts';
import { suggestName } from '../../base/text/suggest-name.ts';
import { expandSweep } from '../../input/scenario/sweep.ts';
import { NS_PER_MS, NS_PER_S } from '../../input/scenario/units.ts';
import { VARIANT_PARAM } from '../../input/scenario/variants.ts';
import { isLabFile } from '../runner/read/is-lab-file.ts';
import { TRIAL_PLACE } from '../trials/trial-batch.ts';
import type { LabVersion } from './lab-versions.ts';
import { prepareUntestedChanges, type ListUntestedChanges } from './untested-changes.ts';

/** The machine that runs the labs, and the installer of their missing images. */
export interface ReviewTarget {
  readonly host: TargetMachine | undefined;
  readonly installer: ImageInstaller;
}

/** The options of `chaos review` that select its cases and samples. Durations are in nanoseconds. */
interface ReviewOptions {
  readonly kind: ReviewSettings['kinds'];
  readonly failures: number;
  readonly scenario: readonly string[];
  readonly endpoint: readonly string[];
  readonly seed: number;
  readonly 'new-seed': number | undefined;
  readonly moments: number | undefined;
  readonly tolerance: number;
  readonly hold: number | undefined;
  readonly recovery: number | undefined;
  readonly rate: number | undefined;
  readonly 'max-outage': number | undefined;
}

export interface PreparedReview {
  readonly topologies: PerSide<Topology>;
  readonly settings: ReviewSettings;
  readonly listUntestedChanges: ListUntestedChanges;
}

const MAX_SCENARIO_CASES = 200;

/** Reads and validates all inputs of a review, before anything runs. */
export async function prepareReview(
  args: ReviewOptions,
  versions: PerSide<LabVersion>,
  target: ReviewTarget,
): Promise<PreparedReview> {
  const topologies: Partial<Record<Side, Topology>> = {};
  for (const [side, version] of listSides(versions)) {
    if (version.running !== undefined) {
      topologies[side] = version.running;
      continue;
    }
    try {
      if (exists(version.file) && !isLabFile(version.file)) {
        throw new ChaosError(
          'usage',
          `${version.file} is not a lab file, because it has neither 'topology' nor 'services'`,
          {
            hint: 'give the labs as arguments, and add a scenario with --scenario',
          },
        );
      }
      const { topology } = await target.installer(() => {
        const changes = { images: version.images, ...version.labKeys };
        const lab = readLab(version.file, {}, TRIAL_PLACE.driver, changes, target.host);
        rejectVendorLab(
          lab.topology,
          'a review needs the warp clock, which cannot run them',
          'deploy the lab with containerlab, and run: chaos review --attach NAME',
        );
        rejectForeignFiles(lab.topology, version);
        return lab;
      });
      topologies[side] = topology;
    } catch (error) {
      throw withUserPaths(error, version);
    }
  }
  const isAudit = versions.old === undefined;
  const defaultKinds = isAudit ? FAILURE_KINDS : HARD_KINDS;
  const selection = { kinds: args.kind.length > 0 ? unique(args.kind) : defaultKinds, depth: args.failures };
  checkAuditOptions(args, isAudit);
  for (const [, topology] of listSides(topologies)) checkFailureCount(topology, selection);
  checkEndpoints(unique(args.endpoint), topologies);
  for (const option of ['scenario', 'new-seed'] as const) {
    if (versions.old !== undefined || [args[option] ?? []].flat().length === 0) continue;
    throw new ChaosError('usage', `--${option} needs two labs to compare`, { hint: 'give the old and the new lab' });
  }
  const scenarios: UserScenario[] = [];
  for (const file of unique(args.scenario))
    scenarios.push(...(await readUserScenario(file, versions, topologies, target)));
  return {
    topologies,
    listUntestedChanges: prepareUntestedChanges(topologies, scenarios.length > 0),
    settings: {
      ...selection,
      seeds: { old: args.seed, new: args['new-seed'] ?? args.seed },
      moments: args.moments ?? 1,
      tolerance: args.tolerance,
      holdMs: args.hold && Math.round(args.hold / NS_PER_MS),
      recoveryMs: args.recovery && Math.round(args.recovery / NS_PER_MS),
      rate: args.rate,
      maxOutageMs: args['max-outage'] && args['max-outage'] / NS_PER_MS,
      endpoints: args.endpoint,
      scenarios,
    },
  };
}

/**
 * An absolute path or a symbolic link would give a revision the files of the working directory, and a submodule would be
 * empty. Both hide the change.
 */
function rejectForeignFiles({ nodes, file, setup }: Topology, { isWorkingFile, findSubmodule }: LabVersion): void {
  const scriptFile = setup?.node.binds.find(({ source }) => isWorkingFile(source))?.source ?? [];
  const uses = [
    ...[file, scriptFile].flat().map((source) => ({ source, position: { file, line: 1, column: 1 } })),
    ...nodes.flatMap(({ binds, position }) => binds.map(({ source }) => ({ source, position }))),
  ];
  const problems = uses.flatMap(({ source, position }) => {
    if (isWorkingFile(source)) {
      const message = `${source} leads to a file of the working directory, not of this revision`;
      return { position, message, expected: 'a relative path, without a symbolic link to an absolute path' };
    }
    const submodule = findSubmodule(source);
    if (submodule === undefined) return [];
    const message = `the lab mounts the submodule ${submodule}, which chaos does not check out`;
    return { position, message, expected: 'two directories that you have checked out with their submodules' };
  });
  if (problems.length > 0) throw new ChaosError('invalid', `${file} cannot be read from a revision`, { problems });
}

function checkAuditOptions({ kind, rate, 'max-outage': maxOutageNs }: ReviewOptions, isAudit: boolean): void {
  const flaky = kind.find((each) => !isHardKind(each));
  if (!isAudit && (maxOutageNs !== undefined || flaky !== undefined)) {
    const option = maxOutageNs === undefined ? `--kind ${flaky}` : '--max-outage';
    throw new ChaosError('usage', `${option} needs an audit of one lab`, { hint: 'give only the new lab' });
  }
  // Otherwise an outage above the limit could pass between two packets.
  const minRate = Math.ceil(NS_PER_S / (maxOutageNs ?? Infinity));
  if (rate !== undefined && rate < minRate) {
    throw new ChaosError('usage', `--rate ${rate}/s is too low to test --max-outage`, {
      hint: `omit --rate, or use at least ${minRate}/s`,
    });
  }
}

function checkEndpoints(names: readonly string[], topologies: PerSide<Topology>): void {
  const known = unique(listSides(topologies).flatMap(([, { nodes }]) => nodes.map(({ name }) => name)));
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    const near = suggestName(unknown, known);
    throw new ChaosError('usage', `--endpoint: the lab has no node '${unknown}'`, {
      hint: near === undefined ? 'give --endpoint once for each node' : `did you mean ${near}?`,
    });
  }
  if (names.length === 1 || names.length > MAX_ENDPOINTS) {
    throw new ChaosError('usage', `give --endpoint for 2 to ${MAX_ENDPOINTS} nodes`);
  }
}

/** Returns one case for each combination of parameter values. The scenario must be valid for both labs. */
async function readUserScenario(
  file: string,
  versions: PerSide<LabVersion>,
  topologies: PerSide<Topology>,
  target: ReviewTarget,
): Promise<readonly UserScenario[]> {
  const scenario = readScenarioFile(file);
  const cells = expandSweep(scenario, { seeds: '1' });
  const problems = new ProblemCollector(scenario.document);
  if (scenario.lab.type === 'attach')
    problems.add(['lab'], 'a review cannot use an existing lab', { expected: 'a lab file' });
  if (cells.length > MAX_SCENARIO_CASES) {
    problems.addAtKey(['sweep'], `this sweep has ${cells.length} combinations`, {
      expected: `at most ${MAX_SCENARIO_CASES} in a review`,
    });
  }
  problems.throwIfAny();
  const cases: UserScenario[] = [];
  for (const cell of cells) {
    const applied = applyParams(scenario, cell.values);
    let needsFullKernel = false;
    let allowedFailures: readonly AllowedFailure[] = [];
    for (const [side, version] of listSides(versions)) {
      const lab = { ...applied.lab, type: 'file', file: resolve(version.file), ...version.labKeys } as const;
      try {
        const { plan } = await planScenario(
          { ...applied, lab },
          { set: cell.values, images: version.images, ...target },
        );
        allowedFailures = plan.allowedFailures ?? [];
        needsFullKernel ||= chooseKernelConfig(plan) === 'full';
      } catch (error) {
        throw withUserPaths(error, version, `the scenario must work with the ${side} lab, ${version.label}`);
      }
    }
    const { [VARIANT_PARAM]: variant, ...otherParams } = cell.params;
    const selection = scenario.data.variants ? { variant, params: otherParams } : { params: cell.params };
    cases.push({
      label: identifyRun(scenario, cell).label.replace(/ seed \d+$/u, ''),
      source: {
        ...toPortableSource(applied),
        variant: selection.variant,
        sweep: mapValues(selection.params, (value) => [value]),
      },
      needsFullKernel,
      // The scenario's `lab.env` may have changed a line.
      allowedFailures: allowedFailures.filter((entry) =>
        listSides(topologies).every(([, { nodes }]) => nodes.some((node) => findAllowedLines(entry, node).length > 0)),
      ),
    });
  }
  return cases;
}

/** Leaves out the parts that judge a whole sweep, and makes the paths of traces independent of the scenario's place. */
function toPortableSource({ document, data, file }: Scenario): ScenarioDraft {
  const source = document.value as Record<string, unknown>;
  const { lab, timeline, compare: _compare, hunt: _hunt, accept: _accept, formerly: _formerly, ...rest } = source;
  const resolveTraces = (value: unknown, isTrace: boolean): unknown => {
    if (typeof value === 'string') return isTrace ? resolve(dirname(file), value) : value;
    if (Array.isArray(value)) return value.map((item) => resolveTraces(item, false));
    return isMap(value)
      ? mapValues(value, (item, key) => resolveTraces(item, key === 'trace' || (isTrace && key === 'file')))
      : value;
  };
  return {
    ...rest,
    name: data.name,
    lab: isMap(lab) ? lab : {},
    timeline: resolveTraces(timeline, false),
  };
}

function withUserPaths(error: unknown, { toUserText }: LabVersion, hint?: string): unknown {
  if (!(error instanceof ChaosError)) return error;
  const problems = error.problems.map(({ position, message, ...rest }) => ({
    ...rest,
    message: toUserText(message),
    position: { ...position, file: toUserText(position.file) },
  }));
  return new ChaosError(error.code, toUserText(error.message), { hint: error.hint ?? hint, problems, cause: error });
}
