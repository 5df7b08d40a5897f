import { chunk } from 'simple-statistics';
import { formatCount } from '../../check/format.ts';
import { maxOf } from '../../collections/lists.ts';
import { alignColumns } from '../columns.ts';
import { escapeMarkdown, escapeParagraph, renderMarkdownTable } from '../markdown.ts';
import { wrapWords } from '../wrap-words.ts';
import type { CurveMeasure, Curves } from './build-curves.ts';
import { layOutCurve, listSeries } from './curve-layout.ts';
import {
  buildTableRows,
  describeExclusions,
  describeFlatMeasure,
  describeMethod,
  describeOmittedMeasures,
  explainAllEqual,
  formatMeasureTitle,
} from './format-estimates.ts';

const MAX_TERMINAL_LINES = 80;
const MAX_MARKDOWN_MEASURES = 40;
const MEASURES_PER_TABLE = 4;

interface TextTable {
  /** Empty if the columns name the measures. */
  readonly title: string;
  readonly measures: readonly CurveMeasure[];
  readonly rows: readonly (readonly string[])[];
}

/**
 * Renders the curves as lines for a terminal. Tables that would make the output too long are left out.
 * @param pageName the file that has the charts
 */
export function renderCurvesText(curves: Curves, width: number, pageName: string): readonly string[] {
  const { tables, omissions } = buildTables(curves, curves.measures.filter(hasCurve));
  const lines: string[] = [];
  const shown: CurveMeasure[] = [];
  let hiddenCount = 0;
  for (const { title, measures, rows } of tables) {
    const block = splitToWidth(rows, width).flatMap((part, i) => [
      '',
      ...(i > 0 || title === '' ? [] : [title]),
      ...part,
    ]);
    if (lines.length + block.length > MAX_TERMINAL_LINES) hiddenCount += measures.length;
    else {
      lines.push(...block);
      shown.push(...measures);
    }
  }
  const notes = [
    ...(shown.length === 0 ? [] : omissions),
    ...explainAllEqual(shown),
    ...curves.measures.flatMap(describeExclusions),
    ...describeOmittedMeasures(curves),
    ...(hiddenCount === 0 ? [] : [`Not shown here: ${formatCount(hiddenCount, 'measure')}.`]),
    ...(tables.length === 0 ? [] : [`Charts: ${pageName}`]),
  ].flatMap((note) => wrapWords(note, width));
  return shown.length === 0 ? notes : [...wrapWords(describeMethod(curves), width), ...lines, '', ...notes];
}

export function renderCurvesMarkdown(curves: Curves): string {
  const measures = curves.measures.filter(hasCurve);
  const shown = measures.slice(0, MAX_MARKDOWN_MEASURES);
  const { tables, omissions } = buildTables(curves, shown);
  const limits = [
    ...(shown.length === 0 ? [] : omissions),
    ...(shown.length < measures.length ? [`Showing ${shown.length} of ${measures.length} measures.`] : []),
  ];
  const notes = [
    ...explainAllEqual(shown),
    ...curves.measures.flatMap((measure) => describeFlatMeasure(measure) ?? describeExclusions(measure)),
    ...describeOmittedMeasures(curves),
    ...(limits.length === 0 ? [] : [`${limits.join(' ')} The JSON file has the rest.`]),
  ];
  const blocks = tables.flatMap(({ title, rows: [head = [], ...rows] }) => [
    ...(title === '' ? [] : [`#### ${escapeMarkdown(title)}`]),
    renderMarkdownTable(head.map(escapeMarkdown), rows),
  ]);
  return ['### Curves', describeMethod(curves), ...blocks, ...notes.map(escapeParagraph)].join('\n\n');
}

function hasCurve(measure: CurveMeasure): boolean {
  return describeFlatMeasure(measure) === undefined;
}

/**
 * Builds tables whose rows are the values of the parameter with the most values. The columns are the combinations of
 * the other parameters, or the measures if there is no other parameter.
 */
function buildTables(
  curves: Curves,
  allMeasures: CurveMeasure[],
): { readonly tables: readonly TextTable[]; readonly omissions: readonly string[] } {
  const valueCounts = curves.parameters.map(({ values }) => values.length);
  const layout = layOutCurve(curves, valueCounts.indexOf(maxOf(valueCounts)));
  const hasOneParameter = curves.parameters.length === 1;
  const tables = chunk(allMeasures, hasOneParameter ? MEASURES_PER_TABLE : 1).map((measures) => {
    const series = measures.flatMap((measure) =>
      listSeries(layout, measure).map((each) =>
        hasOneParameter ? { ...each, label: formatMeasureTitle(measure) } : each,
      ),
    );
    const title = hasOneParameter ? '' : measures.map(formatMeasureTitle).join();
    return { title, measures, rows: buildTableRows(curves, layout, series) };
  });
  return { tables, omissions: layout.omissions };
}

/** Splits a table into parts that fit into `width`. Each part has the first column and at least one other column. */
function splitToWidth(rows: readonly (readonly string[])[], width: number): readonly (readonly string[])[] {
  const columnCount = rows[0]?.length ?? 0;
  const formatPart = (from: number, to: number): string[] =>
    alignColumns(rows.map((row) => [row[0] ?? '', ...row.slice(from, to)]));
  const parts: string[][] = [];
  for (let from = 1, to = 2; from < columnCount; from = to++) {
    while (to < columnCount && formatPart(from, to + 1).every((line) => line.length <= width)) to++;
    parts.push(formatPart(from, to));
  }
  return parts;
}
