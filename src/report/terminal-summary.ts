import { formatExpectedFailures } from '../check/verdict.ts';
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
import { allLedgerSentences } from './format-ledger.ts';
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
import { extractQuestion } from './question.ts';
import type { Report, ReportCheck } from './report.ts';
import { sanitizeStrings } from './sanitize-strings.ts';
import { getOptionValues } from './build-report.ts';
import { formatChainLines } from './chain/format-chain.ts';

export interface TerminalOptions {
  readonly color: boolean;
  readonly reportPath: string;
}

/**
 * The end of a run on one screen: the answer, what did not hold as a whole, the rest in a line, and where there is more.
 * terminal-details.ts has all of it.
 */
export function renderTerminalSummary(rawReport: Report, options: TerminalOptions): string {
  const report = sanitizeStrings(rawReport);
  const paint = createPaint(options.color);
  const labHost = ['--on', '--ssh-config'].flatMap((option) =>
    getOptionValues(report.run.command, option).flatMap((value) => [option, value]),
  );
  const directory = options.reportPath.replace(/\/[^/]*$/u, '');
  // Real time and pauses do not repeat, so only the original command can be offered for them.
  const canReplay = report.run.clock === 'warp' && !wasPaused(report.run);
  const reproduceCommand = canReplay
    ? ['chaos', 'replay', directory, ...labHost]
    : report.run.command;
  return joinLineBlocks([
    headLines(report, paint),
    ...problemCheckBlocks(report.checks, paint),
    [...passedCheckLines(report), ...expectedFailureLines(report.checks, paint)],
    [
      ...formatProblemLines(report, paint),
      ...importantNotes(report).map((note) => `note: ${note}`),
    ],
    [
      formatLabeledLine('report', paint('bold', toPrintableLine(options.reportPath))),
      formatLabeledLine('reproduce', formatShellCommand(reproduceCommand)),
      ...(canDebug(report)
        ? [formatLabeledLine('debug', formatShellCommand(['chaos', 'debug', directory]))]
        : []),
      formatLabeledLine('checksum', report.digest),
    ],
  ]);
}

function wasPaused({ variant }: Report['run']): boolean {
  return variant.some((part) => part.startsWith('--pause-at '));
}

/** Whether `chaos debug` can start the lab again and has a moment to stop at by default. */
function canDebug({ run, checks }: Report): boolean {
  if (run.driver === 'attach' || wasPaused(run)) return false;
  const isViolated = checks.some(
    (check) => check.outcome === 'fail' && check.violations.length > 0,
  );
  return isViolated || run.endReason === 'never-ready';
}

/** What a run was about, for whoever did not see it begin. */
export function renderTerminalHeader(report: Report): string {
  const { scenario, about, seed, variant, lab } = sanitizeStrings(report.run);
  const details = [formatCount(lab.nodes, 'node'), `seed ${String(seed)}`, ...variant];
  const question = extractQuestion(about);
  return `${[
    toPrintableLine(`${scenario}${question === '' ? '' : `  ${question}`}`),
    toPrintableLine(`${details.join(', ')}; ${formatKernelAndClock(report.run)}`),
  ].join('\n')}\n`;
}

function headLines(report: Report, paint: Paint): string[] {
  const { outcome, details } = report.verdict;
  // what clients of a store were told, and what it held, are facts whatever the run proves
  const facts = outcome === 'pass' || outcome === 'fail' ? [] : allLedgerSentences(report);
  const label = paint(OUTCOME_STYLES[outcome], OUTCOME_LABELS[outcome].toUpperCase());
  return [
    `${label}  ${toPrintableLine(toSentence(formatRunHeadline(report)))}`,
    ...[...details, ...facts].map((line) => `  ${toPrintableLine(line)}`),
  ];
}

/** The answer; without one what the checks come to, where that is not below in full. */
export function formatRunHeadline(report: Report): string {
  const { outcome, answer, judgement } = report.verdict;
  if (outcome !== 'pass' && outcome !== 'fail') return judgement;
  if (answer !== undefined) return answer;
  const ledgerSummary = allLedgerSentences(report).join(' ');
  if (ledgerSummary !== '') return ledgerSummary;
  if (outcome === 'pass') return formatPassReason(report);
  const failed = report.checks.filter((check) => check.outcome === 'fail').length;
  return `${String(failed)} of ${formatCount(report.checks.length, 'check')} failed`;
}

/** What passes says of its known failures in a line each; a fault that nobody felt stays in it. */
function formatPassReason({ verdict, checks }: Report): string {
  return verdict.judgement.replace(formatExpectedFailures(checks), '');
}

/** What held, in a line; nothing where the first line says it, or where a check that held proves nothing. */
function passedCheckLines(report: Report): string[] {
  const { verdict, checks } = report;
  const passed = checks.filter(({ outcome }) => outcome === 'pass').length;
  if (verdict.outcome === 'pass') {
    const text = formatPassReason(report);
    return formatRunHeadline(report) === text || passed === 0 ? [] : [toSentence(text)];
  }
  if (passed === 0 || (verdict.outcome !== 'fail' && verdict.checks !== 'inconclusive')) return [];
  return [`${formatCount(passed, 'other check')} passed.`];
}

function expectedFailureLines(checks: readonly ReportCheck[], paint: Paint): string[] {
  return checks.flatMap(({ name, outcome, known, budget, notes, chain }) => {
    if (known === null) return [];
    if (outcome === 'pass') {
      return [
        paint(
          'unsure',
          `!  ${toPrintableLine(`${name}: ${notes.at(-1) ?? 'this check now passes'}`)}`,
        ),
      ];
    }
    if (outcome !== 'known') return [];
    const exceeded = budget.filter(
      ({ observed, allowed }) => observed === null || observed > allowed,
    );
    const spent = exceeded.length === 0 ? '' : `, ${formatExceededLimit(exceeded)}`;
    return [
      `${OUTCOME_MARKS.known}  ${toPrintableLine(`expected failure: "${name}"${spent}. Reason: ${known}`)}`,
      ...indentedChainLines(chain),
    ];
  });
}

/** '35 s (limit 5 s)' */
function formatExceededLimit([exceeded]: ReportCheck['budget']): string {
  if (exceeded === undefined) return '';
  const isTimeWithoutLimit =
    exceeded.allowed === 0 && exceeded.unit === 'ms' && exceeded.observed !== null;
  if (isTimeWithoutLimit) return `violated for ${formatMs(exceeded.observed ?? 0)}`;
  const label = {
    longest: 'longest violation ',
    total: 'total violation time ',
    within: '',
    episodes: '',
  }[exceeded.of];
  return `${label}${formatValueWithLimit(exceeded)}`;
}

/** What failed is a block of its own, and so is what alone could not be judged; of several of those why is enough. */
function problemCheckBlocks(checks: readonly ReportCheck[], paint: Paint): string[][] {
  const inconclusive = checks.filter(({ outcome }) => outcome === 'inconclusive');
  const failed = checks.filter(({ outcome }) => outcome === 'fail');
  if (inconclusive.length < 2)
    return [...failed, ...inconclusive].map((check) => problemCheckBlock(check, paint));
  const byReason = groupBy(inconclusive, (check) => check.notes[0] ?? check.observed);
  const isNone = byReason.size === 1 && inconclusive.length === checks.length;
  const lines = [...byReason].map(([reason, group]) => {
    const names = group.map(({ name }) => `"${name}"`).join(', ');
    const subject = isNone
      ? `none of the ${formatCount(inconclusive.length, 'check')} could be evaluated`
      : `could not evaluate ${names}`;
    return paint(
      'unsure',
      `${OUTCOME_MARKS.inconclusive}  ${toPrintableLine(`${subject}: ${reason}`)}`,
    );
  });
  return [...failed.map((check) => problemCheckBlock(check, paint)), lines];
}

function problemCheckBlock(check: ReportCheck, paint: Paint): string[] {
  const { name, outcome, expected, observed, violations, notes, chain } = check;
  const rows = [
    ['expected', expected],
    ['observed', observed],
    ['when', formatViolationTimes(violations)],
    ...notes.map((note) => ['note', note] as const),
  ].filter(([, text]) => text !== '');
  return [
    paint(OUTCOME_STYLES[outcome], `${OUTCOME_MARKS[outcome]}  ${toPrintableLine(name)}`),
    ...rows.map(
      ([label = '', text = '']) => `   ${paint('dim', label.padEnd(8))}  ${toPrintableLine(text)}`,
    ),
    ...indentedChainLines(chain),
  ];
}

function indentedChainLines(chain: ReportCheck['chain']): readonly string[] {
  return formatChainLines(chain).map((line) => `   ${toPrintableLine(line)}`);
}

/** That a clock skips idle time is true of every run in it, and the report says what follows from it. */
function importantNotes({ notes }: Report): string[] {
  return notes.filter((note) => !note.startsWith('Warp clock:')).map(toPrintableLine);
}
