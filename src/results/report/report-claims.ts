import { getClaimId } from '../check/claims.ts';
import type { ClaimResult } from '../check/result.ts';
import type { Report } from './report.ts';

const REQUIRED_PARTS = ['run', 'verdict', 'dose', 'host', 'clean', 'checks', 'measures'] as const;

/** Returns a message if a report lacks a part that every version of chaos has written. */
export function describeMissingPart(report: Partial<Report>): string | undefined {
  const part = REQUIRED_PARTS.find((name) => !report[name]);
  return part && `the report is incomplete: it has no '${part}'`;
}

/** Returns the claims of a run. A report of an older version has none, so they are derived from its four axes. */
export function getClaims(report: Report): readonly ClaimResult[] {
  if (report.claims !== undefined && report.claims.length > 0) return report.claims;
  const reason = describeMissingPart(report);
  if (reason !== undefined) {
    return [{ id: getClaimId('log'), about: 'log', definition: '', outcome: 'invalid', cause: 'not-recorded', reason }];
  }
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
