import { formatCount, formatList } from '../../base/text/format.ts';
import { appendPassNotes } from '../check/pass-notes.ts';
import { formatExpectedFailures } from '../check/verdict.ts';
import { getLedgerSentences } from './format-ledger.ts';
import type { Report } from './report.ts';

const MAX_NAMED_CHECKS = 3;
/** A longer reason quotes a long condition, which the check itself shows. */
const MAX_HEADLINE_CHARS = 200;
/** A check without a name is named after its condition. */
const MAX_NAME_CHARS = 80;

export function hasSeveralLedgers({ ledgers = [] }: Report): boolean {
  return ledgers.length > 1;
}

/**
 * Returns the one-line result of a run. For a pass or a failure this is the scenario's `answer`, or else a summary of
 * the checks.
 */
export function formatRunHeadline(report: Report): string {
  const { outcome, answer, judgement } = report.verdict;
  if (outcome !== 'pass' && outcome !== 'fail') return judgement;
  if (answer !== undefined) return answer;
  const ledgerSummary = getLedgerSentences(report).join(' ');
  const hasLedgerSummary = ledgerSummary !== '' && !hasSeveralLedgers(report);
  if (outcome === 'pass') return hasLedgerSummary ? ledgerSummary : formatPassReason(report);
  const failures = summarizeFailedChecks(report);
  // The ledger's summary may start with good news, even if the failed check is about the ledger.
  return hasLedgerSummary ? `${failures}. ${ledgerSummary}` : failures;
}

/** Returns, for example, '1 of 3 checks failed: "ping recovers"'. */
function summarizeFailedChecks(report: Report): string {
  const failedCount = report.checks.filter(({ outcome }) => outcome === 'fail').length;
  return `${failedCount} of ${formatCount(report.checks.length, 'check')} failed: ${formatFailedNames(report)}`;
}

/** A name may have no spaces at which to cut it. */
function shortenName(name: string): string {
  return name.length <= MAX_NAME_CHARS ? name : `${name.slice(0, MAX_NAME_CHARS).toWellFormed().trimEnd()}…`;
}

function formatFailedNames({ checks }: Report): string {
  const names = checks.filter(({ outcome }) => outcome === 'fail').map(({ name }) => `"${shortenName(name)}"`);
  return formatList(names, MAX_NAMED_CHECKS);
}

/** The answer of such a run usually describes damage, so a report must say first why the run passes. */
export function passesWithExpectedFailure({ verdict, checks }: Report): boolean {
  return verdict.outcome === 'pass' && checks.some(({ outcome }) => outcome === 'known');
}

/**
 * Returns the headline for a line that has no details below it. It adds the names of the failed checks, or the notes
 * about faults without effect.
 */
export function formatHeadlineWithChecks(report: Report): string {
  const headline = formatRunHeadline(report);
  if (report.verdict.outcome === 'pass') return appendPassNotes(headline, report.verdict.passNotes);
  const lacksNames = report.verdict.outcome === 'fail' && report.verdict.answer !== undefined;
  return lacksNames ? `${headline} (failed: ${formatFailedNames(report)})` : headline;
}

/**
 * Returns the reason for a pass without the expected failures, which get separate lines. A note about a fault without
 * effect is kept.
 */
export function formatPassReason({ verdict, checks }: Report): string {
  return verdict.judgement.replace(formatExpectedFailures(checks), '');
}

/**
 * Returns the sentences at the top of report.html, with the headline first: the scenario's `answer`, the summary of lost
 * database writes, and the reason for the result.
 */
export function listResultSentences(report: Report): readonly string[] {
  const { outcome, answer = '', judgement } = report.verdict;
  const ledgerSentences = getLedgerSentences(report).filter((text) => !answer.includes(text.replace(/[.]$/u, '')));
  const findings = [answer, ledgerSentences.join(' ')].filter((text) => text !== '');
  if (outcome === 'fail') {
    // The reason and the answer often time one outage from different starts. The failed checks follow with their values,
    // but only the reason mentions a problem of the lab.
    const hasLabProblem = report.claims.some((claim) => claim.about === 'lab' && claim.outcome !== 'pass');
    const showsReason = hasLabProblem || (answer === '' && judgement.length <= MAX_HEADLINE_CHARS);
    return [showsReason ? judgement : summarizeFailedChecks(report), ...findings];
  }
  if (passesWithExpectedFailure(report)) {
    const expected = report.checks.filter((check) => check.outcome === 'known');
    const reasons = expected.map(({ name, known }) => `Expected failure: "${name}". Reason: ${known}`);
    return [formatPassReason(report), ...findings, ...reasons.slice(0, MAX_NAMED_CHECKS)];
  }
  return formatRunHeadline(report) === judgement ? [judgement, ...findings] : [...findings, judgement];
}
