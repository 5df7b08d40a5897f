import { expectedFailureNames } from '../check/verdict.ts';
import { countText, sentence } from '../check/words.ts';
import { groupBy } from '../group-by.ts';
import { commandText, kernelText, limitText, msText, OUTCOME_WORDS, whenText } from './figures.ts';
import { sentencesOf } from './ledger-words.ts';
import {
  labeled,
  MARKS,
  OUTCOME_STYLES,
  painter,
  printable,
  textOfBlocks,
  type Paint,
} from './paint.ts';
import { problemLines } from './problem-lines.ts';
import { questionOf } from './question.ts';
import type { Report, ReportCheck } from './report.ts';
import { visibleTexts } from './visible-texts.ts';
import { optionValues } from './report-json.ts';
import { chainLines } from './chain/chain-lines.ts';

export interface TerminalOptions {
  readonly color: boolean;
  readonly reportPath: string;
}

/**
 * The end of a run on one screen: the answer, what did not hold as a whole, the rest in a line, and where there is more.
 * terminal-details.ts has all of it.
 */
export function terminalSummary(written: Report, options: TerminalOptions): string {
  const report = visibleTexts(written);
  const paint = painter(options.color);
  const labHost = ['--on', '--ssh-config'].flatMap((option) =>
    optionValues(report.run.command, option).flatMap((value) => [option, value]),
  );
  const directory = options.reportPath.replace(/\/[^/]*$/u, '');
  // Real time and pauses do not repeat, so only the original command can be offered for them.
  const canReplay = report.run.clock === 'warp' && !wasPaused(report.run);
  const again = canReplay ? ['chaos', 'replay', directory, ...labHost] : report.run.command;
  return textOfBlocks([
    headLines(report, paint),
    ...openChecks(report.checks, paint),
    [...restLines(report), ...knownLines(report.checks, paint)],
    [...problemLines(report, paint), ...notesThatMatter(report).map((note) => `note: ${note}`)],
    [
      labeled('report', paint('bold', printable(options.reportPath))),
      labeled('reproduce', commandText(again)),
      ...(canDebug(report) ? [labeled('debug', commandText(['chaos', 'debug', directory]))] : []),
      labeled('checksum', report.digest),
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
export function terminalHead(report: Report): string {
  const { scenario, about, seed, variant, lab } = visibleTexts(report.run);
  const of = [countText(lab.nodes, 'node'), `seed ${String(seed)}`, ...variant];
  const question = questionOf(about);
  return `${[
    printable(`${scenario}${question === '' ? '' : `  ${question}`}`),
    printable(`${of.join(', ')}; ${kernelText(report.run)}`),
  ].join('\n')}\n`;
}

function headLines(report: Report, paint: Paint): string[] {
  const { outcome, details } = report.verdict;
  // what clients of a store were told, and what it held, are facts whatever the run proves
  const facts = outcome === 'pass' || outcome === 'fail' ? [] : sentencesOf(report);
  const word = paint(OUTCOME_STYLES[outcome], OUTCOME_WORDS[outcome].toUpperCase());
  return [
    `${word}  ${printable(sentence(headline(report)))}`,
    ...[...details, ...facts].map((line) => `  ${printable(line)}`),
  ];
}

/** The answer; without one what the checks come to, where that is not below in full. */
export function headline(report: Report): string {
  const { outcome, answer, judgement } = report.verdict;
  if (outcome !== 'pass' && outcome !== 'fail') return judgement;
  if (answer !== undefined) return answer;
  const ofLedgers = sentencesOf(report).join(' ');
  if (ofLedgers !== '') return ofLedgers;
  if (outcome === 'pass') return restOfPass(report);
  const failed = report.checks.filter((check) => check.outcome === 'fail').length;
  return `${String(failed)} of ${countText(report.checks.length, 'check')} failed`;
}

/** What passes says of its known failures in a line each; a fault that nobody felt stays in it. */
function restOfPass({ verdict, checks }: Report): string {
  return verdict.judgement.replace(expectedFailureNames(checks), '');
}

/** What held, in a line; nothing where the first line says it, or where a check that held proves nothing. */
function restLines(report: Report): string[] {
  const { verdict, checks } = report;
  const held = checks.filter(({ outcome }) => outcome === 'pass').length;
  if (verdict.outcome === 'pass') {
    const text = restOfPass(report);
    return headline(report) === text || held === 0 ? [] : [sentence(text)];
  }
  if (held === 0 || (verdict.outcome !== 'fail' && verdict.checks !== 'inconclusive')) return [];
  return [`${countText(held, 'other check')} passed.`];
}

function knownLines(checks: readonly ReportCheck[], paint: Paint): string[] {
  return checks.flatMap(({ name, outcome, known, budget, notes, chain }) => {
    if (known === null) return [];
    if (outcome === 'pass') {
      return [
        paint('unsure', `!  ${printable(`${name}: ${notes.at(-1) ?? 'this check now passes'}`)}`),
      ];
    }
    if (outcome !== 'known') return [];
    const over = budget.filter(({ observed, allowed }) => observed === null || observed > allowed);
    const spent = over.length === 0 ? '' : `, ${overText(over)}`;
    return [
      `${MARKS.known}  ${printable(`expected failure: "${name}"${spent}. Reason: ${known}`)}`,
      ...chainBelow(chain),
    ];
  });
}

/** '35 s (limit 5 s)' */
function overText([over]: ReportCheck['budget']): string {
  if (over === undefined) return '';
  const isTimeWithoutLimit = over.allowed === 0 && over.unit === 'ms' && over.observed !== null;
  if (isTimeWithoutLimit) return `violated for ${msText(over.observed ?? 0)}`;
  const label = {
    longest: 'longest violation ',
    total: 'total violation time ',
    within: '',
    episodes: '',
  }[over.of];
  return `${label}${limitText(over)}`;
}

/** What failed is a block of its own, and so is what alone could not be judged; of several of those why is enough. */
function openChecks(checks: readonly ReportCheck[], paint: Paint): string[][] {
  const unsure = checks.filter(({ outcome }) => outcome === 'inconclusive');
  const failed = checks.filter(({ outcome }) => outcome === 'fail');
  if (unsure.length < 2) return [...failed, ...unsure].map((check) => openCheck(check, paint));
  const whys = groupBy(unsure, (check) => check.notes[0] ?? check.observed);
  const isNone = whys.size === 1 && unsure.length === checks.length;
  const lines = [...whys].map(([why, same]) => {
    const names = same.map(({ name }) => `"${name}"`).join(', ');
    const which = isNone
      ? `none of the ${countText(unsure.length, 'check')} could be evaluated`
      : `could not evaluate ${names}`;
    return paint('unsure', `${MARKS.inconclusive}  ${printable(`${which}: ${why}`)}`);
  });
  return [...failed.map((check) => openCheck(check, paint)), lines];
}

function openCheck(check: ReportCheck, paint: Paint): string[] {
  const { name, outcome, expected, observed, violations, notes, chain } = check;
  const rows = [
    ['expected', expected],
    ['observed', observed],
    ['when', whenText(violations)],
    ...notes.map((note) => ['note', note] as const),
  ].filter(([, text]) => text !== '');
  return [
    paint(OUTCOME_STYLES[outcome], `${MARKS[outcome]}  ${printable(name)}`),
    ...rows.map(
      ([label = '', text = '']) => `   ${paint('dim', label.padEnd(8))}  ${printable(text)}`,
    ),
    ...chainBelow(chain),
  ];
}

function chainBelow(chain: ReportCheck['chain']): readonly string[] {
  return chainLines(chain).map((line) => `   ${printable(line)}`);
}

/** That a clock skips idle time is true of every run in it, and the report says what follows from it. */
function notesThatMatter({ notes }: Report): string[] {
  return notes.filter((note) => !note.startsWith('Warp clock:')).map(printable);
}
