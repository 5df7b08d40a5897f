import { joinFirst } from '../collections/lists.ts';
import { isUsable } from '../check/is-usable.ts';
import { getClaims } from './report-claims.ts';
import { formatCount, toSentence } from '../check/format.ts';
import { groupBy } from '../collections/group-by.ts';
import {
  formatShellCommand,
  formatKernelAndClock,
  formatValueWithLimit,
  formatMs,
  OUTCOME_LABELS,
  formatViolationTimes,
} from './format-values.ts';
import { formatRunReached } from './format-reached.ts';
import { formatPassReason, formatRunHeadline, hasSeveralLedgers } from './run-headline.ts';
import { getLedgerSentences } from './format-ledger.ts';
import {
  formatLabeledLine,
  OUTCOME_MARKS,
  OUTCOME_STYLES,
  createPaint,
  toPrintableLine,
  joinLineBlocks,
  type Paint,
} from './paint.ts';
import { formatProblemLines } from './problem-lines.ts';
import { extractQuestion } from './sections/question.ts';
import type { Report, ReportCheck } from './report.ts';
import { sanitizeStrings } from './sanitize-strings.ts';
import { getOptionValues } from './build-report.ts';
import { formatChainLines } from './chain/format-chain.ts';

export interface TerminalOptions {
  readonly color: boolean;
  readonly reportPath: string;
}

/**
 * Renders the result of a run so that it fits on one screen. It shows the headline, the details of each check that did
 * not pass, a count of the passed checks, and the commands for further investigation. terminal-details.ts renders the
 * full report.
 */
export function renderTerminalSummary(rawReport: Report, options: TerminalOptions): string {
  const report = sanitizeStrings(rawReport);
  const paint = createPaint(options.color);
  const remoteHostOptions = ['--on', '--ssh-config'].flatMap((option) =>
    getOptionValues(report.run.command, option).flatMap((value) => [option, value]),
  );
  const directory = options.reportPath.replace(/\/[^/]*$/u, '');
  // `chaos replay` cannot reproduce a real-time run or a paused run. For those, show the original command.
  const canReplay = report.run.clock === 'warp' && !wasPaused(report.run);
  const reproduceCommand = canReplay ? ['chaos', 'replay', directory, ...remoteHostOptions] : report.run.command;
  return joinLineBlocks([
    formatHeaderLines(report, paint),
    ...formatProblemChecks(report.checks, paint),
    [...formatPassedCheckLines(report), ...formatExpectedFailureLines(report, paint)],
    formatRunReached(report).map(toPrintableLine),
    [...formatProblemLines(report, paint), ...getImportantNotes(report).map((note) => `note: ${note}`)],
    [
      formatLabeledLine('report', paint('bold', toPrintableLine(options.reportPath))),
      formatLabeledLine('reproduce', formatShellCommand(reproduceCommand)),
      ...(canDebug(report) ? [formatLabeledLine('debug', formatShellCommand(['chaos', 'debug', directory]))] : []),
      formatLabeledLine('checksum', report.digest),
    ],
  ]);
}

function wasPaused({ variant }: Report['run']): boolean {
  return variant.some((part) => part.startsWith('--pause-at '));
}

/** Returns true if `chaos debug` can start the lab again and has a default time to stop at. */
function canDebug({ run, checks }: Report): boolean {
  if (run.driver === 'attach' || wasPaused(run)) return false;
  const isViolated = checks.some((check) => check.outcome === 'fail' && check.violations.length > 0);
  return isViolated || run.endReason === 'never-ready';
}

/** Renders the lines that introduce a run, for readers who did not see it start. */
export function renderTerminalHeader(report: Report): string {
  const { scenario, about, seed, variant, lab } = sanitizeStrings(report.run);
  const details = [formatCount(lab.nodes, 'node'), `seed ${seed}`, ...variant];
  const question = extractQuestion(about);
  const title = `${scenario}${question === '' ? '' : `  ${question}`}`;
  const setup = `${details.join(', ')}; ${formatKernelAndClock(report.run)}`;
  return `${toPrintableLine(title)}\n${toPrintableLine(setup)}\n`;
}

function formatHeaderLines(report: Report, paint: Paint): string[] {
  const { outcome, details, answer } = report.verdict;
  // Show the database (ledger) findings even if the run neither passed nor failed, because they are still true.
  const isDecided = outcome === 'pass' || outcome === 'fail';
  const isInHeadline = isDecided && (answer !== undefined || !hasSeveralLedgers(report));
  const ledgerSentences = isInHeadline ? [] : getLedgerSentences(report);
  const label = paint(OUTCOME_STYLES[outcome], OUTCOME_LABELS[outcome].toUpperCase());
  return [
    `${label}  ${toPrintableLine(toSentence(formatRunHeadline(report)))}`,
    ...[...details, ...ledgerSentences].map((line) => `  ${toPrintableLine(line)}`),
  ];
}

/**
 * Returns a line with the number of passed checks. Returns no line if the headline already has the number, or if the
 * run was invalid, so that the passes mean nothing.
 */
function formatPassedCheckLines(report: Report): string[] {
  const { verdict, checks } = report;
  const passed = checks.filter(({ outcome }) => outcome === 'pass').length;
  if (verdict.outcome === 'pass') {
    const text = formatPassReason(report);
    return formatRunHeadline(report) === text || passed === 0 ? [] : [toSentence(text)];
  }
  if (passed === 0 || verdict.checks === 'pass' || !isUsable(getClaims(report), 'failure')) return [];
  return [`${formatCount(passed, passed < checks.length ? 'other check' : 'check')} passed.`];
}

function formatExpectedFailureLines({ run, checks }: Report, paint: Paint): string[] {
  return checks.flatMap(({ name, outcome, known, budget, notes, chain }) => {
    if (known === null) return [];
    if (outcome === 'pass' && !run.noFaults) {
      return [paint('unsure', `!  ${toPrintableLine(`${name}: ${notes.at(-1) ?? 'this check now passes'}`)}`)];
    }
    if (outcome !== 'known') return [];
    const exceeded = budget.find(({ observed, allowed }) => observed === null || observed > allowed);
    const limitText = exceeded === undefined ? '' : `, ${formatExceededLimit(exceeded)}`;
    return [
      `${OUTCOME_MARKS.known}  ${toPrintableLine(`expected failure: "${name}"${limitText}. Reason: ${known}`)}`,
      ...formatIndentedChain(chain),
    ];
  });
}

/** Returns, for example, '35 s (limit 5 s)'. */
function formatExceededLimit(limit: ReportCheck['budget'][number]): string {
  if (limit.allowed === 0 && limit.unit === 'ms' && limit.observed !== null) {
    return `violated for ${formatMs(limit.observed)}`;
  }
  const label = { longest: 'longest violation ', total: 'total violation time ', within: '', episodes: '' }[limit.of];
  return `${label}${formatValueWithLimit(limit)}`;
}

const MAX_LISTED_CHECKS = 10;

/**
 * Returns a block for each failed check, and for a single inconclusive check. Several inconclusive checks are grouped
 * by reason.
 */
function formatProblemChecks(checks: readonly ReportCheck[], paint: Paint): string[][] {
  const inconclusive = checks.filter(({ outcome }) => outcome === 'inconclusive');
  const failed = checks.filter(({ outcome }) => outcome === 'fail');
  if (inconclusive.length < 2) return [...failed, ...inconclusive].map((check) => formatProblemCheck(check, paint));
  const byReason = groupBy(inconclusive, (check) => check.notes[0] ?? check.observed);
  const isNoneEvaluated = byReason.size === 1 && inconclusive.length === checks.length;
  const lines = [...byReason].map(([reason, group]) => {
    const names = group.map(({ name }) => `"${name}"`);
    const subject = isNoneEvaluated
      ? `none of the ${formatCount(inconclusive.length, 'check')} could be evaluated`
      : `could not evaluate ${joinFirst(names, MAX_LISTED_CHECKS)}`;
    return paint('unsure', `${OUTCOME_MARKS.inconclusive}  ${toPrintableLine(`${subject}: ${reason}`)}`);
  });
  return [...failed.map((check) => formatProblemCheck(check, paint)), lines];
}

function formatProblemCheck(check: ReportCheck, paint: Paint): string[] {
  const { name, outcome, expected, observed, violations, notes, chain } = check;
  const rows = [
    ['expected', expected],
    ['observed', observed],
    ['when', formatViolationTimes(violations)],
    ...notes.map((note) => ['note', note] as const),
  ].filter(([, text]) => text !== '');
  return [
    paint(OUTCOME_STYLES[outcome], `${OUTCOME_MARKS[outcome]}  ${toPrintableLine(name)}`),
    ...rows.map(([label = '', text = '']) => `   ${paint('dim', label.padEnd(8))}  ${toPrintableLine(text)}`),
    ...formatIndentedChain(chain),
  ];
}

function formatIndentedChain(chain: ReportCheck['chain']): readonly string[] {
  return formatChainLines(chain).map((line) => `   ${toPrintableLine(line)}`);
}

/**
 * Returns the notes without the one about the warp clock. Every warp-clock run has that note, and the HTML report shows
 * it.
 */
function getImportantNotes({ notes }: Report): string[] {
  return notes.filter((note) => !note.startsWith('Warp clock:')).map(toPrintableLine);
}
