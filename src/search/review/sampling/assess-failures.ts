import { maxOf, unique } from '../../../base/collections/lists.ts';
import { formatMs } from '../../../results/report/format-values.ts';
import { listExcusedNodes, type AuditedLab } from '../lab/excused-nodes.ts';
import type { TrafficEndpoints } from '../lab/endpoints.ts';
import { isRepeated, listStoppedNodes, type LabFailure } from '../lab/failures.ts';
import { isJudged } from '../lab/indicators.ts';
import { describeUnknownValue, getToleratedOutageMs } from './judge.ts';
import { getKeyInPhase, type CaseSample, type ReviewedValue, type ValueReading } from './sample.ts';
import type { ScheduledCase } from './scheduled-case.ts';

/**
 * - single-point: something stays down until the failure ends
 * - no-recovery: something stays down, or a program crashes, even after the failure
 * - over-limit: an outage ends, but is longer than the limit
 * - double: like 'single-point', for two failures that are each survived alone
 * - unknown: the samples do not decide the result, although they may have measured an outage
 * - access: only the node behind the link is cut off, and its tested address has no other link
 */
export const SEVERITIES = [
  'single-point',
  'no-recovery',
  'over-limit',
  'double',
  'unknown',
  'outage',
  'access',
  'none',
] as const;

export type AuditSeverity = (typeof SEVERITIES)[number];

export interface Assessment {
  readonly scheduled: ScheduledCase;
  readonly failure: LabFailure;
  readonly severity: AuditSeverity;
  /** The readings that decide the severity, with the worst first. */
  readonly evidence: readonly SampledReading[];
  /** The longest outage that ended while the failure was active. */
  readonly failover: SampledReading | undefined;
  /** The longest outage after the repair, of traffic that had failed over. */
  readonly repair: SampledReading | undefined;
  /** The longest outage of the traffic between routers, if that does not decide the severity. */
  readonly betweenRouters: SampledReading | undefined;
  readonly gap: string | undefined;
  /** An expected outage of the node behind an access link. */
  readonly cutOff: SampledReading | undefined;
  /** The nodes that the failure stops, or whose access link it cuts. Their outage is expected. */
  readonly excusedNodes: readonly string[];
}

export type SampledReading = ValueReading & { readonly value: number; readonly sample: CaseSample };

/** The severities that fail an audit. */
export const FAILING_SEVERITIES: readonly AuditSeverity[] = ['single-point', 'no-recovery', 'over-limit'];

/** A timer that tolerates three lost packets varies by a third. */
const CLOSE_SHARE = 2 / 3;

/** Gives each failure of an audit a severity, from its samples so far. */
export function assessFailures(
  cases: readonly ScheduledCase[],
  lab: AuditedLab,
  maxOutageMs = Infinity,
): readonly Assessment[] {
  const all = cases.flatMap((scheduled) =>
    scheduled.failure === undefined || scheduled.reviewCase.samples.new.length === 0
      ? []
      : assess(scheduled, scheduled.failure, lab, maxOutageMs),
  );
  const cutAlone = new Map(
    all.filter(({ failure }) => failure.parts.length === 1).map((each) => [each.failure.parts[0], listCutKeys(each)]),
  );
  return all.flatMap((each) => {
    if (each.failure.parts.length === 1) return each;
    // A pair is of interest only for the harm that neither of its failures does alone.
    const known = new Set(each.failure.parts.flatMap((part) => cutAlone.get(part) ?? []));
    return assess(each.scheduled, each.failure, lab, Infinity, known);
  });
}

function assess(
  scheduled: ScheduledCase,
  failure: LabFailure,
  lab: AuditedLab,
  maxOutageMs: number,
  ignoredKeys: ReadonlySet<string> = new Set(),
): Assessment {
  const samples = scheduled.reviewCase.samples.new;
  const readings = samples
    .flatMap((sample) => listDistinctReadings(sample).map((reading) => ({ ...reading, sample })))
    .filter(({ of }) => !isIgnored(of, ignoredKeys));
  const sorted = readings
    .filter((reading): reading is SampledReading => reading.value !== null && reading.sample.problem === undefined)
    .sort((a, b) => Number(b.value > a.value) - Number(a.value > b.value));
  const known = sorted.filter(({ of }) => !isBetweenRouters(of));
  const [stopped, excusedNodes] = [listStoppedNodes(failure), listExcusedNodes(failure, lab)];
  const involves = ({ indicator }: ReviewedValue, nodes: readonly string[]): boolean =>
    indicator?.nodes.some((node) => nodes.includes(node)) === true;
  // A router that is cut off keeps its virtual address. That is a problem only if it outlasts the failure.
  const during = known.filter(({ of }) => of.phase === 'failure' && of.indicator?.detectsDuplicateAddress !== true);
  const cut = during.filter(({ value }) => value === Infinity);
  const cutElsewhere = cut.filter(({ of }) => !involves(of, excusedNodes));
  const lasting = known.filter(
    ({ of, value }) => of.phase === 'run' || (of.phase === 'recovery' && value === Infinity),
  );
  const judged = known.filter(({ of }) => of.indicator !== undefined && isJudged(of.indicator, excusedNodes));
  const tooLong = judged.filter(({ value, boundsMs }) => (boundsMs?.[0] ?? value) > maxOutageMs);
  const gap = findGap(samples) ?? (tooLong.length > 0 ? undefined : explainCloseCall(judged, samples, maxOutageMs));
  const brief = judged.filter(exceedsBackground);
  const access = isRepeated(failure) ? during.filter(({ of }) => involves(of, excusedNodes)) : cut;
  // A failed link also isolates a VRRP master, but users notice only the failover.
  const candidates: readonly (readonly [AuditSeverity, readonly SampledReading[]])[] = [
    [
      failure.parts.length === 1 ? 'single-point' : 'double',
      cutElsewhere.length === 0 ? [] : unique([...cutElsewhere, ...cut]),
    ],
    ['no-recovery', lasting],
    ['over-limit', tooLong],
    [gap === undefined ? 'outage' : 'unknown', brief],
    ['access', gap === undefined ? access : []],
  ];
  const [severity, evidence] = candidates.find(([, list]) => list.length > 0) ?? [
    gap === undefined ? 'none' : 'unknown',
    [],
  ];
  // A value that stayed down in any sample has not failed over.
  const [failover, repair] = (['failure', 'recovery'] as const).map((phase) =>
    brief.find(
      ({ of, value }) =>
        of.phase === phase &&
        Number.isFinite(value) &&
        !cut.some((each) => each.of.key === getKeyInPhase(of, 'failure')),
    ),
  );
  const betweenRouters = sorted.find(({ of }) => isBetweenRouters(of) && !involves(of, stopped));
  const cutOff = cut.find(({ of }) => involves(of, excusedNodes));
  return { scheduled, failure, severity, evidence, failover, repair, betweenRouters, gap, cutOff, excusedNodes };
}

/** Returns false for an unknown value, and for the normal loss of a lossy path. */
export function exceedsBackground({ of: { indicator }, value }: ValueReading): boolean {
  if (value === null) return false;
  return indicator?.backgroundRatio === undefined || value > getToleratedOutageMs(indicator.resolutionMs);
}

/** Returns the longest outage that ended by itself, during the failure or after its repair. */
export function getLongestTemporary({ failover, repair }: Assessment): SampledReading | undefined {
  return (repair?.value ?? 0) > (failover?.value ?? 0) ? repair : failover;
}

/** Returns true if a failure that is within the limit may exceed it with another seed. */
export function isClosePass(assessment: Assessment, maxOutageMs = Infinity): boolean {
  const longestMs = getLongestTemporary(assessment)?.value ?? 0;
  return assessment.failure.parts.length === 1 && longestMs > CLOSE_SHARE * maxOutageMs;
}

function isBetweenRouters({ indicator }: ReviewedValue): boolean {
  return indicator?.isBetweenRouters === true;
}

/** A pass needs a margin for the resolution of the traffic, and for the moments that the search has left open. */
function explainCloseCall(
  outages: readonly SampledReading[],
  samples: readonly CaseSample[],
  maxOutageMs: number,
): string | undefined {
  const [reason] = outages.flatMap(({ of, value, boundsMs, sample }) => {
    const [lowMs, highMs] = boundsMs ?? [value, value];
    const possibleMs = highMs + (sample.search?.[of.phase]?.marginMs ?? 0);
    if (possibleMs <= maxOutageMs) return [];
    const when = of.phase === 'recovery' ? ' after the repair' : '';
    const cause =
      highMs > maxOutageMs
        ? `the resolution allows ${formatMs(lowMs)} to ${formatMs(highMs)}`
        : `the search cannot rule out a moment with up to ${formatMs(possibleMs)}`;
    return `${of.subject} is ${of.problem} for ${formatMs(value)}${when} (limit ${formatMs(maxOutageMs)}), but ${cause}`;
  });
  // The run of a sample can have no outage in a phase, although another run of its search had one.
  const marginMs = maxOf(samples.flatMap(({ search = {} }) => Object.values(search).map((each) => each.marginMs)));
  return reason ?? (marginMs > maxOutageMs ? `another moment may cause an outage of ${formatMs(marginMs)}` : undefined);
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
      value === null && !isBetweenRouters(of) ? describeUnknownValue(of, sample, '') : [],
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
