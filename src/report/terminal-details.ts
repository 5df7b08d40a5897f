import { doseText } from '../check/dose-text.ts';
import { countText, sentence } from '../check/words.ts';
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
import { effectText, verificationText } from './judged.ts';
import {
  labeled,
  MARKS,
  OUTCOME_STYLES,
  painter,
  printable,
  textOfBlocks,
  unpainted,
  type Paint,
} from './paint.ts';
import { problemLines } from './problem-lines.ts';
import type { Report, ReportCheck, ReportMeasure } from './report.ts';
import { columns } from './columns.ts';
import { CONVERGENCE_HEAD, convergenceNotes, convergenceRows } from './convergence-words.ts';
import { countedDoses, framesOf, gotText } from './counted-doses.ts';
import { measureGrid } from './measure-grid.ts';
import { sentencesOf } from './ledger-words.ts';
import type { TerminalOptions } from './terminal.ts';
import { visibleTexts } from './visible-texts.ts';
import { chainLines } from './chain/chain-lines.ts';

/** All that a terminal can say of a run: each check with its margin, measures, doses; the path of the report last. */
export function terminalDetails(written: Report, options: TerminalOptions): string {
  const report = visibleTexts(written);
  const paint = painter(options.color);
  const { run } = report;
  const blocks = [
    headLines(report, paint),
    allCheckLines(report.checks, paint),
    excerptLines(report, paint),
    section('Measures', measureLines(report), paint),
    section('Convergence', convergenceLines(report), paint),
    section('Fault verification', doseLines(report), paint),
    [
      ...problemLines(report, paint),
      ...lateLines(report),
      ...report.notes.map((note) => paint('dim', `note: ${printable(note)}`)),
    ],
    [
      labeled('run', `${paceText(run)}, ${kernelText(run)}, seed ${String(run.seed)}`),
      labeled('checksum', report.digest),
      labeled('reproduce', paint('bold', commandText(run.command))),
      labeled('report', paint('bold', options.reportPath)),
    ],
  ];
  return textOfBlocks(blocks);
}

/**
 * What somebody needs who sees a test fail: the verdict, the checks that did not hold, and where there is more. Without colours;
 * what a framework says itself comes in a line after it.
 */
export function failureSummary(written: Report, reportPath: string): string {
  const report = visibleTexts(written);
  const others = report.checks.filter(({ outcome }) => outcome !== 'pass' && outcome !== 'known');
  const { file, command } = report.run;
  const blocks = [
    headLines(report, unpainted),
    allCheckLines(others, unpainted),
    section('Measures', measureLines(report), unpainted),
    problemLines(report, unpainted),
    [
      // a text of a program can't be named
      ...(file === '-' ? [] : [labeled('reproduce', commandText(command))]),
      labeled('report', reportPath),
    ],
  ];
  return textOfBlocks(blocks);
}

function headLines(report: Report, paint: Paint): string[] {
  const { run, verdict } = report;
  const headline = `${OUTCOME_WORDS[verdict.outcome].toUpperCase()}  ${run.scenario}: ${sentence(verdict.reason)}`;
  return [
    paint(OUTCOME_STYLES[verdict.outcome], printable(headline)),
    ...verdict.details.map((line) => `  ${printable(line)}`),
    ...sentencesOf(report).map(printable),
  ];
}

/** Where one thing kept every check from being judged, once is enough. */
function allCheckLines(checks: readonly ReportCheck[], paint: Paint): string[] {
  const whys = new Set(checks.map((check) => check.notes[0] ?? ''));
  const [why = ''] = whys;
  const none = checks.every((check) => check.outcome === 'inconclusive' && check.window === null);
  if (!none || whys.size > 1 || checks.length < 2) {
    return checks.flatMap((check) => checkLines(check, paint));
  }
  const count = countText(checks.length, 'check');
  return [paint('unsure', `? none of the ${count} could be evaluated: ${printable(why)}`)];
}

function checkLines(check: ReportCheck, paint: Paint): string[] {
  const head = `${MARKS[check.outcome]} ${printable(check.name)}`;
  const lines = [paint(OUTCOME_STYLES[check.outcome], head)];
  const row = (label: string, text: string): void => {
    if (text !== '') lines.push(`    ${paint('dim', label.padEnd(9))} ${printable(text)}`);
  };
  row('expected', check.expected);
  row('observed', check.observed);
  const spent = check.budget.filter((use) => use.allowed > 0);
  if (check.outcome !== 'inconclusive' || check.margin !== null) {
    row('measured', budgetText(spent));
    row('margin', marginText(check.margin));
  }
  row('when', whenText(check.violations));
  for (const note of check.notes) row('note', note);
  for (const [i, line] of chainLines(check.chain).entries()) row(i === 0 ? 'events' : '', line);
  return lines;
}

function excerptLines(report: Report, paint: Paint): string[] {
  const check = report.checks.find(({ excerpt }) => excerpt.length > 0);
  if (check === undefined) return [];
  const title = `Events around the first violation of "${printable(check.name)}" (± 2 s)`;
  return [paint('bold', title), ...check.excerpt.map((line) => `  ${printable(line)}`)];
}

function measureLines(report: Report): string[] {
  const { steps, rows, others } = measureGrid(report.measures);
  const grid = columns(
    [['', ...steps], ...rows.map((row) => [row.name, ...row.cells.map(figureText)])],
    ['left'],
  );
  const rest = columns(
    others.map((measure) => [measure.name, figureText(measure), measure.window]),
    ['left'],
  );
  const notes = new Set(report.measures.flatMap((measure) => measure.notes));
  const lines = [...(rows.length > 0 ? grid : []), ...rest, ...notes];
  return lines.map((line) => `  ${printable(line)}`);
}

/** '5.74 s ± 2.6 ms (n = 7)' */
function figureText(measure: ReportMeasure | undefined): string {
  if (measure === undefined) return '';
  const figure = `${measureText(measure)} ${resolutionText(measure)}`.trimEnd();
  return `${figure} (n = ${String(measure.n)})`;
}

/** Phases are too long for a column: they stand below their row. */
function convergenceLines(report: Report): string[] {
  if (report.convergence === undefined) return [];
  const rows = convergenceRows(report);
  const table = columns(
    [CONVERGENCE_HEAD, ...rows].map((row) => row.slice(0, -1)),
    ['left'],
  );
  const lines = table.flatMap((line, i) => {
    const phases = rows[i - 1]?.at(-1) ?? '';
    return phases === '' ? [line] : [line, `    ${phases}`];
  });
  return [...lines, ...convergenceNotes(report.convergence)].map((line) => `  ${printable(line)}`);
}

function doseLines(report: Report): string[] {
  const rows = report.faults.flatMap((fault) => {
    const doses = countedDoses(fault);
    if (doses.length === 0) return [[fault.id, fault.asked, fault.measured]];
    return doses.map((dose) => [
      fault.id,
      dose.way,
      ...(dose.quantity === 'carrier'
        ? [effectText(dose), '', '']
        : [
            `${effectText(dose)}: configured ${doseText(dose.quantity, dose.asked)}`,
            `measured ${gotText(dose)}`,
            `n = ${String(framesOf(dose))}`,
          ]),
      dose.judged === 'as-asked' ? '' : verificationText(dose),
    ]);
  });
  return columns(rows, ['left']).map((line) => `  ${printable(line)}`);
}

function lateLines({ host }: Report): string[] {
  if (host.outcome !== 'valid' || host.lateCount === 0) return [];
  const count = countText(host.lateCount, 'packet was', 'packets were');
  return [`host: ${count} sent late, by up to ${String(host.lateMaxMs)} ms`];
}

function section(title: string, lines: readonly string[], paint: Paint): string[] {
  return lines.length === 0 ? [] : [paint('bold', title), ...lines];
}
