import { faultKinds } from '../../../plugins/fault/registry.ts';
import type { HuntLimits } from '../../../experiment/plan/plan-hunt.ts';
import { isMap } from '../../../base/collections/is-map.ts';
import { getFaultKeys } from '../../../input/scenario/rules.ts';
import type { StepData } from '../../../input/scenario/schema/schema-step.ts';
import type { HuntedLab } from '../hunted-lab.ts';
import type { Schedule } from '../schedule.ts';
import { Dice } from './dice.ts';
import { toFaults, type FaultOption } from './fault-options.ts';
import { listLinkOptions } from './link-options.ts';
import { listNodeOptions } from './node-options.ts';

/** The faults that a hunt can use. */
export interface FaultCatalog {
  readonly optionsByKind: ReadonlyMap<string, readonly FaultOption[]>;
  readonly unusedKinds: readonly { readonly kind: string; readonly reason: string }[];
  /** Returns the catalog for the same lab with other processes. */
  readonly rebuild: (lab: HuntedLab) => FaultCatalog;
}

export interface CatalogInputs {
  readonly lab: HuntedLab;
  readonly limits: HuntLimits;
  /** The scenario's own steps. Their faults are options too. */
  readonly timeline: readonly StepData[];
  readonly isValid: (schedule: Schedule) => boolean;
}

/** A kind counts as unusable if this many of its options are invalid. */
const MAX_TESTED_OPTIONS = 40;

export function buildCatalog(inputs: CatalogInputs): FaultCatalog {
  const { lab, timeline, isValid } = inputs;
  const limits = withoutFinishedJobs(inputs.limits, lab);
  const dice = new Dice(0, 'catalog');
  const isUsable = (option: FaultOption): boolean => {
    const fault = toFaults(option, option.vary?.(dice))[0]!;
    return isValid({ seed: 1, steps: [{ fault, atMs: 500, forMs: Math.min(1000, limits.longestFaultMs) }] });
  };
  const examples = listTimelineOptions(timeline);
  const options = [...examples.filter(isUsable), ...listNodeOptions(lab, limits), ...listLinkOptions(lab, limits)];
  const optionsByKind = new Map(
    [...Map.groupBy(options, ({ kind }) => kind)].filter(
      ([kind, ofKind]) => limits.kinds.has(kind) && ofKind.slice(0, MAX_TESTED_OPTIONS).some(isUsable),
    ),
  );
  const explain = (kind: string): string => {
    if (!limits.kinds.has(kind)) return "excluded by the 'hunt' block";
    if (kind === 'drop') return 'no observer of a protocol, such as ospf or vrrp, says which frames matter';
    if (kind === 'bgp-reset') return 'no allowed node has a BGP daemon that a bgp observer watches';
    if (kind === 'admin-down') return 'no allowed node has a daemon that would restore its routes';
    if (faultKinds[kind]!.hunt.targets !== 'timeline') return 'no suitable target';
    return examples.some((example) => example.kind === kind)
      ? "the timeline's example reads a file, or its target or duration is outside the limits of the 'hunt' block"
      : "used only if the scenario's timeline has an example";
  };
  const unused = Object.keys(faultKinds).filter((kind) => !optionsByKind.has(kind));
  return {
    optionsByKind,
    unusedKinds: unused.map((kind) => ({ kind, reason: explain(kind) })),
    rebuild: (other) => buildCatalog({ ...inputs, lab: other }),
  };
}

/** Only the run without faults shows that an application container ends by itself. */
function withoutFinishedJobs(limits: HuntLimits, { nodes }: HuntedLab): HuntLimits {
  const jobs = nodes.filter(({ node, services }) => node.process !== undefined && services.length === 0);
  return {
    ...limits,
    nodes: new Set([...limits.nodes].filter((name) => !jobs.some((job) => job.name === name))),
    links: new Set([...limits.links].filter((id) => !jobs.some(({ links }) => links.some((link) => link.id === id)))),
  };
}

/** Returns whether an `exec` line may start a program that faults can hit. Only a run shows whether it does. */
export function mayHaveProgramTargets(lab: HuntedLab, { nodes, kinds }: HuntLimits): boolean {
  const commands = lab.nodes.flatMap(({ name, node }) => (nodes.has(name) ? node.exec : []));
  const selectsProcess = Object.values(faultKinds).some(
    (kind) => kinds.has(kind.name) && kind.scope === 'node' && kind.programKeys?.includes('process'),
  );
  return selectsProcess && commands.some(([program]) => program !== 'ip');
}

/** Returns true if a schedule can contain a power failure, which needs another kernel than the other faults. */
export function hasPowerFailures({ optionsByKind }: FaultCatalog): boolean {
  return (optionsByKind.get('node-stop') ?? []).some(
    ({ mayLosePower, settings }) => mayLosePower === true || settings['unsynced'] === 'lose',
  );
}

function listTimelineOptions(timeline: readonly StepData[]): readonly FaultOption[] {
  const faults = timeline.flatMap((step) => [
    ...getFaultKeys(step).map((kind) => [kind, step[kind]] as const),
    ...(step.faults ?? []).flatMap((fault) => Object.entries(fault)),
  ]);
  const distinct = new Map(faults.map((fault) => [JSON.stringify(fault), fault]));
  return [...distinct.values()].flatMap(([kind, settings]) =>
    isMap(settings) ? [{ kind, settings, near: [], isExample: true }] : [],
  );
}
