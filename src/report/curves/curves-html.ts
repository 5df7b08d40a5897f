import { escapeMarkupAndQuotes as escapeHtml } from '../escape-text.ts';
import type { CurveMeasure, Curves } from './build-curves.ts';
import { CHART_STYLE } from './chart-style.ts';
import { renderCharts } from './chart-svg.ts';
import { layOutCurve, listSeries, type CurveLayout } from './curve-layout.ts';
import {
  buildTableRows,
  describeExclusions,
  describeFlatMeasure,
  describeMethod,
  describeOmittedMeasures,
  explainAllEqual,
  formatMeasureTitle,
} from './format-estimates.ts';

/** These limits keep the section at a few megabytes. A curve is one measure against one parameter. */
const MAX_CURVES = 60;
const MAX_POINTS = 10_000;

/** The rules that the section needs in addition to the style sheet of report.html. */
export const CURVES_STYLE: string = `${CHART_STYLE}
.curves h3{margin:24px 0 8px;font-size:16px}
.curves p{margin:4px 0;color:var(--soft)}
.curves summary{margin:4px 0;color:var(--soft);cursor:pointer}
.curve-list{display:flex;flex-wrap:wrap;gap:16px;align-items:flex-start}
.curve{min-width:0;max-width:100%}
.curve tbody th{min-width:0}
.curve-panels{display:flex;flex-wrap:wrap;gap:8px;align-items:flex-start}
.curve-chart{max-width:100%;height:auto;border:1px solid var(--line);border-radius:10px}
`;

/** Renders a section with a chart and a table of each measure against each parameter. */
export function renderCurvesHtml(curves: Curves): string {
  const measures = curves.measures.filter((measure) => describeFlatMeasure(measure) === undefined);
  const layouts = curves.parameters.slice(0, MAX_CURVES).map((_, i) => layOutCurve(curves, i));
  const shown = selectCurves(measures, layouts);
  const shownCount = [...shown.values()].flat().length;
  const totalCount = measures.length * curves.parameters.length;
  const blocks = [...shown].map(
    ([measure, measureLayouts]) => `<h3>${escapeHtml(formatMeasureTitle(measure))}</h3>
${renderParagraphs(describeExclusions(measure))}
<div class="curve-list">
${measureLayouts.map((layout) => renderCurve(curves, measure, layout)).join('\n')}
</div>`,
  );
  const hasExclusions = [...shown.keys()].some((measure) => describeExclusions(measure).length > 0);
  const notes = [
    describeMethod(curves),
    ...explainAllEqual([...shown.keys()]),
    ...(hasExclusions ? ['A hollow marker means that some runs of the point have no usable value.'] : []),
    ...describeOmittedMeasures(curves),
    ...(shownCount < totalCount ? [`Showing ${shownCount} of ${totalCount} curves. The JSON file has the rest.`] : []),
    ...curves.measures
      .filter((measure) => !shown.has(measure))
      .flatMap((measure) => describeFlatMeasure(measure) ?? describeExclusions(measure)),
  ];
  return `<section class="curves" aria-label="Curves">
<h2>Curves</h2>
${renderParagraphs(notes)}
${blocks.join('\n')}
</section>`;
}

/** Selects curves within the limits. Every measure gets its first curve before any measure gets a second one. */
function selectCurves(
  measures: readonly CurveMeasure[],
  layouts: readonly CurveLayout[],
): ReadonlyMap<CurveMeasure, readonly CurveLayout[]> {
  const selected = new Map<CurveMeasure, CurveLayout[]>();
  let [curveCount, pointCount] = [0, 0];
  for (const layout of layouts.toSorted((a, b) => b.values.length - a.values.length)) {
    for (const measure of measures) {
      curveCount += 1;
      pointCount += layout.values.length * layout.series.length;
      if (curveCount > MAX_CURVES || pointCount > MAX_POINTS) return selected;
      selected.set(measure, [...(selected.get(measure) ?? []), layout]);
    }
  }
  return selected;
}

function renderCurve(curves: Curves, measure: CurveMeasure, layout: CurveLayout): string {
  const yTitle = formatMeasureTitle(measure);
  const series = listSeries(layout, measure);
  const columns = series.map((each) => (each.label === '' ? { ...each, label: yTitle } : each));
  const [head = [], ...rows] = buildTableRows(curves, layout, columns).map((row) => row.map(escapeHtml));
  const headCells = head.map((cell, i) => `<th scope="col"${i === 0 ? '' : ' class="num"'}>${cell}</th>`);
  const bodyRows = rows.map(
    ([value = '', ...cells]) =>
      `<tr><th scope="row">${value}</th>${cells.map((cell) => `<td class="num">${cell}</td>`).join('')}</tr>`,
  );
  const name = escapeHtml(`Table of ${measure.name} against ${layout.parameter}`);
  return `<div class="curve">
<div class="curve-panels">${renderCharts({ layout, yTitle, series }).join('\n')}</div>
${renderParagraphs(layout.omissions)}
<details><summary>${name}</summary>
<div class="scroll" tabindex="0" role="region" aria-label="${name}">
<table>
<thead><tr>${headCells.join('')}</tr></thead>
<tbody>
${bodyRows.join('\n')}
</tbody>
</table>
</div>
</details>
</div>`;
}

function renderParagraphs(texts: readonly string[]): string {
  return texts.map((text) => `<p>${escapeHtml(text)}</p>`).join('\n');
}
