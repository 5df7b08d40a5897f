import { getClaimId } from '../check/claims.ts';
import type { ClaimResult, MeasureStatus } from '../check/result.ts';
import type { Report, StoredReport } from './report.ts';

/** Adds the claims and the status of each measure to the report of an earlier release. Call it when you read a report. */
export function upgradeReport(report: StoredReport): Report {
  const { claims = [] } = report;
  return {
    ...report,
    claims: claims.length > 0 ? claims : deriveClaims(report),
    measures: report.measures.map((measure) => ({ ...measure, status: measure.status ?? inferStatus(measure) })),
  };
}

/** The notes of an old report state the status in fixed phrases. */
function inferStatus({ value, notes }: StoredReport['measures'][number]): MeasureStatus {
  const hasNote = (phrase: string): boolean => notes.some((note) => note.includes(phrase));
  if (value !== null) {
    return hasNote('which is left out') || hasNote('before the end of the window') ? 'partial' : 'exact';
  }
  if (hasNote(' saw no change in ')) return 'no-change';
  return hasNote(' did not converge ') ? 'not-converged' : 'unknown';
}

/** Derives the claims from the four axes: checks, fault verification, host and cleanup. */
function deriveClaims(report: StoredReport): ClaimResult[] {
  const { run, verdict, dose, host, clean, checks } = report;
  const claim = (about: ClaimResult['about'], outcome: ClaimResult['outcome'], name?: string): ClaimResult => ({
    id: getClaimId(about, name),
    about,
    ...(name !== undefined && { name }),
    definition: '',
    outcome,
    cause: about === 'end' && run.endReason === 'never-ready' ? 'never-ready' : 'not-recorded',
    ...(outcome !== 'pass' && { reason: verdict.judgement }),
  });
  const has = (wanted: string): boolean => checks.some(({ outcome }) => outcome === wanted);
  const conditions = [
    claim('end', run.endReason === 'completed' ? 'pass' : 'inconclusive'),
    claim('host', AXIS_OUTCOMES[host.outcome] ?? 'inconclusive'),
    claim('fault', AXIS_OUTCOMES[dose.outcome] ?? 'inconclusive'),
    claim('cleanup', AXIS_OUTCOMES[clean.outcome] ?? 'inconclusive'),
  ];
  // Old reports have no axis for the lab and the log. Their problems show as a result that nothing else explains.
  const isExplained = has('fail')
    ? conditions.some(({ outcome }) => outcome === 'invalid')
    : has('inconclusive') || conditions.some(({ outcome }) => outcome !== 'pass');
  conditions.push(claim('lab', verdict.outcome === 'inconclusive' && !isExplained ? 'invalid' : 'pass'));
  const isInvalid = conditions.some(({ outcome }) => outcome === 'invalid');
  return [
    ...conditions,
    ...checks.map(({ name, outcome }) =>
      claim('check', isInvalid ? 'inconclusive' : outcome === 'known' ? 'pass' : outcome, name),
    ),
  ];
}

const AXIS_OUTCOMES: Readonly<Record<string, ClaimResult['outcome']>> = {
  valid: 'pass',
  delivered: 'pass',
  'not-asked': 'pass',
  clean: 'pass',
  spoiled: 'invalid',
  'not-delivered': 'invalid',
  'not-clean': 'fail',
};
