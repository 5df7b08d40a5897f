import { doseText } from '../check/dose-text.ts';
import { sentence } from '../check/words.ts';
import {
  budgetText,
  commandText,
  kernelText,
  marginText,
  measureText,
  OUTCOME_WORDS,
  paceText,
  resolutionText,
  whenText,
} from './figures.ts';
import { CONVERGENCE_HEAD, convergenceNotes, convergenceRows } from './convergence-words.ts';
import { countedDoses, framesOf, gotText } from './counted-doses.ts';
import { sentencesOf } from './ledger-words.ts';
import { runGantt } from './gantt.ts';
import {
  bullets,
  fenced,
  joinBlocks,
  markdownTable,
  paragraph,
  plain,
  type MarkdownBlock,
} from './markdown.ts';
import { markup } from './markup.ts';
import { measureGrid } from './measure-grid.ts';
import type { Report, ReportCheck, ReportMeasure } from './report.ts';
import { effectText, verificationText } from './judged.ts';
import { chainLines } from './chain/chain-lines.ts';

export const ICONS = {
  pass: '✅',
  fail: '❌',
  'not-clean': '🧹',
  inconclusive: '❔',
  known: '☑️',
} as const;

/** GitHub drops a summary of a step that is larger than 1 MiB, whole; what else the step writes there counts as well. */
export const MOST_SUMMARY_BYTES = 900 * 1024;

/** summary.md, for the page of a CI job. */
export function summaryMarkdown(report: Report): string {
  return joinBlocks(summaryBlocks(report), {
    mostBytes: MOST_SUMMARY_BYTES,
    rest: 'see report.html',
  });
}

function summaryBlocks(report: Report): readonly MarkdownBlock[] {
  const { run, verdict } = report;
  const { answer, judgement, reason } = verdict;
  const table = { head: 2 };
  const fence = { head: 1, end: 1 };
  return [
    {
      text: `## ${ICONS[verdict.outcome]} ${OUTCOME_WORDS[verdict.outcome]}: ${plain(run.scenario)}`,
    },
    ...(answer === undefined
      ? [{ text: paragraph(sentence(reason)) }]
      : [{ text: `**${plain(sentence(answer))}**` }, { text: paragraph(sentence(judgement)) }]),
    { text: sentencesOf(report).map(plain).join(' ') },
    { text: verdict.details.length > 0 ? fenced(verdict.details) : '', ...fence },
    { text: `${plain(paceText(run))} · ${kernelText(run)} · seed ${String(run.seed)}` },
    { text: runGantt(report), ...fence },
    {
      text: markdownTable(
        ['', 'check', 'expected', 'observed', 'limits', 'margin', 'when'],
        [...report.checks]
          .sort((a, b) => rankOf(a) - rankOf(b))
          .map((check) => [
            ICONS[check.outcome],
            check.name,
            check.expected,
            [check.observed, ...check.notes].join('; '),
            budgetText(check.budget.filter((use) => use.allowed > 0)),
            marginText(check.margin),
            whenText(check.violations),
          ]),
      ),
      ...table,
    },
    ...report.checks.map((check) => ({ text: chainText(check), head: 3, end: 1 })),
    { text: excerpt(report), head: 3, end: 3 },
    ...measureTables(report).map((text) => ({ text, ...table })),
    { text: markdownTable(CONVERGENCE_HEAD, convergenceRows(report)), ...table },
    { text: bullets(report.convergence ? convergenceNotes(report.convergence) : []) },
    { text: doses(report), ...table },
    { text: bullets([...report.dose.problems, ...report.host.problems, ...report.clean.left]) },
    { text: bullets(report.notes) },
    { text: fenced([commandText(run.command)], 'sh'), ...fence },
    { text: `Run checksum (SHA-256 of events.ndjson): \`${report.digest}\`` },
  ];
}

/** What has to be looked at comes first, and is what stays where there is no room for all. */
function rankOf({ outcome }: ReportCheck): number {
  return ['fail', 'inconclusive', 'known', 'pass'].indexOf(outcome);
}

function chainText({ name, outcome, chain }: ReportCheck): string {
  if (chain === undefined) return '';
  const result = outcome === 'known' ? 'Expected failure' : 'Failed';
  return `${ICONS[outcome]} ${result}: "${plain(name)}". Chain of events:\n\n${fenced(chainLines(chain))}`;
}

function excerpt(report: Report): string {
  const check = report.checks.find((candidate) => candidate.excerpt.length > 0);
  if (check === undefined) return '';
  return [
    `<details><summary>Events around the first violation of "${markup(check.name)}" (± 2 s)</summary>`,
    '',
    fenced(check.excerpt),
    '',
    '</details>',
  ].join('\n');
}

function measureTables({ measures }: Report): string[] {
  const { steps, rows, others } = measureGrid(measures);
  const figure = (measure: ReportMeasure | undefined): string =>
    measure === undefined
      ? ''
      : `${measureText(measure)} ${resolutionText(measure)} (n = ${String(measure.n)})`;
  return [
    markdownTable(
      ['measure per step', ...steps],
      rows.map((row) => [row.name, ...row.cells.map(figure)]),
    ),
    markdownTable(
      ['measure', 'value', 'during', 'notes'],
      others.map((one) => [one.name, figure(one), one.window, one.notes.join('; ')]),
    ),
  ];
}

function doses(report: Report): string {
  const rows = report.faults.flatMap((fault) => {
    const counted = countedDoses(fault);
    if (counted.length === 0) {
      return [[fault.id, fault.kind, fault.target, '', fault.asked, fault.measured, '', '']];
    }
    return counted.map((dose) => [
      fault.id,
      fault.kind,
      dose.way,
      effectText(dose),
      doseText(dose.quantity, dose.asked),
      gotText(dose),
      String(framesOf(dose)),
      verificationText(dose),
    ]);
  });
  return markdownTable(
    ['fault', 'kind', 'target', 'effect', 'configured', 'measured', 'n', 'verification'],
    rows,
  );
}
