import { groupBy } from '../../group-by.ts';
import { countText } from '../../check/words.ts';
import { headline } from '../../report/terminal.ts';
import { visibleTexts } from '../../report/visible-texts.ts';
import { reportPathOf, shortPath } from '../../runner/run-directory.ts';
import type { FinishedRun } from '../../runner/run.ts';
import type { Io } from '../io.ts';
import { reasonOf, type Refused } from './not-run.ts';
import { outcomeWord } from './say-report.ts';
import type { CellOutcome } from './run-cells.ts';

/** All that was asked for: runs, and scenarios of which none could be made. */
export interface Told {
  readonly outcomes: readonly CellOutcome[];
  readonly refused: readonly Refused[];
}

/** More than these are a line and a path each. */
const MOST_WHOLE = 5;
const MOST_CHECKS = 3;

/** What somebody has to look at: runs that were none, then those that do not pass, each with the path of its report. */
export function openLines({ outcomes, refused }: Told, io: Io): string {
  const open = outcomes.filter((one) => !isPass(one));
  const none = open.filter(({ finished }) => finished === undefined);
  const ran = open.flatMap((one) =>
    one.finished === undefined ? [] : [{ ...one, ran: one.finished }],
  );
  const isShort = ran.length > MOST_WHOLE;
  return [
    ...refused.map(({ file, said }) => `NOT RUN  ${file}  ${reasonOf(said)}`),
    ...notRunLines(none),
    ...ran.flatMap(({ cell, ran: run, note }) => runLines(cell.label, run, note, { isShort, io })),
  ].join('\n');
}

function isPass({ finished, note, kept }: CellOutcome): boolean {
  const isWhole = note === '' || kept !== undefined;
  return finished?.report.verdict.outcome === 'pass' && finished.bug === null && isWhole;
}

/** What kept several from running is said once. */
function notRunLines(none: readonly CellOutcome[]): readonly string[] {
  const whyOf = ({ note, said = '' }: CellOutcome): string =>
    said === '' ? note : `${note}: ${reasonOf(said)}`;
  return [...groupBy(none, whyOf)].map(([why, same]) => {
    const [first] = same;
    const which = same.length === 1 ? (first?.cell.label ?? '') : countText(same.length, 'run');
    return `NOT RUN  ${which}  ${why}`;
  });
}

/** Avoids nested parentheses: `kept from a batch (started …)` becomes `(kept from a batch, started …)`. */
function noteText(note: string): string {
  return note === '' ? '' : ` (${note.replace(/ \(([^()]*)\)$/u, ', $1')})`;
}

function runLines(
  label: string,
  { report: written, directory }: FinishedRun,
  note: string,
  { isShort, io }: { readonly isShort: boolean; readonly io: Io },
): readonly string[] {
  const report = visibleTexts(written);
  const failed = report.checks.filter(({ outcome }) => outcome === 'fail');
  const more = failed.length - MOST_CHECKS;
  return [
    `${outcomeWord(report)}  ${label}  ${headline(report)}${noteText(note)}`,
    ...(isShort ? [] : failed.slice(0, MOST_CHECKS)).map(
      ({ name, observed }) => `      ✗  ${name}: ${observed}`,
    ),
    ...(isShort || more <= 0 ? [] : [`      and ${countText(more, 'more check')}`]),
    `      ${shortPath(reportPathOf(directory), io.cwd)}`,
  ];
}

/** '17 others passed', and which of them are of an earlier night */
export function restLine({ outcomes, refused }: Told): string {
  const passed = outcomes.filter(isPass);
  const kept = outcomes.filter((one) => one.kept !== undefined);
  const isAll = passed.length === outcomes.length + refused.length;
  const count = String(passed.length);
  return [
    passed.length === 0
      ? ''
      : isAll
        ? `${passed.length === 2 ? 'Both' : `All ${count}`} runs passed.`
        : `${count} of ${countText(outcomes.length + refused.length, 'run')} passed.`,
    ...kept.map(({ cell, kept: why = '' }) => `${cell.label}  ${why}`),
  ]
    .filter((line) => line !== '')
    .join('\n');
}
