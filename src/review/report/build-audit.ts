import { unique } from '../../collections/lists.ts';
import { groupLinksByNode } from '../../lab/topology.ts';
import { listStoppedNodes, type LabFailure } from '../lab/failures.ts';
import type { Review, ReviewSetup, ScheduledCase } from '../review.ts';
import { explainUnconfirmed } from '../sampling/boot-check.ts';
import { describeUnknownValue, getToleratedOutageMs } from '../sampling/judge.ts';
import type { CaseSample, ValueReading } from '../sampling/sample.ts';
import type { SaveScenario } from './build-differences.ts';
import {
  SEVERITIES,
  toReportedValue,
  type AuditedFailure,
  type AuditSeverity,
  type ReviewFindings,
} from './review-report.ts';
import { describeCase, describeDuration, measureOverrunMs } from './sentences.ts';

interface Assessment {
  readonly scheduled: ScheduledCase;
  readonly failure: LabFailure;
  readonly severity: AuditSeverity;
  /** The readings that decide the severity, with the worst first. */
  readonly evidence: readonly SampledReading[];
  readonly gap: string | undefined;
}

type AccessLinkTest = (node: string, link: string) => boolean;

type SampledReading = ValueReading & { readonly value: number; readonly sample: CaseSample };

/** The severities that fail an audit. */
export const FAILING_SEVERITIES: readonly AuditSeverity[] = ['single-point', 'no-recovery'];

/** Ranks the failures of one lab by the outage that they cause. */
export function buildAudit(
  review: Review,
  setup: ReviewSetup,
  save: SaveScenario,
): Pick<ReviewFindings, 'failures' | 'undecided'> {
  const assessments = assessFailures(review, setup)
    .map(requireBootCheck)
    .sort(
      (a, b) =>
        SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity) ||
        Math.min(getOutageMs(b), Number.MAX_VALUE) - Math.min(getOutageMs(a), Number.MAX_VALUE) ||
        countAffected(b) - countAffected(a),
    );
  return {
    failures: assessments.map((assessment, index) => toAuditedFailure(assessment, index + 1, setup, save)),
    undecided: [
      ...review.cases
        .filter(({ failure }) => failure === undefined)
        .map((scheduled) => ({ scheduled, gap: findSteadyGap(scheduled) })),
      ...assessments,
    ].flatMap(({ scheduled, gap }) =>
      gap === undefined ? [] : `${describeCase(scheduled)}, ${gap.replace(/\.$/u, '')}.`,
    ),
  };
}

/** Lists the cases that would fail an audit, each with the sample that shows why. */
export function listFailingSamples(
  review: Review,
  setup: ReviewSetup,
): readonly (readonly [ScheduledCase, CaseSample])[] {
  return assessFailures(review, setup)
    .filter(({ severity }) => FAILING_SEVERITIES.includes(severity))
    .map(({ scheduled, evidence }) => [scheduled, evidence[0]!.sample]);
}

function requireBootCheck(assessment: Assessment): Assessment {
  const { scheduled, severity, evidence } = assessment;
  const doubt = explainUnconfirmed(scheduled.bootCheck, 'worse');
  if (!FAILING_SEVERITIES.includes(severity) || doubt === undefined) return assessment;
  const { subject, problem } = evidence[0]!.of;
  return { ...assessment, severity: 'unknown', evidence: [], gap: `${subject} is ${problem}. However, ${doubt}` };
}

function assessFailures(review: Review, setup: ReviewSetup): readonly Assessment[] {
  const links = groupLinksByNode(setup.surveys.new?.topology.links ?? []);
  // A host that is tested at the address of one link does not use its other links for that traffic.
  const isAccessLink: AccessLinkTest = (node, link) =>
    links.get(node)?.length === 1 ||
    setup.traffic.endpoints.some(({ node: { name }, isRouter, interfaces }) => {
      const { a, b } = links.get(node)?.find(({ id }) => id === link) ?? {};
      return name === node && !isRouter && [a, b].some((end) => end?.node === node && end.interface === interfaces.new);
    });
  const all = review.cases.flatMap((scheduled) =>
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
    .filter(({ of }) => !ignoredKeys.has(of.key) && !ignoredKeys.has(of.key.replace('recovery', 'failure')));
  const gap = findGap(samples);
  const known = readings
    .filter((reading): reading is SampledReading => reading.value !== null && reading.sample.problem === undefined)
    .sort((a, b) => Number(b.value > a.value) - Number(a.value > b.value));
  const stopped = listStoppedNodes(failure);
  // A router that is cut off keeps its virtual address. That is a problem only if it outlasts the failure.
  const outages = known.filter(
    ({ of }) => of.type === 'outage' && (of.phase === 'recovery' || !isDuplicateAddress(of)),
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
  return { scheduled, failure, severity, evidence, gap };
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

function findGap(samples: readonly CaseSample[]): string | undefined {
  const [gap] = samples.flatMap((sample) => {
    if (sample.problem !== undefined) return `a run has no result: ${sample.problem}`;
    return [...sample.readings.values()].flatMap(({ of, value }) =>
      value === null ? describeUnknownValue(of, sample, '') : [],
    );
  });
  return gap;
}

/** A check can fail without any failure too, for example if a daemon crashes with some seeds. */
function findSteadyGap({ reviewCase: { samples } }: ScheduledCase): string | undefined {
  const failed = samples.new.flatMap(({ readings }) => [...readings.values()]).find(({ of }) => of.type === 'event');
  return findGap(samples.new) ?? failed?.detail;
}

function isDuplicateAddress({ indicator }: ValueReading['of']): boolean {
  return indicator !== undefined && indicator.signal.endsWith('.holders') && indicator.comparison === '<= 1';
}

function listCutKeys({ scheduled }: Assessment): readonly string[] {
  const readings = scheduled.reviewCase.samples.new.flatMap((sample) => [...sample.readings.values()]);
  return readings.filter(({ of, value }) => value === Infinity || of.type === 'event').map(({ of }) => of.key);
}

function getOutageMs({ evidence: [worst] }: Assessment): number {
  return worst?.of.type === 'outage' ? worst.value : 0;
}

function countAffected({ evidence }: Assessment): number {
  return unique(evidence.map(({ of }) => of.subject)).length;
}

function toAuditedFailure(
  assessment: Assessment,
  number: number,
  { timing }: ReviewSetup,
  save: SaveScenario,
): AuditedFailure {
  const { scheduled, failure, severity, evidence } = assessment;
  const [worst] = evidence;
  const affectedCount = countAffected(assessment);
  const areFlows = evidence.every(({ of }) => of.indicator?.type === 'traffic');
  const describeWorst = ({ of, value, detail }: SampledReading): string => {
    const overrunMs = measureOverrunMs(scheduled.reviewCase.samples.new, of, timing);
    const extent =
      of.type === 'outage'
        ? describeDuration(value, of.phase, failure, timing, overrunMs)
        : `(${detail?.replace(/\.$/u, '')})`;
    const others =
      affectedCount > 1 ? ` In total, ${affectedCount} ${areFlows ? 'flows' : 'flows and services'} are affected.` : '';
    return `${describeCase(scheduled, of.phase)}, ${of.subject} is ${of.problem} ${extent}.${others}`;
  };
  const nothing =
    severity === 'unknown'
      ? 'the result is unknown'
      : failure.parts.length === 1
        ? 'nothing is lost'
        : 'nothing more is lost';
  const sentence = worst === undefined ? `${describeCase(scheduled)}, ${nothing}.` : describeWorst(worst);
  const isSaved = worst !== undefined && (FAILING_SEVERITIES.includes(severity) || severity === 'double');
  return {
    case: failure.id,
    parts: failure.parts.map(({ kind, element }) => ({ kind, name: element.name })),
    severity,
    sentence,
    outage: toReportedValue(getOutageMs(assessment)),
    affectedCount,
    scenarioFile: isSaved
      ? save(
          `failure-${number}`,
          'new',
          scheduled.reviewCase.draftScenario('new', worst.sample, [{ of: worst.of, limit: Infinity }]),
          sentence,
        )
      : null,
  };
}
