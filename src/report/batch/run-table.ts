import { max, mean, median, min, sampleStandardDeviation } from 'simple-statistics';
import { isUsable } from '../../check/is-usable.ts';
import { getClaims } from '../report-claims.ts';
import { formatCount, formatNs, formatDecimal } from '../../check/format.ts';
import { alignColumns } from '../columns.ts';
import { buildCurves, type CurveRun, type Curves } from '../curves/build-curves.ts';
import { CURVES_STYLE, renderCurvesHtml } from '../curves/curves-html.ts';
import { renderCurvesMarkdown, renderCurvesText } from '../curves/curves-text.ts';
import { OUTCOME_COUNT_LABELS, OUTCOME_LABELS } from '../format-values.ts';
import { escapeMarkupAndQuotes as escapeHtml } from '../escape-text.ts';
import { renderMarkdownTable, escapeMarkdown } from '../markdown.ts';
import { getExactValue, getMeasureStatus } from '../measure-status.ts';
import type { Report, ReportMeasure } from '../report.ts';
import { sanitizeStrings } from '../sanitize-strings.ts';
import { renderSeedHintMarkdown, type SeedHint } from './seed-hint.ts';
import { tableFileNames } from './table-files.ts';
import { wrapWords } from '../wrap-words.ts';
import { renderLink, renderStaticPage, type PageAssets } from '../html/html-page.ts';
import { groupBy } from '../../collections/group-by.ts';
import { unique } from '../../collections/lists.ts';

/** The measures of several runs of a scenario, per run and aggregated. */
export interface RunTable {
  readonly schema: 'chaos.table/1';
  readonly scenario: string;
  readonly measures: readonly { readonly name: string; readonly unit: string }[];
  readonly rows: readonly RunTableRow[];
  readonly spread: readonly RunTableSpread[];
  /** Absent if all runs have the same parameter values. */
  readonly curves?: Curves;
  /** Present if several seeds gave the same result. */
  readonly seedHint?: SeedHint | undefined;
}

export interface RunTableRow {
  /** For example 'seed 3' or 'seed 3, loss=30%'. */
  readonly label: string;
  readonly id: string;
  readonly seed: number;
  readonly variant: readonly string[];
  /** The versions of the programs in the nodes. */
  readonly versions: Report['run']['versions'];
  readonly outcome: Report['verdict']['outcome'];
  readonly reason: string;
  readonly digest: string;
  /** The path of the run's report.html relative to the table, or null if there is none. */
  readonly report: string | null;
  /** In the order of `measures`. A value is null if it is not exact or the run did not go as configured. */
  readonly values: readonly ReportMeasure['value'][];
}

/** Summary statistics of one measure, over the runs in which it had a numeric value. */
export interface RunTableSpread {
  readonly measure: string;
  readonly unit: string;
  readonly n: number;
  readonly min: number;
  readonly median: number;
  readonly max: number;
  readonly mean: number;
  /** The sample standard deviation, or null for a single run. */
  readonly deviation: number | null;
}

/**
 * Builds the table for several runs.
 * @param links the path of each run's report.html, relative to the table
 * @param missingRuns the runs of the batch that have no report. Only the curves count them.
 */
export function buildRunTable(
  reports: Iterable<Report>,
  links: readonly string[] = [],
  missingRuns: readonly Pick<CurveRun, 'file' | 'variant'>[] = [],
): RunTable {
  const curveRuns: CurveRun[] = [];
  const unitsByName = new Map<string, string>();
  const partialRows: RunTableRow[] = [];
  let scenario: string | undefined;
  for (const report of reports) {
    scenario ??= report.run.scenario;
    for (const { name, unit } of report.measures) if ((unitsByName.get(name) ?? '') === '') unitsByName.set(name, unit);
    partialRows.push(toRow(report, links[partialRows.length] ?? null, [...unitsByName.keys()]));
    curveRuns.push(toCurveRun(report));
  }
  const measures = [...unitsByName].map(([name, unit]) => ({ name, unit }));
  // A later run can have measures that the earlier runs lack.
  const rows = partialRows.map((row) => ({ ...row, values: measures.map((_, i) => row.values[i] ?? null) }));
  const spread = measures.flatMap(({ name, unit }, i) => {
    const numbers = rows.map((row) => row.values[i]).filter((value) => typeof value === 'number');
    return numbers.length === 0 ? [] : [computeStatistics(name, unit, numbers)];
  });
  const curves = buildCurves([
    ...curveRuns,
    ...missingRuns.map(({ file, variant }): CurveRun => ({ file, variant, measures: [], problem: 'no-report' })),
  ]);
  return { schema: 'chaos.table/1', scenario: scenario ?? '', measures, rows, spread, ...(curves && { curves }) };
}

function toCurveRun(report: Report): CurveRun {
  const { run, digest, measures } = report;
  return {
    file: run.file,
    variant: run.variant,
    identity: `${run.seed} ${digest}`,
    measures: measures.map((measure) => {
      const { name, unit, value } = measure;
      return { name, unit, value, status: getMeasureStatus(measure) };
    }),
    ...(!isUsable(getClaims(report), 'pass') && { problem: 'invalid-run' }),
  };
}

function toRow(report: Report, link: string | null, measureNames: readonly string[]): RunTableRow {
  const { run, verdict } = report;
  return {
    label: [`seed ${run.seed}`, ...run.variant].join(', '),
    id: run.id,
    seed: run.seed,
    variant: run.variant,
    versions: run.versions,
    outcome: verdict.outcome,
    reason: verdict.reason,
    digest: report.digest,
    report: link,
    values: measureNames.map((name) => {
      const found = report.measures.find((m) => m.name === name);
      if (found === undefined || !isUsable(getClaims(report), 'pass')) return null;
      return getExactValue({ ...found, status: getMeasureStatus(found) });
    }),
  };
}

function computeStatistics(measure: string, unit: string, numbers: number[]): RunTableSpread {
  const n = numbers.length;
  const deviation = n < 2 ? null : sampleStandardDeviation(numbers);
  return {
    measure,
    unit,
    n,
    min: min(numbers),
    median: median(numbers),
    max: max(numbers),
    mean: mean(numbers),
    deviation,
  };
}

const OUTCOMES_WORST_FIRST: readonly RunTableRow['outcome'][] = ['not-clean', 'fail', 'inconclusive', 'pass'];

function sortWorstFirst(rows: readonly RunTableRow[]): readonly RunTableRow[] {
  return OUTCOMES_WORST_FIRST.flatMap((outcome) => rows.filter((row) => row.outcome === outcome));
}

/** Returns, for example, 'flaky-wan: 20 runs, 2 failed, 18 passed'. */
function formatHeadline({ scenario, rows }: RunTable): string {
  const outcomes = formatOutcomeCounts(rows);
  return `${scenario}: ${formatCount(rows.length, 'run')}${outcomes === '' ? '' : `, ${outcomes}`}`;
}

function formatOutcomeCounts(rows: readonly RunTableRow[]): string {
  const counts = OUTCOMES_WORST_FIRST.map((outcome) => {
    const count = rows.filter((row) => row.outcome === outcome).length;
    return count === 0 ? '' : `${count} ${OUTCOME_COUNT_LABELS[outcome]}`;
  });
  return counts.filter((text) => text !== '').join(', ');
}

/**
 * Builds a table that compares the variants (parameter combinations) of a sweep, with one column each. The rows are the
 * outcomes, the program versions that differ, and the median of each measure. Returns no rows if only the seed was
 * varied.
 */
function buildVariantRows({ rows, measures }: RunTable): readonly (readonly string[])[] {
  const groups = groupBy(rows, ({ variant }) => variant.join(', '));
  if (groups.size < 2) return [];
  const mapVariants = (cell: (runs: readonly RunTableRow[]) => string): readonly string[] =>
    [...groups.values()].map(cell);
  const programs = unique(rows.flatMap(({ versions }) => Object.keys(versions)));
  const versionRows = programs
    .map((name) => [`${name} version`, ...mapVariants(([run]) => run?.versions[name] ?? '-')])
    .filter(([, first, ...others]) => others.some((other) => other !== first));
  const medians = measures.map(({ name, unit }, i) => [
    name,
    ...mapVariants((runs) => {
      const values = runs.map((run) => run.values[i]).filter((value) => value !== null);
      const numbers = values.filter((value) => typeof value === 'number');
      if (numbers.length > 0) return formatCell(median(numbers), unit);
      return values.length === 0 ? '-' : unique(values).map(String).join(', ');
    }),
  ]);
  return [['', ...groups.keys()], ['runs', ...mapVariants(formatOutcomeCounts)], ...versionRows, ...medians];
}

const STATISTICS_HEADER = ['measure', 'min', 'median', 'max', 'mean', 'std dev', 'n'] as const;

/** Returns the statistics of a measure over all runs. For a non-numeric measure, counts each value. */
function buildStatisticsCells(table: RunTable, index: number): readonly string[] {
  const { name = '', unit = '' } = table.measures[index] ?? {};
  const spread = table.spread.find(({ measure }) => measure === name);
  if (spread !== undefined) {
    const numbers = [spread.min, spread.median, spread.max, spread.mean, spread.deviation];
    return [name, ...numbers.map((value) => formatCell(value, unit)), String(spread.n)];
  }
  const values = table.rows.map((row) => row.values[index] ?? null).filter((each) => each !== null);
  const counts = [...groupBy(values, (value) => value)].map(([value, group]) => `${value} ${group.length}x`);
  return [name, counts.length === 0 ? '-' : counts.join(', '), '', '', '', '', String(values.length)];
}

function formatCell(value: ReportMeasure['value'], unit: string): string {
  if (value === null) return '-';
  if (typeof value !== 'number') return String(value);
  if (unit === 's') return formatNs(value * 1e9);
  return `${formatDecimal(value, 3)}${unit === '' ? '' : ` ${unit}`}`;
}

/** These columns are dropped in this order if the terminal is too narrow. */
const OPTIONAL_COLUMNS = ['std dev', 'mean', 'n'];

/**
 * Renders the table for a terminal, with one row per measure. Measures that were identical in all runs share one
 * paragraph. Lines fit into `width` unless the names are too long.
 */
export function renderRunTableText(rawTable: RunTable, width = 80): string {
  const table = sanitizeStrings(rawTable);
  const identicalMeasures = table.measures.filter((_, i) => isIdenticalInAllRuns(table, i));
  const isCollapsed = identicalMeasures.length > 1;
  const measureRows = table.measures.flatMap((measure, i) =>
    isCollapsed && identicalMeasures.includes(measure) ? [] : [buildStatisticsCells(table, i)],
  );
  let visibleColumns: readonly string[] = STATISTICS_HEADER;
  for (const column of OPTIONAL_COLUMNS) {
    if (formatMeasureLines(measureRows, visibleColumns).every((line) => line.length <= width)) break;
    visibleColumns = visibleColumns.filter((name) => name !== column);
  }
  const variantComparison = alignColumns(buildVariantRows(table), ['left', 'right']);
  const fitsWidth = variantComparison.length > 0 && variantComparison.every((line) => line.length <= width);
  const identicalValues = identicalMeasures.map((measure) => {
    const value = table.rows[0]?.values[table.measures.indexOf(measure)] ?? null;
    return `${measure.name} ${formatCell(value, measure.unit)}`;
  });
  const spread = formatMeasureLines(measureRows, visibleColumns);
  const combinesVariants = variantComparison.length > 0 && spread.length > 0;
  const hint = table.seedHint;
  const blocks = [
    combinesVariants ? ['all parameter values together:', ...spread] : spread,
    isCollapsed ? wrapWords(`identical in all runs: ${identicalValues.join(', ')}`, width) : [],
    fitsWidth ? ['median of each measure:', ...variantComparison] : [],
    table.curves === undefined ? [] : renderCurvesText(table.curves, width, tableFileNames(table.scenario)[2]),
    hint === undefined ? [] : [...wrapWords(`hint: ${hint.text}`, width), ...hint.lines.map((line) => `  ${line}`)],
  ].filter(({ length }) => length > 0);
  return `${[formatHeadline(table), ...blocks.flatMap((lines) => ['', ...lines])].join('\n')}\n`;
}

/**
 * Returns true if a measure has the same value in all runs. It compares the formatted values, so differences that are
 * too small to display do not count.
 */
function isIdenticalInAllRuns({ rows, measures }: RunTable, index: number): boolean {
  const { unit = '' } = measures[index] ?? {};
  const values = new Set(rows.map((row) => formatCell(row.values[index] ?? null, unit)));
  return rows.length > 1 && values.size === 1 && !values.has('-');
}

function formatMeasureLines(rows: readonly (readonly string[])[], visibleColumnNames: readonly string[]): string[] {
  const selectColumns = (cells: readonly string[]): string[] =>
    STATISTICS_HEADER.flatMap((name, i) => (visibleColumnNames.includes(name) ? [cells[i] ?? ''] : []));
  const isNumber = (cells: readonly string[]): boolean => cells[2] !== '';
  const numbers = rows.filter(isNumber).map(selectColumns);
  const others = rows.filter((cells) => !isNumber(cells)).map(([name = '', counts = '']) => [name, counts]);
  return [
    ...(numbers.length === 0 ? [] : alignColumns([selectColumns(STATISTICS_HEADER), ...numbers], ['left', 'right'])),
    ...alignColumns(others),
  ];
}

export function renderRunTableMarkdown(rawTable: RunTable): string {
  const table = sanitizeStrings(rawTable);
  const runs = sortWorstFirst(table.rows).map(({ label, outcome, reason, report }) => {
    const name = report === null ? escapeMarkdown(label) : `[${escapeMarkdown(label)}](<${encodeURI(report)}>)`;
    return `- ${OUTCOME_LABELS[outcome].toLowerCase()}: ${name}: ${escapeMarkdown(reason)}`;
  });
  const measures = renderMarkdownTable(
    STATISTICS_HEADER,
    table.measures.map((_, i) => buildStatisticsCells(table, i)),
  );
  const [head = [], ...variantComparison] = buildVariantRows(table);
  const variants = renderMarkdownTable(head, variantComparison);
  const curves = table.curves === undefined ? '' : renderCurvesMarkdown(table.curves);
  const hint = table.seedHint === undefined ? '' : renderSeedHintMarkdown(table.seedHint);
  const blocks = [`## ${escapeMarkdown(formatHeadline(table))}`, hint, runs.join('\n'), variants, measures, curves];
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`;
}

/** Renders the table as a page. */
export function renderRunTableHtml(rawTable: RunTable, assets: PageAssets): string {
  const table = sanitizeStrings(rawTable);
  const rows = sortWorstFirst(table.rows);
  const link = ({ label, report }: RunTableRow): string =>
    report === null ? escapeHtml(label) : renderLink(report, label);
  const runs = rows.map((row) => {
    const badge = `<span class="badge ${row.outcome}">${OUTCOME_LABELS[row.outcome].toLowerCase()}</span>`;
    return `<tr><th scope="row">${link(row)}</th><td>${badge}</td><td>${escapeHtml(row.reason)}</td></tr>`;
  });
  const measures = table.measures.map(({ unit }, i) => {
    const values = rows.map((row) => formatCell(row.values[i] ?? null, unit));
    return renderNumericRow([...buildStatisticsCells(table, i), ...values]);
  });
  const [variants, ...variantRows] = buildVariantRows(table);
  const variantHead = renderNumericHead(['medians', ...(variants ?? []).slice(1).map(escapeHtml)]);
  const header = {
    kind: 'Sweep',
    title: table.scenario,
    outcome: rows[0]?.outcome ?? '',
    answer: formatHeadline(table),
  };
  const body = `${table.seedHint === undefined ? '' : renderSeedHintHtml(table.seedHint)}
${table.curves === undefined ? '' : renderCurvesHtml(table.curves)}
${variants === undefined ? '' : renderSection('Comparison', variantHead, variantRows.map(renderNumericRow))}
${renderSection('Runs', ['run', 'result', 'reason'].map(renderHeaderCell), runs)}
${renderSection('Measures', renderNumericHead([...STATISTICS_HEADER, ...rows.map(link)]), measures)}
`;
  return renderStaticPage({ header, body, style: table.curves && CURVES_STYLE }, assets);
}

function renderSeedHintHtml({ text, lines }: SeedHint): string {
  const code = lines.map((line) => `<code>${escapeHtml(line)}</code>`).join('<br>');
  return `\n<p>Hint: ${escapeHtml(text)}</p>\n<p>${code}</p>`;
}

function renderHeaderCell(html: string): string {
  return `<th scope="col">${html}</th>`;
}

/** Renders the header cells for a column of names and several columns of numbers. The titles are HTML. */
function renderNumericHead([nameTitle = '', ...titles]: readonly string[]): string[] {
  return [renderHeaderCell(nameTitle), ...titles.map((title) => `<th scope="col" class="num">${title}</th>`)];
}

function renderNumericRow([name = '', ...values]: readonly string[]): string {
  const cells = values.map((value) => `<td class="num">${escapeHtml(value)}</td>`);
  return `<tr><th scope="row">${escapeHtml(name)}</th>${cells.join('')}</tr>`;
}

function renderSection(name: string, head: readonly string[], rows: readonly string[]): string {
  return `<section aria-label="${name}">
<h2>${name}</h2>
<div class="scroll" tabindex="0" role="region" aria-label="Table of ${name.toLowerCase()}">
<table>
<thead><tr>${head.join('')}</tr></thead>
<tbody>
${rows.join('\n')}
</tbody>
</table>
</div>
</section>`;
}
