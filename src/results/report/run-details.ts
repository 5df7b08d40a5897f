// The full result of a run: for `--verbose`, for summary.md, and for a failed test in a test framework.
import { formatCount, toSentence } from '../../base/text/format.ts';
import { buildMeasureGrid } from './batch/measure-grid.ts';
import { formatChainLines } from './chain/format-chain.ts';
import {
  badge,
  code,
  fields,
  group,
  list,
  MARKDOWN,
  paragraph,
  section,
  table,
  TERMINAL,
} from './document/document.ts';
import type { Block, Blocks, Field, Headline } from './document/document.ts';
import { MAX_SUMMARY_BYTES, renderMarkdown } from './document/markdown.ts';
import { renderTerminal } from './document/terminal.ts';
import { CONVERGENCE_HEADER, getConvergenceNotes, getConvergenceRows } from './format-convergence.ts';
import { getLedgerSentences } from './format-ledger.ts';
import { formatRunReached } from './format-reached.ts';
import {
  formatBudget,
  formatKernelAndClock,
  formatMargin,
  formatMeasureCell,
  formatRunSpeed,
  formatViolationTimes,
  OUTCOME_LABELS,
} from './format-values.ts';
import { describeWorstCase } from './format-worst-case.ts';
import { listGanttLines } from './gantt.ts';
import { createPaint } from './paint.ts';
import { describeLogLines, describeProblems } from './problem-lines.ts';
import type { Report, ReportCheck } from './report.ts';
import { passesWithExpectedFailure } from './run-headline.ts';
import {
  formatConfiguredEffect,
  formatMeasuredEffect,
  getRelevantMeasurements,
  getSampleFrameCount,
} from './sections/fault-measurements.ts';
import type { TerminalOptions } from './terminal-summary.ts';
import { formatEffectName, formatVerificationResult } from './verification-labels.ts';
import { formatShellCommand } from '../../base/text/shlex.ts';

export function renderTerminalDetails(report: Report, { color, reportPath }: TerminalOptions): string {
  const { run } = report;
  const footer: Field[] = [
    ['run', `${formatRunSpeed(run)}, ${formatKernelAndClock(run)}, seed ${run.seed}`],
    ['checksum', report.digest],
    ['reproduce', formatShellCommand(run.command)],
    ['report', reportPath],
  ];
  const blocks = [describeLogLines(report), listChecks(report.checks), ...describeDetails(report)];
  return renderTerminal({ headline: describeHeadline(report), blocks, footer }, { paint: createPaint(color) });
}

/** Renders the message for a failed test: the result, the checks that did not pass, and the report path. */
export function renderFailureSummary(report: Report, reportPath: string): string {
  const problemChecks = report.checks.filter(({ outcome }) => outcome !== 'pass' && outcome !== 'known');
  const { file, command } = report.run;
  return renderTerminal({
    headline: describeHeadline(report),
    blocks: [
      describeLogLines(report),
      listChecks(problemChecks),
      describeWorstCase(report.worstCase),
      describeMeasures(report),
      group(describeProblems(report)),
    ],
    // A scenario that was passed as text has no file to put in a command.
    footer: [...(file === '-' ? [] : [['reproduce', formatShellCommand(command)] as const]), ['report', reportPath]],
  });
}

/** Renders summary.md, for the page of a CI job. */
export function renderSummaryMarkdown(report: Report): string {
  const { run, verdict, checks } = report;
  const { outcome, answer, judgement, reason } = verdict;
  const sentences = answer === undefined ? [reason] : [answer, judgement];
  if (passesWithExpectedFailure(report)) sentences.reverse();
  const [first, ...notes] = [...sentences.map(toSentence), getLedgerSentences(report).join(' ')];
  const blocks = [
    code(verdict.details),
    describeLogLines(report),
    paragraph(`${formatRunSpeed(run)} · ${formatKernelAndClock(run)} · seed ${run.seed}`),
    code(listGanttLines(report), { language: 'mermaid' }),
    tabulateChecks(checks),
    ...checks.map(
      (check) =>
        check.chain !== undefined &&
        section(`Chain of events of "${check.name}"`, [code(formatChainLines(check.chain))], { marker: check.outcome }),
    ),
    ...describeDetails(report),
    code([formatShellCommand(run.command)], { language: 'sh' }),
    paragraph(`Run checksum (SHA-256 of events.ndjson): ${report.digest}`),
  ];
  const headline = { title: run.scenario, outcome, answer: first, notes };
  return renderMarkdown({ headline, blocks }, { maxBytes: MAX_SUMMARY_BYTES, rest: 'see report.html' });
}

function describeHeadline(report: Report): Headline {
  const { outcome, reason, details } = report.verdict;
  const [title, answer] = [report.run.scenario, toSentence(reason)];
  const line = `${OUTCOME_LABELS[outcome].toUpperCase()}  ${title}: ${answer}`;
  return { title, outcome, answer, line, notes: [...details, ...getLedgerSentences(report)] };
}

function describeDetails(report: Report): Blocks {
  const { host, notes } = report;
  const { name = '', excerpt = [] } = report.checks.find((check) => check.excerpt.length > 0) ?? {};
  const late = formatCount(host.lateCount, 'packet was', 'packets were');
  return [
    describeWorstCase(report.worstCase),
    list(formatRunReached(report)),
    section(`Events around the violation of "${name}" (± 2 s)`, [code(excerpt)], { layout: 'folded' }),
    describeMeasures(report),
    describeConvergence(report),
    section('Fault verification', [tabulateVerification(report)]),
    group([
      ...describeProblems(report),
      host.outcome === 'valid' &&
        host.lateCount > 0 &&
        paragraph(`host: ${late} sent late, by up to ${host.lateMaxMs} ms`),
      ...notes.map((note) => paragraph(`note: ${note}`, { tone: 'dim' })),
    ]),
  ];
}

/** If no check could be evaluated, all for the same reason, gives that reason once. */
function listChecks(checks: readonly ReportCheck[]): Block {
  const [reason = '', ...otherReasons] = new Set(checks.map((check) => check.notes[0] ?? ''));
  const isNoneEvaluated = checks.every((check) => check.outcome === 'inconclusive' && check.window === null);
  if (isNoneEvaluated && otherReasons.length === 0 && checks.length > 1) {
    const text = `none of the ${formatCount(checks.length, 'check')} could be evaluated: ${reason}`;
    return list([{ badge: badge('inconclusive'), text }]);
  }
  const items = checks.map((check) => {
    const hasValues = check.outcome !== 'inconclusive' || check.margin !== null;
    const rows = fields([
      ['expected', check.expected],
      ['observed', check.observed],
      ['measured', hasValues ? formatLimits(check) : ''],
      ['margin', hasValues ? formatMargin(check.margin) : ''],
      ['when', formatViolationTimes(check.violations)],
      ...check.notes.map((note) => ['note', note] as const),
      ...formatChainLines(check.chain).map((line, i) => [i === 0 ? 'events' : '', line] as const),
    ]);
    return { badge: badge(check.outcome), text: check.name, blocks: [rows] };
  });
  return list(items);
}

/** Checks that need attention come first, so that they remain if the table is truncated. */
const CHECK_ORDER: readonly ReportCheck['outcome'][] = ['fail', 'inconclusive', 'known', 'pass'];

function tabulateChecks(checks: readonly ReportCheck[]): Block {
  const sorted = checks.toSorted((a, b) => CHECK_ORDER.indexOf(a.outcome) - CHECK_ORDER.indexOf(b.outcome));
  const rows = sorted.map((check) => [
    badge(check.outcome),
    check.name,
    check.expected,
    [check.observed, ...check.notes].join('; '),
    formatLimits(check),
    formatMargin(check.margin),
    formatViolationTimes(check.violations),
  ]);
  return table('Checks', ['', 'check', 'expected', 'observed', 'limits', 'margin', 'when'], rows);
}

function formatLimits({ budget }: ReportCheck): string {
  return formatBudget(budget.filter(({ allowed }) => allowed > 0));
}

function describeMeasures({ measures }: Report): Block {
  const { steps, rows, ungroupedMeasures } = buildMeasureGrid(measures);
  const others = ungroupedMeasures.map((measure) => [measure.name, formatMeasureCell(measure), measure.window]);
  const pairs = measures.flatMap(({ name, notes }) => notes.map((note) => ({ name, note })));
  // Each note appears once, after the names of its measures.
  const notes = [...Map.groupBy(pairs, ({ note }) => note)].map(
    ([note, all]) => `${all.map(({ name }) => name).join(', ')}: ${note}`,
  );
  return section('Measures', [
    table(
      'Measures per step',
      ['', ...steps],
      rows.map((row) => [row.name, ...row.cells.map(formatMeasureCell)]),
    ),
    table('Measures', ['measure', 'value', 'during'], others, { isBare: true }),
    list(notes),
  ]);
}

/** The phases are too long for a column of a terminal, so they follow the table there. */
function describeConvergence(report: Report): Block {
  const rows = getConvergenceRows(report);
  const columns = CONVERGENCE_HEADER.map((title) => (title === 'phases' ? { title, ...MARKDOWN } : title));
  const phases = rows.flatMap((row) => (row.at(-1) === '' ? [] : `${row[0]}, ${row[1]}: ${row.at(-1)}`));
  const notes = report.convergence === undefined ? [] : getConvergenceNotes(report.convergence);
  return section('Convergence', [table('Convergence', columns, rows), list(phases, TERMINAL), list(notes)]);
}

function tabulateVerification({ faults }: Report): Block {
  const rows = faults.flatMap((fault) => {
    const measurements = getRelevantMeasurements(fault);
    if (measurements.length === 0) return [[fault.id, fault.kind, fault.target, '', fault.asked, fault.measured]];
    return measurements.map((measurement) => [
      fault.id,
      fault.kind,
      measurement.way,
      formatEffectName(measurement),
      formatConfiguredEffect(measurement, fault),
      formatMeasuredEffect(measurement),
      String(getSampleFrameCount(measurement)),
      formatVerificationResult(measurement),
    ]);
  });
  const columns = [
    'fault',
    { title: 'kind', ...MARKDOWN },
    'target',
    'effect',
    'configured',
    'measured',
    'n',
    'verification',
  ];
  return table('Fault verification', columns, rows);
}
