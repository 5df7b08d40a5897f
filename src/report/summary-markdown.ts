import { formatVerificationValue } from '../check/explain/format-verification.ts';
import { toSentence } from '../check/format.ts';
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
import { CONVERGENCE_HEADER, getConvergenceNotes, getConvergenceRows } from './format-convergence.ts';
import { getRelevantMeasurements, getSampleFrameCount, formatMeasuredEffect } from './sections/fault-measurements.ts';
import { formatRunReached } from './format-reached.ts';
import { getLedgerSentences } from './format-ledger.ts';
import { renderGanttChart } from './gantt.ts';
import {
  renderBulletList,
  renderCodeBlock,
  joinBlocks,
  renderMarkdownTable,
  escapeParagraph,
  escapeMarkdown,
  type MarkdownBlock,
} from './markdown.ts';
import { escapeMarkup } from './escape-text.ts';
import { buildMeasureGrid } from './batch/measure-grid.ts';
import type { Report, ReportCheck } from './report.ts';
import { formatEffectName, formatVerificationResult } from './verification-labels.ts';
import { formatChainLines } from './chain/format-chain.ts';

export const OUTCOME_ICONS = {
  pass: '✅',
  fail: '❌',
  'not-clean': '🧹',
  inconclusive: '❔',
  known: '☑️',
} as const;

/**
 * GitHub discards a step summary that is larger than 1 MiB. The limit leaves space for other output of the same step.
 */
export const MAX_SUMMARY_BYTES = 900 * 1024;

/** Renders summary.md, for the page of a CI job. */
export function renderSummaryMarkdown(report: Report): string {
  return joinBlocks(buildSummaryBlocks(report), { maxBytes: MAX_SUMMARY_BYTES, rest: 'see report.html' });
}

function buildSummaryBlocks(report: Report): readonly MarkdownBlock[] {
  const { run, verdict } = report;
  const { answer, judgement, reason } = verdict;
  const tableLayout = { head: 2 };
  const codeFenceLayout = { head: 1, end: 1 };
  return [
    {
      text: `## ${OUTCOME_ICONS[verdict.outcome]} ${OUTCOME_LABELS[verdict.outcome]}: ${escapeMarkdown(run.scenario)}`,
    },
    ...(answer === undefined
      ? [{ text: escapeParagraph(toSentence(reason)) }]
      : [{ text: `**${escapeMarkdown(toSentence(answer))}**` }, { text: escapeParagraph(toSentence(judgement)) }]),
    { text: getLedgerSentences(report).map(escapeMarkdown).join(' ') },
    { text: verdict.details.length > 0 ? renderCodeBlock(verdict.details) : '', ...codeFenceLayout },
    { text: `${escapeMarkdown(formatRunSpeed(run))} · ${formatKernelAndClock(run)} · seed ${run.seed}` },
    { text: renderGanttChart(report), ...codeFenceLayout },
    { text: renderCheckTable(report), ...tableLayout },
    { text: renderBulletList(formatRunReached(report)) },
    ...report.checks.map((check) => ({ text: renderChain(check), head: 3, end: 1 })),
    { text: renderExcerpt(report), head: 3, end: 3 },
    ...renderMeasureTables(report).map((text) => ({ text, ...tableLayout })),
    { text: renderMarkdownTable(CONVERGENCE_HEADER, getConvergenceRows(report)), ...tableLayout },
    { text: renderBulletList(report.convergence ? getConvergenceNotes(report.convergence) : []) },
    { text: renderVerificationTable(report), ...tableLayout },
    { text: renderBulletList([...report.dose.problems, ...report.host.problems, ...report.clean.left]) },
    { text: renderBulletList(report.notes) },
    { text: renderCodeBlock([formatShellCommand(run.command)], 'sh'), ...codeFenceLayout },
    { text: `Run checksum (SHA-256 of events.ndjson): \`${report.digest}\`` },
  ];
}

/** Checks that need attention come first, so that they remain if the table is truncated. */
const CHECK_ORDER: readonly ReportCheck['outcome'][] = ['fail', 'inconclusive', 'known', 'pass'];

function renderCheckTable({ checks }: Report): string {
  const sorted = checks.toSorted((a, b) => CHECK_ORDER.indexOf(a.outcome) - CHECK_ORDER.indexOf(b.outcome));
  const rows = sorted.map((check) => [
    OUTCOME_ICONS[check.outcome],
    check.name,
    check.expected,
    [check.observed, ...check.notes].join('; '),
    formatBudget(check.budget.filter(({ allowed }) => allowed > 0)),
    formatMargin(check.margin),
    formatViolationTimes(check.violations),
  ]);
  return renderMarkdownTable(['', 'check', 'expected', 'observed', 'limits', 'margin', 'when'], rows);
}

function renderChain({ name, outcome, chain }: ReportCheck): string {
  if (chain === undefined) return '';
  const result = outcome === 'known' ? 'Expected failure' : 'Failed';
  return `${OUTCOME_ICONS[outcome]} ${result}: "${escapeMarkdown(name)}". Chain of events:\n\n${renderCodeBlock(formatChainLines(chain))}`;
}

function renderExcerpt(report: Report): string {
  const check = report.checks.find((candidate) => candidate.excerpt.length > 0);
  if (check === undefined) return '';
  return [
    `<details><summary>Events around the first violation of "${escapeMarkup(check.name)}" (± 2 s)</summary>`,
    '',
    renderCodeBlock(check.excerpt),
    '',
    '</details>',
  ].join('\n');
}

function renderMeasureTables({ measures }: Report): string[] {
  const { steps, rows, ungroupedMeasures } = buildMeasureGrid(measures);
  return [
    renderMarkdownTable(
      ['measure per step', ...steps],
      rows.map((row) => [row.name, ...row.cells.map(formatMeasureCell)]),
    ),
    renderMarkdownTable(
      ['measure', 'value', 'during', 'notes'],
      ungroupedMeasures.map((measure) => [
        measure.name,
        formatMeasureCell(measure),
        measure.window,
        measure.notes.join('; '),
      ]),
    ),
  ];
}

function renderVerificationTable(report: Report): string {
  const rows = report.faults.flatMap((fault) => {
    const measurements = getRelevantMeasurements(fault);
    if (measurements.length === 0) {
      return [[fault.id, fault.kind, fault.target, '', fault.asked, fault.measured, '', '']];
    }
    return measurements.map((measurement) => [
      fault.id,
      fault.kind,
      measurement.way,
      formatEffectName(measurement),
      formatVerificationValue(measurement.quantity, measurement.asked),
      formatMeasuredEffect(measurement),
      String(getSampleFrameCount(measurement)),
      formatVerificationResult(measurement),
    ]);
  });
  return renderMarkdownTable(
    ['fault', 'kind', 'target', 'effect', 'configured', 'measured', 'n', 'verification'],
    rows,
  );
}
