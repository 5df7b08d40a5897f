import { formatList } from '../../check/format.ts';
import { alignColumns } from '../../report/columns.ts';
import { sanitizeStrings } from '../../report/sanitize-strings.ts';
import {
  formatScenarioName,
  type ComparedMeasure,
  type ComparedScenario,
  type RunComparison,
  type SignificanceResult,
} from './comparison.ts';
import {
  countRegressions,
  formatSignedDifference,
  formatCheckChange,
  formatComparisonHeadline,
  formatConfidenceInterval,
  hasNothingToReport,
  formatMeanOrCounts,
  formatRenameLines,
  formatUnchangedCounts,
  formatComparedRuns,
  formatSeedsNeeded,
  classifyResults,
  formatUnrepeatable,
  classifyMeasureChange,
  type ClassifiedResults,
  type ChangeDirection,
} from './comparison-summary.ts';
import { formatInputChanges, getInputLabel } from './input-changes.ts';
import { joinLineBlocks } from '../../report/paint.ts';

const TERMINAL_WIDTH = 80;

/** Renders a comparison for a terminal: the significant changes in detail, and the rest in one line. */
export function renderComparisonText(
  rawComparison: RunComparison,
  { isVerbose = false }: { readonly isVerbose?: boolean } = {},
): string {
  const comparison = sanitizeStrings(rawComparison);
  const { scenarios, onlyBefore, onlyAfter, tolerance, absent = [], renamed = [] } = comparison;
  const all = scenarios.map((scenario) => ({ scenario, classified: classifyResults(scenario, tolerance) }));
  const shown = all.filter(({ scenario, classified }) => isVerbose || !hasNothingToReport(scenario, classified));
  const hasRegression = ({ classified }: (typeof all)[number]): boolean => countRegressions(classified) > 0;
  const blocks = [...shown.filter(hasRegression), ...shown.filter((each) => !hasRegression(each))].map((each) =>
    formatScenarioLines(each.scenario, each.classified, { tolerance, isVerbose }),
  );
  const unchangedNames = all
    .filter((each) => !shown.includes(each))
    .map(({ scenario }) => formatScenarioName(scenario));
  const footerLines = [
    ...absent.map(({ scenario, what, why }) => `? ${scenario === '' ? what : scenario}: ${why}`),
    ...(unchangedNames.length > 0 ? [`no significant change: ${unchangedNames.join(', ')}`] : []),
    ...(onlyBefore.length > 0 ? [`only in the earlier runs: ${onlyBefore.map(formatScenarioName).join(', ')}`] : []),
    ...(onlyAfter.length > 0 ? [`only in the later runs: ${onlyAfter.map(formatScenarioName).join(', ')}`] : []),
  ];
  return joinLineBlocks([[formatComparisonHeadline(comparison)], ...blocks, footerLines, formatRenameLines(renamed)]);
}

interface ComparisonTextOptions {
  readonly tolerance: number;
  readonly isVerbose: boolean;
}

function formatScenarioLines(
  scenario: ComparedScenario,
  classified: ClassifiedResults,
  options: ComparisonTextOptions,
): readonly string[] {
  const { before, after, unrepeatable } = scenario;
  const checks = classified.checks.flatMap(({ check, direction }) => [
    `  ${DIRECTION_SYMBOLS[direction]} ${check.name}`,
    `      ${formatCheckChange(check)}`,
  ]);
  const unchangedSummary = formatUnchangedCounts(classified, options.tolerance);
  return [
    formatScenarioName(scenario),
    ...alignColumns([
      ['  before:', formatComparedRuns(before)],
      ['  after:', formatComparedRuns(after)],
      ['  changed:', formatChangedInputs(scenario)],
    ]),
    ...(unrepeatable.length > 0 ? [`  ! ${formatUnrepeatable(unrepeatable.length)}`] : []),
    ...scenario.missing.map(({ what, why }) => `  ? ${what}: ${why}`),
    ...checks,
    ...classified.possiblyWorseChecks.flatMap((check) => [
      `  ? ${check.name}`,
      `      ${formatCheckChange(check)}; ${formatSeedsNeeded(check)}`,
    ]),
    ...formatMeasureLines(scenario, classified, options),
    ...(unchangedSummary === '' || options.isVerbose ? [] : [`  ${unchangedSummary}`]),
    ...(scenario.inputs?.files ?? []).flatMap(({ diff }) => (diff === undefined ? [] : ['', diff.trimEnd()])),
  ];
}

const DIRECTION_SYMBOLS: Readonly<Record<ChangeDirection, string>> = {
  worse: '✗',
  better: '✓',
  moved: '~',
};

export function formatChangedInputs({ changed, inputs, repeated, after }: ComparedScenario): string {
  const parts = [...formatInputChanges(changed, inputs)];
  if (repeated === after.runs.length) {
    return parts.length === 0
      ? 'nothing: the runs are identical'
      : `${parts.join(', ')}; the runs have the same events as earlier ones`;
  }
  const unknown = changed.unknown.map(getInputLabel);
  const unknownLabels = unknown.length > 3 ? [...unknown.slice(0, 2), `${unknown.length - 2} others`] : unknown;
  if (unknownLabels.length > 0) parts.push(`not recorded: ${formatList(unknownLabels)}`);
  return parts.length === 0 ? 'nothing, except possibly the seeds' : parts.join(', ');
}

function formatMeasureLines(
  { measures }: ComparedScenario,
  classified: ClassifiedResults,
  { tolerance, isVerbose }: ComparisonTextOptions,
): readonly string[] {
  const listed = isVerbose
    ? measures.map((measure) => ({ measure, direction: classifyMeasureChange(measure, tolerance) }))
    : classified.measures;
  const rows = listed.map(({ measure, direction }) => [
    ...formatMeasureCells(direction === undefined ? ' ' : DIRECTION_SYMBOLS[direction], measure),
    isVerbose && direction === undefined ? SIGNIFICANCE_LABELS[measure.judged] : formatConfidenceInterval(measure),
  ]);
  const differing = isVerbose
    ? []
    : classified.possiblyChangedMeasures.map((measure) => formatMeasureCells('?', measure));
  const lastColumn = isVerbose ? 'result / 95 % confidence' : '95 % confidence';
  const lines = rows.length === 0 ? [] : renderTable([[...TABLE_HEADER, lastColumn], ...rows]);
  if (differing.length > 0) {
    lines.push(
      '  these values differ, but more runs are needed to rule out chance',
      ...renderTable([TABLE_HEADER, ...differing]),
    );
  }
  if (classified.possiblyChangedMeasures.length > 0) {
    lines.push(`  ${formatSeedsNeeded(...classified.possiblyChangedMeasures)}`);
  }
  return lines;
}

/**
 * Renders the measure table. If it is too wide, drops the "change" column, which the reader can derive from the
 * "before" and "after" columns.
 */
function renderTable(rows: readonly (readonly string[])[]): string[] {
  const render = (table: typeof rows): string[] => alignColumns(table, ['left', 'right']).map((line) => `  ${line}`);
  const lines = render(rows);
  if (lines.every((line) => line.length <= TERMINAL_WIDTH)) return lines;
  return render(rows.map((row) => row.toSpliced(TABLE_HEADER.indexOf('change'), 1)));
}

const TABLE_HEADER = ['  measure', 'before', 'after', 'change'];

function formatMeasureCells(mark: string, measure: ComparedMeasure): readonly string[] {
  const { name, before, after, unit } = measure;
  return [
    `${mark} ${name}`,
    formatMeanOrCounts(before, unit),
    formatMeanOrCounts(after, unit),
    formatSignedDifference(measure),
  ];
}

/**
 * Labels for results that are not reported as a change. A significant ('moved') result gets a label here only if it is
 * within the tolerance.
 */
export const SIGNIFICANCE_LABELS: Readonly<Record<SignificanceResult, string>> = {
  moved: 'within tolerance',
  steady: 'unchanged',
  open: 'not significant',
  'too-few': 'too few runs',
  unknown: 'no data',
};
