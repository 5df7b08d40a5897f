import { formatVerificationValue } from '../check/explain/format-verification.ts';
import { formatCount, toSentence } from '../check/format.ts';
import { WARP_CLOCK_NOTE } from '../check/measures/measures.ts';
import { groupBy } from '../collections/group-by.ts';
import {
  formatBudget,
  formatShellCommand,
  formatKernelAndClock,
  formatMargin,
  formatMeasureCell,
  OUTCOME_LABELS,
  formatRunSpeed,
  formatViolationTimes,
} from './format-values.ts';
import { formatEffectName, formatVerificationResult } from './verification-labels.ts';
import {
  formatLabeledLine,
  OUTCOME_MARKS,
  OUTCOME_STYLES,
  createPaint,
  toPrintableLine,
  joinLineBlocks,
  unpainted,
  type Paint,
} from './paint.ts';
import { formatProblemLines } from './problem-lines.ts';
import type { Report, ReportCheck } from './report.ts';
import { alignColumns } from './columns.ts';
import { CONVERGENCE_HEADER, getConvergenceNotes, getConvergenceRows } from './format-convergence.ts';
import { getRelevantMeasurements, getSampleFrameCount, formatMeasuredEffect } from './sections/fault-measurements.ts';
import { buildMeasureGrid } from './batch/measure-grid.ts';
import { formatRunReached } from './format-reached.ts';
import { getLedgerSentences } from './format-ledger.ts';
import type { TerminalOptions } from './terminal-summary.ts';
import { sanitizeStrings } from './sanitize-strings.ts';
import { formatChainLines } from './chain/format-chain.ts';

/**
 * Renders the full terminal report: each check with its margin, the measures, the fault verification, and finally the
 * report path.
 */
export function renderTerminalDetails(rawReport: Report, options: TerminalOptions): string {
  const report = sanitizeStrings(rawReport);
  const paint = createPaint(options.color);
  const { run } = report;
  const blocks = [
    formatHeaderLines(report, paint),
    formatAllChecks(report.checks, paint),
    formatRunReached(report).map(toPrintableLine),
    formatExcerptLines(report, paint),
    formatSection('Measures', formatMeasureLines(report), paint),
    formatSection('Convergence', formatConvergenceLines(report), paint),
    formatSection('Fault verification', formatVerificationLines(report), paint),
    [
      ...formatProblemLines(report, paint),
      ...formatLatePacketLines(report),
      ...report.notes.map((note) => paint('dim', `note: ${toPrintableLine(note)}`)),
    ],
    [
      formatLabeledLine('run', `${formatRunSpeed(run)}, ${formatKernelAndClock(run)}, seed ${run.seed}`),
      formatLabeledLine('checksum', report.digest),
      formatLabeledLine('reproduce', paint('bold', formatShellCommand(run.command))),
      formatLabeledLine('report', paint('bold', options.reportPath)),
    ],
  ];
  return joinLineBlocks(blocks);
}

/**
 * Renders the message for a failed test in a test framework: the result, the checks that did not pass, and the report
 * path. It has no colors and ends with a line break.
 */
export function renderFailureSummary(rawReport: Report, reportPath: string): string {
  const report = sanitizeStrings(rawReport);
  const problemChecks = report.checks.filter(({ outcome }) => outcome !== 'pass' && outcome !== 'known');
  const { file, command } = report.run;
  const blocks = [
    formatHeaderLines(report, unpainted),
    formatAllChecks(problemChecks, unpainted),
    formatSection('Measures', formatMeasureLines(report), unpainted),
    formatProblemLines(report, unpainted),
    [
      // A scenario that was passed as text has no file to put in a command.
      ...(file === '-' ? [] : [formatLabeledLine('reproduce', formatShellCommand(command))]),
      formatLabeledLine('report', reportPath),
    ],
  ];
  return joinLineBlocks(blocks);
}

function formatHeaderLines(report: Report, paint: Paint): string[] {
  const { run, verdict } = report;
  const headline = `${OUTCOME_LABELS[verdict.outcome].toUpperCase()}  ${run.scenario}: ${toSentence(verdict.reason)}`;
  return [
    paint(OUTCOME_STYLES[verdict.outcome], toPrintableLine(headline)),
    ...verdict.details.map((line) => `  ${toPrintableLine(line)}`),
    ...getLedgerSentences(report).map(toPrintableLine),
  ];
}

/** Formats all checks. If none could be evaluated, all for the same reason, prints that reason once. */
function formatAllChecks(checks: readonly ReportCheck[], paint: Paint): string[] {
  const reasons = new Set(checks.map((check) => check.notes[0] ?? ''));
  const [reason = ''] = reasons;
  const isNoneEvaluated = checks.every((check) => check.outcome === 'inconclusive' && check.window === null);
  if (!isNoneEvaluated || reasons.size > 1 || checks.length < 2) {
    return checks.flatMap((check) => formatCheckLines(check, paint));
  }
  const count = formatCount(checks.length, 'check');
  return [paint('unsure', `? none of the ${count} could be evaluated: ${toPrintableLine(reason)}`)];
}

function formatCheckLines(check: ReportCheck, paint: Paint): string[] {
  const head = `${OUTCOME_MARKS[check.outcome]} ${toPrintableLine(check.name)}`;
  const lines = [paint(OUTCOME_STYLES[check.outcome], head)];
  const addRow = (label: string, text: string): void => {
    if (text !== '') lines.push(`    ${paint('dim', label.padEnd(9))} ${toPrintableLine(text)}`);
  };
  addRow('expected', check.expected);
  addRow('observed', check.observed);
  const limits = check.budget.filter((budgetUse) => budgetUse.allowed > 0);
  if (check.outcome !== 'inconclusive' || check.margin !== null) {
    addRow('measured', formatBudget(limits));
    addRow('margin', formatMargin(check.margin));
  }
  addRow('when', formatViolationTimes(check.violations));
  for (const note of check.notes) addRow('note', note);
  for (const [i, line] of formatChainLines(check.chain).entries()) addRow(i === 0 ? 'events' : '', line);
  return lines;
}

function formatExcerptLines(report: Report, paint: Paint): string[] {
  const check = report.checks.find(({ excerpt }) => excerpt.length > 0);
  if (check === undefined) return [];
  const title = `Events around the first violation of "${toPrintableLine(check.name)}" (± 2 s)`;
  return formatSection(title, check.excerpt, paint);
}

function formatMeasureLines(report: Report): string[] {
  const { steps, rows, ungroupedMeasures } = buildMeasureGrid(report.measures);
  const grid = alignColumns([['', ...steps], ...rows.map((row) => [row.name, ...row.cells.map(formatMeasureCell)])]);
  const otherLines = alignColumns(
    ungroupedMeasures.map((measure) => [measure.name, formatMeasureCell(measure), measure.window]),
  );
  return [...(rows.length > 0 ? grid : []), ...otherLines, ...formatMeasureNotes(report)];
}

/** Prints each note once, after the names of its measures. The note about the warp clock applies to all latencies. */
function formatMeasureNotes({ measures }: Report): string[] {
  const pairs = measures.flatMap(({ name, notes }) => notes.map((note) => ({ name, note })));
  return [...groupBy(pairs, ({ note }) => note)].map(([note, group]) =>
    note === WARP_CLOCK_NOTE ? note : `${group.map(({ name }) => name).join(', ')}: ${note}`,
  );
}

/** Formats the convergence table. Phases are too long for a column, so they go below their row. */
function formatConvergenceLines(report: Report): string[] {
  if (report.convergence === undefined) return [];
  const rows = getConvergenceRows(report);
  const table = alignColumns([CONVERGENCE_HEADER, ...rows].map((row) => row.slice(0, -1)));
  const lines = table.flatMap((line, i) => {
    const phases = rows[i - 1]?.at(-1) ?? '';
    return phases === '' ? [line] : [line, `    ${phases}`];
  });
  return [...lines, ...getConvergenceNotes(report.convergence)];
}

function formatVerificationLines(report: Report): string[] {
  const rows = report.faults.flatMap((fault) => {
    const measurements = getRelevantMeasurements(fault);
    if (measurements.length === 0) return [[fault.id, fault.asked, fault.measured]];
    return measurements.map((measurement) => [
      fault.id,
      measurement.way,
      ...(measurement.quantity === 'carrier'
        ? [formatEffectName(measurement), '', '']
        : [
            `${formatEffectName(measurement)}: configured ${formatVerificationValue(measurement.quantity, measurement.asked)}`,
            `measured ${formatMeasuredEffect(measurement)}`,
            `n = ${getSampleFrameCount(measurement)}`,
          ]),
      measurement.judged === 'as-asked' ? '' : formatVerificationResult(measurement),
    ]);
  });
  return alignColumns(rows);
}

function formatLatePacketLines({ host }: Report): string[] {
  if (host.outcome !== 'valid' || host.lateCount === 0) return [];
  const count = formatCount(host.lateCount, 'packet was', 'packets were');
  return [`host: ${count} sent late, by up to ${host.lateMaxMs} ms`];
}

function formatSection(title: string, lines: readonly string[], paint: Paint): string[] {
  return lines.length === 0 ? [] : [paint('bold', title), ...lines.map((line) => `  ${toPrintableLine(line)}`)];
}
