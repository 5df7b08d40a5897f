import { listText } from '../check/words.ts';
import { columns } from '../report/columns.ts';
import { visibleTexts } from '../report/visible-texts.ts';
import type { ComparedMeasure, ComparedScenario, Comparison, Judged } from './comparison.ts';
import {
  byText,
  checkChangeText,
  headlineText,
  intervalText,
  isQuiet,
  middleText,
  renameLines,
  restText,
  runsText,
  scenarioText,
  seedsText,
  sortFigures,
  unrepeatableText,
  wayOf,
  type Sorted,
  type Way,
} from './compare-words.ts';
import { changeTexts, inputLabel } from './what-changed.ts';

const WIDTH = 80;

/** For a terminal: what moved, and all else in a line. */
export function comparisonText(
  written: Comparison,
  { isVerbose = false }: { readonly isVerbose?: boolean } = {},
): string {
  const comparison = visibleTexts(written);
  const { scenarios, onlyBefore, onlyAfter, tolerance, absent = [], renamed = [] } = comparison;
  const all = scenarios.map((one) => ({ one, sorted: sortFigures(one, tolerance) }));
  const shown = all.filter(({ one, sorted }) => isVerbose || !isQuiet(one, sorted));
  const isBad = ({ sorted }: (typeof all)[number]): boolean =>
    [...sorted.checks, ...sorted.measures].some(({ way }) => way === 'worse');
  const blocks = [...shown.filter(isBad), ...shown.filter((each) => !isBad(each))].map((each) =>
    scenarioLines(each.one, each.sorted, { tolerance, isVerbose }),
  );
  const quiet = all.filter((each) => !shown.includes(each)).map(({ one }) => scenarioText(one));
  const rest = [
    ...absent.map(({ scenario, what, why }) => `? ${scenario === '' ? what : scenario}: ${why}`),
    ...(quiet.length > 0 ? [`no significant change: ${quiet.join(', ')}`] : []),
    ...(onlyBefore.length > 0
      ? [`only in the earlier runs: ${onlyBefore.map(scenarioText).join(', ')}`]
      : []),
    ...(onlyAfter.length > 0
      ? [`only in the later runs: ${onlyAfter.map(scenarioText).join(', ')}`]
      : []),
  ];
  return `${[[headlineText(comparison)], ...blocks, rest, renameLines(renamed)]
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;
}

interface Shown {
  readonly tolerance: number;
  readonly isVerbose: boolean;
}

function scenarioLines(one: ComparedScenario, sorted: Sorted, shown: Shown): readonly string[] {
  const { before, after, unrepeatable } = one;
  const checks = sorted.checks.flatMap(({ check, way }) => [
    `  ${MARKS[way]} ${check.name}`,
    `      ${checkChangeText(check)}`,
  ]);
  const rest = restText(sorted, shown.tolerance);
  return [
    scenarioText(one),
    ...indented([
      ['before:', runsText(before)],
      ['after:', runsText(after)],
      ['changed:', changedText(one)],
    ]),
    ...(unrepeatable.length > 0 ? [`  ! ${unrepeatableText(unrepeatable.length)}`] : []),
    ...one.missing.map(({ what, why }) => `  ? ${what}: ${why}`),
    ...checks,
    ...sorted.suspect.flatMap((check) => [
      `  ? ${check.name}`,
      `      ${checkChangeText(check)}; ${seedsText(check)}`,
    ]),
    ...measureLines(one, sorted, shown),
    ...(rest === '' || shown.isVerbose ? [] : [`  ${rest}`]),
    ...(one.inputs?.files ?? []).flatMap(({ diff }) =>
      diff === undefined ? [] : ['', diff.trimEnd()],
    ),
  ];
}

const MARKS: Readonly<Record<Way, string>> = { worse: '✗', better: '✓', moved: '~' };

function indented(rows: readonly (readonly [string, string])[]): readonly string[] {
  return columns(rows, ['left']).map((line) => `  ${line}`);
}

export function changedText({ changed, inputs, repeated, after }: ComparedScenario): string {
  const parts = [...changeTexts(changed, inputs)];
  if (repeated === after.runs.length) {
    return parts.length === 0
      ? 'nothing: the runs are identical'
      : `${parts.join(', ')}; the runs have the same events as earlier ones`;
  }
  const unknown = changed.unknown.map(inputLabel);
  const named =
    unknown.length > 3 ? [...unknown.slice(0, 2), `${String(unknown.length - 2)} others`] : unknown;
  if (named.length > 0) parts.push(`not recorded: ${listText(named)}`);
  return parts.length === 0 ? 'nothing, except possibly the seeds' : parts.join(', ');
}

function measureLines(
  { measures }: ComparedScenario,
  sorted: Sorted,
  { tolerance, isVerbose }: Shown,
): readonly string[] {
  const listed = isVerbose
    ? measures.map((measure) => ({ measure, way: wayOf(measure, tolerance) }))
    : sorted.measures;
  const moved = listed.map(({ measure, way }) => [
    ...cells(way === undefined ? ' ' : MARKS[way], measure),
    isVerbose && way === undefined ? JUDGED[measure.judged] : intervalText(measure),
  ]);
  const differing = isVerbose ? [] : sorted.differing.map((measure) => cells('?', measure));
  return [
    ...(moved.length === 0
      ? []
      : table([[...HEAD, isVerbose ? 'result / 95 % confidence' : '95 % confidence'], ...moved])),
    ...(differing.length === 0
      ? []
      : [
          '  these values differ, but more runs are needed to rule out chance',
          ...table([HEAD, ...differing]),
        ]),
    ...(sorted.differing.length === 0 ? [] : [`  ${seedsText(...sorted.differing)}`]),
  ];
}

/** Where names leave no room for all columns, before and after say it as well as the difference. */
function table(rows: readonly (readonly string[])[]): readonly string[] {
  const all = columns(rows, ['left', 'right']);
  const fits = all.every((line) => line.length + 2 <= WIDTH);
  const lines = fits
    ? all
    : columns(
        rows.map((row) => row.toSpliced(3, 1)),
        ['left', 'right'],
      );
  return lines.map((line) => `  ${line}`);
}

const HEAD = ['  measure', 'before', 'after', 'change'];

function cells(mark: string, measure: ComparedMeasure): readonly string[] {
  const { name, before, after, unit } = measure;
  return [`${mark} ${name}`, middleText(before, unit), middleText(after, unit), byText(measure)];
}

export const JUDGED: Readonly<Record<Judged, string>> = {
  moved: 'within tolerance',
  steady: 'unchanged',
  open: 'not significant',
  'too-few': 'too few runs',
  unknown: 'no data',
};
