import type { RunResult } from '../../results/check/result.ts';
import type { Report, ReportCheck } from '../../results/report/report.ts';

const REASON = 'the run is still in progress';

/**
 * Adapts a report for a run in progress. A check that passes so far may still fail, and a slow host or an ineffective
 * fault may still invalidate the run. The report therefore shows no pass and no answer.
 */
export function toInProgressReport(report: Report, { unknown }: Pick<RunResult, 'unknown'>): Report {
  return {
    ...report,
    verdict: { outcome: 'inconclusive', reason: REASON, judgement: REASON, details: [], checks: 'inconclusive' },
    claims: [],
    checks: report.checks.map(toPendingCheck),
    // Drop the notes. They would say that the log ends too early, which is normal for a run in progress.
    measures: report.measures.map((measure) => ({ ...measure, notes: [] })),
    faults: report.faults.filter(({ startMs }) => startMs !== null),
    notes: report.notes.filter((note) => note.toLowerCase() !== `${unknown.toLowerCase()}.`),
  };
}

function toPendingCheck(check: ReportCheck): ReportCheck {
  if (check.outcome === 'fail') return check;
  const observed = check.observed === 'not known' ? 'not known yet' : `so far: ${check.observed}`;
  return { ...check, outcome: 'inconclusive', observed, margin: null, notes: [] };
}
