import { unique } from '../../../base/collections/lists.ts';
import { listStoppedNodes } from '../lab/failures.ts';
import type { Review, ReviewSetup } from '../review.ts';
import {
  assessFailures,
  explainUntestedTraffic,
  FAILING_SEVERITIES,
  findGap,
  SEVERITIES,
  type Assessment,
  type SampledReading,
} from '../sampling/assess-failures.ts';
import { explainUnconfirmed } from '../sampling/boot-check.ts';
import { getViolatedMs } from '../sampling/sample.ts';
import type { ScheduledCase } from '../sampling/scheduled-case.ts';
import type { SaveScenario } from './build-differences.ts';
import { toReportedValue, type AuditedFailure, type ReviewFindings } from './review-report.ts';
import { describeCase, describeDuration, formatOutage, measureOverrunMs } from './sentences.ts';

/** The scenario of a finding allows this share of its outage, so that it fails. */
const LIMIT_RATIO = 0.9;

/** Ranks the failures of one lab by the outage that they cause. */
export function buildAudit(
  review: Review,
  setup: ReviewSetup,
  save: SaveScenario,
): Pick<ReviewFindings, 'failures' | 'undecided'> {
  const assessments = assessFailures(review.cases, setup)
    .map(requireBootCheck)
    .sort(
      (a, b) =>
        SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity) ||
        Math.min(getOutageMs(b), Number.MAX_VALUE) - Math.min(getOutageMs(a), Number.MAX_VALUE) ||
        countAffected(b) - countAffected(a),
    );
  return {
    failures: assessments.map((assessment, index) => {
      const audited = toAuditedFailure(assessment, index + 1, setup, save);
      const stopped = listStoppedNodes(assessment.failure);
      const isJudged = review.followed.some(({ nodes }) => !nodes.some((node) => stopped.includes(node)));
      if (isJudged || assessment.severity !== 'none') return audited;
      const sentence = `${describeCase(assessment.scheduled)}, no traffic between other nodes is left to judge.`;
      return { ...audited, sentence, isUnjudged: true };
    }),
    undecided: [
      ...review.cases
        .filter(({ failure }) => failure === undefined)
        .map((scheduled) => ({ scheduled, gap: findSteadyGap(scheduled) })),
      ...assessments,
    ]
      .flatMap(({ scheduled, gap }) =>
        gap === undefined ? [] : `${describeCase(scheduled)}, ${gap.replace(/\.$/u, '')}.`,
      )
      .concat(explainUntestedTraffic(assessments, setup.traffic)),
  };
}

function requireBootCheck(assessment: Assessment): Assessment {
  const { scheduled, severity, evidence } = assessment;
  const doubt = explainUnconfirmed(scheduled.bootCheck, 'worse');
  if (!FAILING_SEVERITIES.includes(severity) || doubt === undefined) return assessment;
  const { subject, problem } = evidence[0]!.of;
  return { ...assessment, severity: 'unknown', evidence: [], gap: `${subject} is ${problem}. However, ${doubt}` };
}

/** A check can fail without any failure too, for example if a daemon crashes with some seeds. */
function findSteadyGap({ reviewCase: { samples } }: ScheduledCase): string | undefined {
  const failed = samples.new.flatMap(({ readings }) => [...readings.values()]).find(({ of }) => of.type === 'event');
  return findGap(samples.new) ?? failed?.detail;
}

function getOutageMs({ evidence: [worst] }: Assessment): number {
  return worst?.of.type === 'outage' ? worst.value : 0;
}

function countAffected({ evidence }: Assessment): number {
  return unique(evidence.map(({ of }) => of.subject)).length;
}

/** An audit leaves out the traffic of a stopped node, and the effects that one failure of a pair has by itself. */
function describeNoEvidence({ severity, failure: { parts } }: Assessment): string {
  if (severity === 'unknown') return 'the result is unknown';
  if (parts.length > 1) return 'no more is lost than with each failure alone';
  return parts[0]?.kind === 'node-stop' ? 'no traffic between the other nodes is lost' : 'nothing is lost';
}

function toAuditedFailure(
  assessment: Assessment,
  number: number,
  { timing }: ReviewSetup,
  save: SaveScenario,
): AuditedFailure {
  const { scheduled, failure, severity, evidence } = assessment;
  const [worst] = evidence;
  const failover = severity === 'unknown' ? undefined : assessment.failover;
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
    const meanwhile =
      failover === undefined || severity === 'outage'
        ? ''
        : ` Meanwhile, ${failover.of.subject} is ${failover.of.problem} for ${formatOutage(failover.value)}.`;
    return `${describeCase(scheduled, of.phase)}, ${of.subject} is ${of.problem} ${extent}.${others}${meanwhile}`;
  };
  const sentence =
    worst === undefined ? `${describeCase(scheduled)}, ${describeNoEvidence(assessment)}.` : describeWorst(worst);
  const isSaved = worst !== undefined && (FAILING_SEVERITIES.includes(severity) || severity === 'double');
  return {
    case: failure.id,
    parts: failure.parts.map(({ kind, element }) => ({ kind, name: element.name })),
    severity,
    sentence,
    outage: toReportedValue(getOutageMs(assessment)),
    ...(failover && { failoverMs: Math.round(failover.value * 1000) / 1000 }),
    affectedCount,
    scenarioFile: isSaved
      ? save(
          `failure-${number}`,
          'new',
          scheduled.reviewCase.draftScenario('new', worst.sample, [
            { of: worst.of, limit: LIMIT_RATIO * getViolatedMs(worst) },
          ]),
          sentence,
        )
      : null,
  };
}
