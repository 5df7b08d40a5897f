import { sumBy, unique } from '../../../base/collections/lists.ts';
import { formatList } from '../../../base/text/format.ts';
import { formatMs } from '../../../results/report/format-values.ts';
import { roundToThousandths } from '../../../base/collections/rounding.ts';
import { listStoppedNodes } from '../lab/failures.ts';
import { isJudged, type Indicator } from '../lab/indicators.ts';
import type { Review, ReviewSetup } from '../review.ts';
import {
  assessFailures,
  exceedsBackground,
  explainUntestedTraffic,
  FAILING_SEVERITIES,
  findGap,
  getLongestTemporary,
  SEVERITIES,
  type Assessment,
  type SampledReading,
} from '../sampling/assess-failures.ts';
import { explainUnconfirmed } from '../sampling/boot-check.ts';
import { NOT_RESTORED } from '../sampling/lab-experiment.ts';
import { getOutageKey, getViolatedMs } from '../sampling/sample.ts';
import type { ScheduledCase } from '../sampling/scheduled-case.ts';
import type { SaveScenario } from './build-differences.ts';
import { toReportedValue, type AuditedFailure, type ReviewFindings } from './review-report.ts';
import { describeCase, describeDuration, formatOutage, measureOverrunMs } from './sentences.ts';

/** Unless `--max-outage` is exceeded, the scenario of a finding allows this share of its outage, so that it fails. */
const LIMIT_RATIO = 0.9;

/** Ranks the failures of one lab by the outage that they cause. */
export function buildAudit(
  review: Review,
  setup: ReviewSetup,
  save: SaveScenario,
): Pick<ReviewFindings, 'failures' | 'undecided'> {
  const assessments = assessFailures(review.cases, setup, review.settings.maxOutageMs)
    .map(requireBootCheck)
    .sort(
      (a, b) =>
        SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity) ||
        Math.min(getOutageMs(b), Number.MAX_VALUE) - Math.min(getOutageMs(a), Number.MAX_VALUE) ||
        countAffected(b) - countAffected(a),
    );
  return {
    failures: assessments.map((assessment, index) => {
      const audited = toAuditedFailure(assessment, index + 1, review, save);
      const stopped = listStoppedNodes(assessment.failure);
      // A virtual address serves the hosts, so it shows nothing once they are off.
      const isLeft = (each: Indicator): boolean =>
        isJudged(each, stopped) && !(setup.leadsWithHosts && each.countsHolders === true);
      const isUnjudged = assessment.severity === 'none' && !review.followed.some(isLeft);
      const sentence = isUnjudged
        ? `${describeCase(assessment.scheduled)}, no traffic between other nodes is left to judge.`
        : audited.sentence;
      return { ...audited, sentence, ...(isUnjudged && { isUnjudged }), ...describeAftermath(assessment, setup) };
    }),
    undecided: [
      ...review.cases
        .filter(({ failure }) => failure === undefined)
        .map((scheduled) => ({ scheduled, gap: findSteadyGap(scheduled) })),
      ...assessments,
    ]
      .flatMap(({ scheduled, gap }) => (gap === undefined ? [] : describeGap(scheduled, gap)))
      .concat(explainUntestedTraffic(assessments, setup.traffic)),
  };
}

function describeGap(scheduled: ScheduledCase, gap: string): string {
  return `${describeCase(scheduled)}, ${gap.replace(/\.$/u, '')}.`;
}

function requireBootCheck(assessment: Assessment): Assessment {
  const { scheduled, severity, evidence } = assessment;
  const doubt = explainUnconfirmed(scheduled.bootCheck, 'worse');
  if (!FAILING_SEVERITIES.includes(severity) || doubt === undefined) return assessment;
  const { subject, problem, phase } = evidence[0]!.of;
  const when = phase === 'recovery' ? ' after the repair' : '';
  const length = severity === 'over-limit' ? ' for longer than the limit' : '';
  return {
    ...assessment,
    severity: 'unknown',
    evidence: severity === 'over-limit' ? evidence : [],
    gap: `${subject} is ${problem}${length}${when}. However, ${doubt}`,
  };
}

/** A check can fail without any failure too, for example if a daemon crashes with some seeds. */
function findSteadyGap({ reviewCase: { samples } }: ScheduledCase): string | undefined {
  const failed = samples.new.flatMap(({ readings }) => [...readings.values()]).find(({ of }) => of.type === 'event');
  return findGap(samples.new) ?? failed?.detail;
}

/** Neither result fails an audit. A role need not move back, and traffic arrives over the remaining paths. */
function describeAftermath(
  { scheduled }: Assessment,
  { timing }: ReviewSetup,
): Pick<AuditedFailure, 'lostPathSentence' | 'stateSentence'> {
  const samples = scheduled.reviewCase.samples.new;
  const [lost] = samples.flatMap(({ lostPaths }) => lostPaths ?? []);
  const [change] = samples.flatMap(({ readings }) => readings.get(NOT_RESTORED.key)?.detail ?? []);
  const start = describeCase(scheduled, 'recovery');
  const later = `${formatOutage((scheduled.timing ?? timing).recoveryMs)} later`;
  if (lost !== undefined) return { lostPathSentence: `${start}, ${lost}, even ${later}.` };
  return change === undefined ? {} : { stateSentence: `${start}, the lab is in another state ${later}: ${change}.` };
}

function getOutageMs({ evidence: [worst] }: Assessment): number {
  return worst?.of.type === 'outage' ? worst.value : 0;
}

function countAffected({ evidence }: Assessment): number {
  return unique(evidence.map(({ of }) => of.subject)).length;
}

/** An audit leaves out the traffic of a stopped node, and the effects that one failure of a pair has by itself. */
function describeNoEvidence({ failure: { parts } }: Assessment): string {
  if (parts.length > 1) return 'no more is lost than with each failure alone';
  return parts[0]?.kind === 'node-stop' ? 'no traffic between the other nodes is lost' : 'nothing is lost';
}

/** Returns the share of the judged flows that were hit in the sample and the phase of a reading. */
function measureHitRatio({ sample, of }: SampledReading, judged: readonly Indicator[]): number | undefined {
  const flows = judged.filter(({ type, packetBytes }) => type === 'traffic' && packetBytes === undefined);
  const countFlows = ({ spread }: Indicator): number => spread?.flowCount ?? 1;
  const hitCount = sumBy(flows, (flow) => {
    const reading = sample.readings.get(getOutageKey(flow, of.phase));
    return reading && exceedsBackground(reading) ? countFlows(flow) * (reading.hitRatio ?? 1) : 0;
  });
  return hitCount === 0 ? undefined : hitCount / sumBy(flows, countFlows);
}

/** Users need the addresses of hosts and services. Flows to and from routers count only if no other flow was hit. */
function measureUserHitRatio(
  reading: SampledReading,
  judged: readonly Indicator[],
  { traffic, leadsWithHosts }: ReviewSetup,
): number | undefined {
  const routers = traffic.endpoints.flatMap(({ isRouter, node }) => (isRouter && leadsWithHosts ? node.name : []));
  const ofUsers = judged.filter(({ nodes }) => !nodes.some((node) => routers.includes(node)));
  return measureHitRatio(reading, ofUsers) ?? measureHitRatio(reading, judged);
}

function describeReading(reading: SampledReading, { scheduled, failure }: Assessment, { setup }: Review): string {
  const { of, value, detail } = reading;
  const timing = scheduled.timing ?? setup!.timing;
  const start = `${describeCase(scheduled, of.phase)}, ${of.subject} is ${of.problem}`;
  if (of.type !== 'outage') return `${start} (${detail?.replace(/\.$/u, '')})`;
  if (value !== Infinity) return `${start} for ${formatMs(value)}`;
  const overrunMs = measureOverrunMs(scheduled.reviewCase.samples.new, of, timing);
  return `${start} ${describeDuration(value, of.phase, failure, timing, overrunMs)}`;
}

function describeAssessment(assessment: Assessment, review: Review): string {
  const { scheduled, severity, evidence, gap, cutOff } = assessment;
  const [worst] = evidence;
  if (severity === 'unknown') return describeGap(scheduled, gap!);
  if (worst === undefined) return `${describeCase(scheduled)}, ${describeNoEvidence(assessment)}.`;
  const limit = severity === 'over-limit' ? ` (limit ${formatMs(review.settings.maxOutageMs!)})` : '';
  const isTemporary = severity === 'outage' || severity === 'over-limit';
  const temporary = isTemporary ? worst : getLongestTemporary(assessment);
  const affectedCount = countAffected(assessment);
  const noun = `traffic directions${evidence.every(({ of }) => of.indicator?.type === 'traffic') ? '' : ' and services'}`;
  const cutOffNodes = formatList(assessment.excusedNodes);
  const sentences = [
    `${describeReading(worst, assessment, review)}${limit}.`,
    affectedCount > 1 && `In total, ${affectedCount} ${noun} are affected.`,
    temporary !== undefined &&
      !isTemporary &&
      `${temporary.of.phase === 'failure' ? 'Meanwhile' : 'After the repair'}, ${temporary.of.subject} is ${temporary.of.problem} for ${formatMs(temporary.value)}.`,
    temporary !== undefined && describeMoment(temporary),
    isTemporary && cutOff !== undefined && `This access link also cuts off ${cutOffNodes}.`,
  ];
  return sentences.filter((sentence) => sentence !== false).join(' ');
}

/** An outage is the worst case only if the search leaves no room for a longer one. */
function describeMoment({ of, value, sample }: SampledReading): string | false {
  const { marginMs = 0, reason } = sample.search?.[of.phase] ?? {};
  if (marginMs > of.resolution) return `The search cannot rule out a moment with up to ${formatMs(value + marginMs)}.`;
  return reason !== undefined && `The worst moment is ${reason}.`;
}

function toAuditedFailure(assessment: Assessment, number: number, review: Review, save: SaveScenario): AuditedFailure {
  const { scheduled, failure, severity, evidence, betweenRouters, excusedNodes } = assessment;
  const [worst] = evidence;
  // Without evidence, a temporary outage may be only the smaller part of an unknown result.
  const { failover, repair } = severity === 'unknown' && worst === undefined ? {} : assessment;
  const sentence = describeAssessment(assessment, review);
  const judged = review.followed.filter((each) => isJudged(each, excusedNodes));
  const hitRatio = worst && measureUserHitRatio(worst, judged, review.setup!);
  const saveScenario = (reading: SampledReading): string => {
    const { maxOutageMs = Infinity } = review.settings;
    // The spans add up to more than the value if only the longest outage counts.
    const violatedMs = reading.boundsMs?.[0] ?? getViolatedMs(reading);
    const limit = violatedMs > maxOutageMs ? maxOutageMs : LIMIT_RATIO * violatedMs;
    const draft = scheduled.reviewCase.draftScenario('new', reading.sample, [{ of: reading.of, limit }]);
    return save(`failure-${number}`, 'new', draft, sentence);
  };
  const isSaved = worst !== undefined && (FAILING_SEVERITIES.includes(severity) || severity === 'double');
  return {
    case: failure.id,
    parts: failure.parts.map(({ kind, element, toward }) => ({
      kind,
      name: element.name,
      ...(toward !== undefined && { toward }),
    })),
    severity,
    sentence,
    outage: toReportedValue(getOutageMs(assessment)),
    ...(failover && { failoverMs: roundToThousandths(failover.value) }),
    ...(repair && { repairMs: roundToThousandths(repair.value) }),
    ...(hitRatio !== undefined && { hitRatio: roundToThousandths(hitRatio) }),
    ...(betweenRouters && { routerSentence: `${describeReading(betweenRouters, assessment, review)}.` }),
    affectedCount: countAffected(assessment),
    scenarioFile: isSaved ? saveScenario(worst) : null,
  };
}
