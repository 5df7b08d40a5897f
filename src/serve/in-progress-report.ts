import type { RunResult } from '../check/result.ts';
import type { Report, ReportCheck } from '../report/report.ts';

const REASON = 'the run is still in progress';

/**
 * The report of a run that goes on. What holds so far may not hold in the end, and what the machine or a fault did may still
 * spoil all of it: nothing in it can be read as a pass, and the scenario's question has no answer.
 */
export function toInProgressReport(
  report: Report,
  { unknown }: Pick<RunResult, 'unknown'>,
): Report {
  return {
    ...report,
    verdict: {
      ...{ outcome: 'inconclusive', reason: REASON, judgement: REASON, details: [] },
      checks: 'inconclusive',
    },
    checks: report.checks.map(toPendingCheck),
    // that the log ends before a step or a window does is no news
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
