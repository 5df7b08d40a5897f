import { formatCount, formatList } from '../check/format.ts';
import { withPassNotes } from '../check/pass-notes.ts';
import { formatExpectedFailures } from '../check/verdict.ts';
import { getLedgerSentences } from './format-ledger.ts';
import type { Report } from './report.ts';

const MAX_NAMED_CHECKS = 3;

export function hasSeveralLedgers({ ledgers = [] }: Report): boolean {
  return ledgers.length > 1;
}

/**
 * Returns the one-line result of a run. For a pass or a failure this is the scenario's `answer`, or else a summary that
 * does not repeat the check details below it.
 */
export function formatRunHeadline(report: Report): string {
  const { outcome, answer, judgement } = report.verdict;
  if (outcome !== 'pass' && outcome !== 'fail') return judgement;
  if (answer !== undefined) return answer;
  const ledgerSummary = getLedgerSentences(report).join(' ');
  const hasLedgerSummary = ledgerSummary !== '' && !hasSeveralLedgers(report);
  if (outcome === 'pass') return hasLedgerSummary ? ledgerSummary : formatPassReason(report);
  const failed = report.checks.filter((check) => check.outcome === 'fail');
  const count = `${failed.length} of ${formatCount(report.checks.length, 'check')} failed`;
  // The ledger's summary may start with good news, even if the failed check is about the ledger.
  return hasLedgerSummary ? `${count}. ${ledgerSummary}` : count;
}

/**
 * Returns the headline for a line that has no details below it. It adds the names of the failed checks, or the notes
 * about faults without effect.
 */
export function formatHeadlineWithChecks(report: Report): string {
  const headline = formatRunHeadline(report);
  if (report.verdict.outcome === 'pass') return withPassNotes(headline, report.verdict.judgement);
  const names = report.checks.filter(({ outcome }) => outcome === 'fail').map(({ name }) => `"${name}"`);
  if (report.verdict.outcome !== 'fail' || names.length === 0) return headline;
  const more = names.length > MAX_NAMED_CHECKS ? [`${names.length - MAX_NAMED_CHECKS} more`] : [];
  const list = formatList([...names.slice(0, MAX_NAMED_CHECKS), ...more]);
  return /checks? failed$/u.test(headline) ? `${headline}: ${list}` : `${headline} (failed: ${list})`;
}

/**
 * Returns the reason for a pass without the expected failures, which get separate lines. A note about a fault without
 * effect is kept.
 */
export function formatPassReason({ verdict, checks }: Report): string {
  return verdict.judgement.replace(formatExpectedFailures(checks), '');
}

/**
 * Returns the scenario's `answer`, the summary of lost database writes, and the reason for the result, with the headline
 * first. A failure leads with its reason, which the terminal prints right below the headline instead.
 */
export function listResultSentences(report: Report): readonly string[] {
  const { outcome, answer = '', judgement } = report.verdict;
  const headline = outcome === 'fail' ? judgement : formatRunHeadline(report);
  const ledgerSentences = getLedgerSentences(report).filter((text) => !answer.includes(text.replace(/[.]$/u, '')));
  const sentences = [answer, ledgerSentences.join(' '), judgement].filter((text) => text !== '');
  return sentences.sort((a, b) => Number(b === headline) - Number(a === headline));
}
