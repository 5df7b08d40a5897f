import { formatCount, formatPercent } from '../../check/format.ts';
import { escapeMarkupAndQuotes as text } from '../../report/escape-text.ts';
import { sanitizeStrings } from '../../report/sanitize-strings.ts';
import {
  formatScenarioName,
  type ComparedMeasure,
  type ComparedRuns,
  type ComparedScenario,
  type RunComparison,
} from '../compare/comparison.ts';
import { formatChangedInputs, SIGNIFICANCE_LABELS } from '../compare/format-comparison.ts';
import {
  countRegressions,
  formatSignedDifference,
  formatCheckChange,
  formatComparisonHeadline,
  formatConfidenceInterval,
  hasNothingToReport,
  formatMeanOrCounts,
  formatRename,
  formatRunOutcome,
  formatComparedRuns,
  formatSeedsNeeded,
  classifyResults,
  formatUnrepeatable,
  classifyMeasureChange,
  type ClassifiedResults,
  type ChangeDirection,
} from '../compare/comparison-summary.ts';
import { encodePathAsUrl } from '../packed-history.ts';
import { renderDotPlot } from './dot-plot.ts';
import { renderStaticPage, type PageAssets } from '../../report/html/html-page.ts';

const DOT_PLOT_STYLE = `
.spread { display: block; width: 260px; height: 38px }
.spread line { stroke: var(--line) }
.spread circle { fill: var(--quiet); fill-opacity: 0.5 }
.spread .after circle { fill: var(--accent) }
.spread .mean { stroke: var(--quiet); stroke-width: 2.5 }
.spread .after .mean { stroke: var(--accent) }
`;

/** One side of a comparison: its display name, and the path to its runs relative to the page, such as '../monday'. */
export interface ComparedLocation {
  readonly name: string;
  readonly path: string;
}

export interface ComparisonPage {
  readonly comparison: RunComparison;
  readonly before: ComparedLocation;
  readonly after: ComparedLocation;
  readonly assets: PageAssets;
}

/** Renders a comparison as a single HTML file without scripts. */
export function renderComparisonHtml(page: ComparisonPage): string {
  const comparison = sanitizeStrings(page.comparison);
  const { scenarios, tolerance, onlyBefore, onlyAfter, absent = [], renamed = [] } = comparison;
  const all = scenarios.map((compared) => ({ compared, classified: classifyResults(compared, tolerance) }));
  const changedScenarios = all
    .filter(({ compared, classified }) => !hasNothingToReport(compared, classified))
    .sort((a, b) => countRegressions(b.classified) - countRegressions(a.classified));
  const unchangedScenarios = all.filter(({ compared, classified }) => hasNothingToReport(compared, classified));
  const outcome = all.some(({ classified }) => countRegressions(classified) > 0) ? 'fail' : '';
  const header = { kind: 'Comparison', title: formatComparisonHeadline(comparison), outcome, label: '' };
  const footerSections = [
    ['No result', absent.map(({ scenario, what, why }) => `${scenario === '' ? what : scenario}: ${why}`)],
    ['Only in the earlier runs', onlyBefore.map(formatScenarioName)],
    ['Only in the later runs', onlyAfter.map(formatScenarioName)],
    ['Checks matched through “formerly”', renamed.map(formatRename)],
  ] as const;
  const body =
    `<p class="lead">Before: ${text(page.before.name)}. After: ${text(page.after.name)}. A measure counts as changed if the difference is statistically significant and larger than ${formatPercent(tolerance)}.</p>
<p class="lead legend">Each dot is a run, and the vertical line is the mean:<span><i></i>before</span><span><i class="after"></i>after</span></p>
${changedScenarios.map(({ compared, classified }) => renderScenario(compared, classified, page)).join('\n')}
${unchangedScenarios.length === 0 ? '' : `<section aria-label="No significant change"><h2 class="rest">${text(formatCount(unchangedScenarios.length, 'scenario'))} with no significant change</h2>${unchangedScenarios.map(({ compared, classified }) => renderUnchangedScenario(compared, classified, page)).join('\n')}</section>`}
<dl class="rest">${footerSections.map(([name, names]) => (names.length === 0 ? '' : `<dt>${name}</dt><dd>${text(names.join(', '))}</dd>`)).join('')}</dl>
`.replace('<dl class="rest"></dl>\n', '');
  return renderStaticPage({ header, body, style: DOT_PLOT_STYLE }, page.assets);
}

function renderUnchangedScenario(
  compared: ComparedScenario,
  classified: ClassifiedResults,
  page: ComparisonPage,
): string {
  return `<details><summary>${text(formatScenarioName(compared))}</summary>${renderScenario(compared, classified, page)}</details>`;
}

const DIRECTION_LABELS: Readonly<Record<ChangeDirection, string>> = {
  worse: 'worse',
  better: 'better',
  moved: 'changed',
};

function renderScenario(compared: ComparedScenario, classified: ClassifiedResults, page: ComparisonPage): string {
  const { tolerance } = page.comparison;
  const name = text(formatScenarioName(compared));
  const variant =
    compared.variant.length === 0 ? '' : ` <span class="variant">${text(compared.variant.join(', '))}</span>`;
  const renderItem = (direction: ChangeDirection, label: string, what: string, details: string): string =>
    `<li><span class="direction ${direction}">${label}</span>${text(what)} <span class="counts">${text(details)}</span></li>`;
  const checks = [
    ...classified.checks.map(({ check, direction }) =>
      renderItem(direction, DIRECTION_LABELS[direction], check.name, formatCheckChange(check)),
    ),
    ...classified.possiblyWorseChecks.map((check) =>
      renderItem('moved', 'unknown', check.name, `${formatCheckChange(check)}; ${formatSeedsNeeded(check)}`),
    ),
    ...compared.missing.map(({ what, why }) => renderItem('moved', 'unknown', what, why)),
  ];
  const changedMeasures = [...classified.measures.map(({ measure }) => measure), ...classified.possiblyChangedMeasures];
  const others = compared.measures.filter((measure) => !changedMeasures.includes(measure));
  const renderTable = (measures: readonly ComparedMeasure[], label: string): string =>
    measures.length === 0 ? '' : renderMeasureTable(measures, `${label} of ${name}`, tolerance);
  const { unrepeatable } = compared;
  return `<section class="scenario card" aria-label="${name}">
<h2>${text(compared.scenario)}${variant}</h2>
<dl class="sides">
<dt>before</dt><dd>${text(formatComparedRuns(compared.before))}${renderRunLinks(compared.before, page.before)}</dd>
<dt>after</dt><dd>${text(formatComparedRuns(compared.after))}${renderRunLinks(compared.after, page.after)}</dd>
<dt>changed</dt><dd>${text(formatChangedInputs(compared))}</dd>
</dl>
${unrepeatable.length === 0 ? '' : `<p class="fault">${formatUnrepeatable(unrepeatable.length)}</p>`}
${checks.length === 0 ? '' : `<ul class="checks">${checks.join('')}</ul>`}
${renderTable(changedMeasures, 'Changed measures')}
${others.length === 0 ? '' : `<details><summary>${formatCount(others.length, 'other measure')}</summary>${renderTable(others, 'Other measures')}</details>`}
</section>`;
}

/** Renders a link to each report, labeled with its seed. */
function renderRunLinks({ runs }: ComparedRuns, { path }: ComparedLocation): string {
  const links = runs.map(({ seed, outcome, directory, report }) => {
    const name = `seed ${seed}: ${formatRunOutcome(outcome)}`;
    const label = `class="${outcome}" title="${name}" aria-label="${name}"`;
    if (report === null) return `<li><span class="${outcome}" title="${name}">${seed}</span></li>`;
    return `<li><a ${label} href="${text(encodePathAsUrl(path, directory, report))}">${seed}</a></li>`;
  });
  return `<ul class="runs inline">${links.join('')}</ul>`;
}

const VALUE_COLUMNS = ['before', 'after', 'change', '95 % confidence interval'];

function renderMeasureTable(measures: readonly ComparedMeasure[], label: string, tolerance: number): string {
  const rows = measures.map((measure) => {
    const { name, before, after, unit } = measure;
    const direction = classifyMeasureChange(measure, tolerance);
    const seedsNeeded = measure.seedsNeeded === undefined ? '' : `: ${formatSeedsNeeded(measure)}`;
    const result =
      direction === undefined
        ? text(SIGNIFICANCE_LABELS[measure.judged] + seedsNeeded)
        : `<span class="direction ${direction}">${DIRECTION_LABELS[direction]}</span>`;
    const cells = [
      formatMeanOrCounts(before, unit),
      formatMeanOrCounts(after, unit),
      formatSignedDifference(measure),
      formatConfidenceInterval(measure),
    ];
    const valueCells = cells.map((cell, i) => {
      const kind = ['', '', ' difference', ' interval'][i] ?? '';
      return `<td class="num${kind}" data-label="${VALUE_COLUMNS[i] ?? ''}">${text(cell)}</td>`;
    });
    return `<tr><th scope="row">${text(name)}</th><td class="plot">${renderDotPlot(measure)}</td>${valueCells.join('')}<td class="result">${result}</td></tr>`;
  });
  const head = VALUE_COLUMNS.map((cell) => `<th scope="col" class="num">${cell}</th>`);
  return `<div class="scroll" tabindex="0" role="region" aria-label="${label}"><table class="stacked">
<thead><tr><th scope="col">measure</th><th scope="col">runs</th>${head.join('')}<th scope="col">result</th></tr></thead>
<tbody>
${rows.join('\n')}
</tbody></table></div>`;
}
