import { unique } from '../../../base/collections/lists.ts';
import { groupLinksByNode } from '../../../model/topology/topology.ts';
import type { TrafficEndpoints } from '../lab/endpoints.ts';
import { listStoppedNodes, type LabFailure } from '../lab/failures.ts';
import type { LabSurvey } from '../lab/survey.ts';
import type { PerSide } from '../sides.ts';
import { describeUnknownValue, getToleratedOutageMs } from './judge.ts';
import { getKeyInPhase, type CaseSample, type ReviewedValue, type ValueReading } from './sample.ts';
import type { ScheduledCase } from './scheduled-case.ts';

/**
 * - single-point: something stays down until the failure ends
 * - no-recovery: something stays down, or a program crashes, even after the failure
 * - double: like 'single-point', for two failures that are each survived alone
 * - access: only the node behind the link is cut off, and its tested address has no other link
 */
export const SEVERITIES = ['single-point', 'no-recovery', 'double', 'unknown', 'outage', 'access', 'none'] as const;

export type AuditSeverity = (typeof SEVERITIES)[number];

export interface Assessment {
  readonly scheduled: ScheduledCase;
  readonly failure: LabFailure;
  readonly severity: AuditSeverity;
  /** The readings that decide the severity, with the worst first. */
  readonly evidence: readonly SampledReading[];
  /** The longest outage that ended while the failure was active. */
  readonly failover: SampledReading | undefined;
  readonly gap: string | undefined;
  /** The nodes that the failure stops, or whose access link it cuts. Their outage is expected. */
  readonly excusedNodes: readonly string[];
}

type AccessLinkTest = (node: string, link: string) => boolean;

export type SampledReading = ValueReading & { readonly value: number; readonly sample: CaseSample };

/** The severities that fail an audit. */
export const FAILING_SEVERITIES: readonly AuditSeverity[] = ['single-point', 'no-recovery'];

/** Gives each failure of an audit a severity, from its samples so far. */
export function assessFailures(
  cases: readonly ScheduledCase[],
  setup: { readonly surveys: PerSide<LabSurvey>; readonly traffic: TrafficEndpoints },
): readonly Assessment[] {
  const links = groupLinksByNode(setup.surveys.new?.topology.links ?? []);
  // A host that is tested at the address of one link does not use its other links for that traffic.
  const isAccessLink: AccessLinkTest = (node, link) =>
    links.get(node)?.length === 1 ||
    setup.traffic.endpoints.some(({ node: { name }, isRouter, interfaces }) => {
      const { a, b } = links.get(node)?.find(({ id }) => id === link) ?? {};
      return name === node && !isRouter && [a, b].some((end) => end?.node === node && end.interface === interfaces.new);
    });
  const all = cases.flatMap((scheduled) =>
    scheduled.failure === undefined || scheduled.reviewCase.samples.new.length === 0
      ? []
      : assess(scheduled, scheduled.failure, isAccessLink),
  );
  const cutAlone = new Map(
    all.filter(({ failure }) => failure.parts.length === 1).map((each) => [each.failure.parts[0], listCutKeys(each)]),
  );
  return all.flatMap((each) => {
    if (each.failure.parts.length === 1) return each;
    // A pair is of interest only for the harm that neither of its failures does alone.
    const known = new Set(each.failure.parts.flatMap((part) => cutAlone.get(part) ?? []));
    return assess(each.scheduled, each.failure, () => false, known);
  });
}

function assess(
  scheduled: ScheduledCase,
  failure: LabFailure,
  isAccessLink: AccessLinkTest,
  ignoredKeys: ReadonlySet<string> = new Set(),
): Assessment {
  const samples = scheduled.reviewCase.samples.new;
  const readings = samples
    .flatMap((sample) => listDistinctReadings(sample).map((reading) => ({ ...reading, sample })))
    .filter(({ of }) => !isIgnored(of, ignoredKeys));
  const gap = findGap(samples);
  const known = readings
    .filter((reading): reading is SampledReading => reading.value !== null && reading.sample.problem === undefined)
    .sort((a, b) => Number(b.value > a.value) - Number(a.value > b.value));
  const stopped = listStoppedNodes(failure);
  // A router that is cut off keeps its virtual address. That is a problem only if it outlasts the failure.
  const outages = known.filter(
    ({ of }) => of.type === 'outage' && (of.phase === 'recovery' || of.indicator?.detectsDuplicateAddress !== true),
  );
  const cut = outages.filter(({ of, value }) => of.phase === 'failure' && value === Infinity);
  const lasting = known.filter(
    ({ of, value }) => of.phase === 'run' || (of.phase === 'recovery' && value === Infinity),
  );
  const leaves = failure.parts.flatMap(({ element }) =>
    element.type === 'link' ? element.nodes.filter((node) => isAccessLink(node, element.name)) : [],
  );
  const cutElsewhere = cut.filter(({ of }) => of.indicator?.nodes.some((node) => leaves.includes(node)) !== true);
  const brief = outages.filter(
    ({ of, value }) =>
      (of.indicator?.backgroundRatio === undefined || value > getToleratedOutageMs(of.resolution)) &&
      of.indicator?.nodes.some((node) => stopped.includes(node)) !== true,
  );
  const candidates: readonly (readonly [AuditSeverity, readonly SampledReading[]])[] = [
    [
      failure.parts.length === 1 ? 'single-point' : 'double',
      cutElsewhere.length === 0 ? [] : unique([...cutElsewhere, ...cut]),
    ],
    ['no-recovery', lasting],
    ['access', gap === undefined ? cut : []],
    ['outage', gap === undefined ? brief : []],
  ];
  const [severity, evidence] = candidates.find(([, list]) => list.length > 0) ?? [
    gap === undefined ? 'none' : 'unknown',
    [],
  ];
  // A value that stayed down in any sample has not failed over.
  const failover = brief.find(
    ({ of, value }) => of.phase === 'failure' && value > 0 && !cut.some((each) => each.of.key === of.key),
  );
  return { scheduled, failure, severity, evidence, failover, gap, excusedNodes: [...stopped, ...leaves] };
}

/** An audit excuses the traffic of a stopped or cut-off node. If no other traffic remains in any failure, it has tested nothing. */
export function explainUntestedTraffic(
  assessments: readonly Assessment[],
  traffic: TrafficEndpoints,
): readonly string[] {
  const isUntested = ({ excusedNodes, severity }: Assessment): boolean => {
    const others = traffic.endpoints.filter(({ node }) => !excusedNodes.includes(node.name));
    return (severity === 'none' || severity === 'access') && excusedNodes.length > 0 && others.length < 2;
  };
  const singles = assessments.filter(({ failure }) => failure.parts.length === 1);
  return singles.length > 0 && singles.every(isUntested)
    ? [
        'Every failure stops or cuts off one end of the tested traffic, so no traffic was judged. Audit a node or link between the ends.',
      ]
    : [];
}

/** Leaves out the loss of large packets, unless it lasts clearly longer than that of small ones on the same path. */
function listDistinctReadings({ readings }: CaseSample): readonly ValueReading[] {
  const getPath = ({ phase, indicator }: ValueReading['of']): string => JSON.stringify([phase, indicator?.flow]);
  const isLarge = ({ of }: ValueReading): boolean => of.indicator?.packetBytes !== undefined;
  const all = [...readings.values()];
  const small = new Map(all.filter((each) => !isLarge(each)).map(({ of, value }) => [getPath(of), value]));
  return all.filter(
    (each) =>
      !isLarge(each) ||
      each.value === null ||
      each.value > (small.get(getPath(each.of)) ?? 0) + getToleratedOutageMs(each.of.resolution),
  );
}

export function findGap(samples: readonly CaseSample[]): string | undefined {
  const [gap] = samples.flatMap((sample) => {
    if (sample.problem !== undefined) return `a run has no result: ${sample.problem}`;
    return [...sample.readings.values()].flatMap(({ of, value }) =>
      value === null ? describeUnknownValue(of, sample, '') : [],
    );
  });
  return gap;
}

/** An outage that lasts until the failure ends also delays the recovery, so both are ignored together. */
function isIgnored(of: ReviewedValue, ignoredKeys: ReadonlySet<string>): boolean {
  if (ignoredKeys.has(of.key)) return true;
  return of.phase === 'recovery' && ignoredKeys.has(getKeyInPhase(of, 'failure'));
}

function listCutKeys({ scheduled }: Assessment): readonly string[] {
  const readings = scheduled.reviewCase.samples.new.flatMap((sample) => [...sample.readings.values()]);
  return readings.filter(({ of, value }) => value === Infinity || of.type === 'event').map(({ of }) => of.key);
}
