/** The first four colors are the series colors of report.html. */
const LIGHT_COLORS = ['#35618e', '#a8560f', '#1f7a6d', '#7b4a9e', '#b3316f', '#6b7000', '#0b86c4', '#454c53'];
const DARK_COLORS = ['#8db8e0', '#eaa05c', '#66c7b6', '#c39be3', '#f58fbc', '#c5cc5a', '#4fd6ff', '#d5d9dd'];

/** The marker of each series, centered on the origin. Shapes tell the series apart without color. */
export const MARKER_PATHS: readonly string[] = [
  'M-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0',
  'M-3-3h6v6h-6z',
  'M0-4l4 7h-8z',
  'M0-4.5L4.5 0 0 4.5-4.5 0z',
  'M0 4l4-7h-8z',
  'M4 0l-7 4v-8z',
  'M-4 0l7 4v-8z',
  'M-3.5-4h7l-7 8h7z',
];

function renderColorRules(colors: readonly string[]): string {
  return colors.map((color, i) => `.curve-chart .series-${i}{color:${color}}`).join('\n');
}

/** The style of the charts. It needs no other style sheet, so that a chart also works as a file of its own. */
export const CHART_STYLE: string = `
.curve-chart{--chart-paper:#fff;--chart-ink:#1d2329;--chart-grid:#e3e0da;font:13px ui-sans-serif,system-ui,sans-serif}
.curve-chart .paper{fill:var(--chart-paper)}
.curve-chart text{fill:var(--chart-ink)}
.curve-chart .grid-line{stroke:var(--chart-grid)}
.curve-chart .mean-line,.curve-chart .error-bar{fill:none;stroke:currentColor;stroke-width:1.5}
.curve-chart .mean-marker{fill:currentColor;stroke:currentColor;stroke-width:1.2}
.curve-chart .mean-marker.incomplete{fill:var(--chart-paper)}
${renderColorRules(LIGHT_COLORS)}
@media (prefers-color-scheme:dark){
.curve-chart{--chart-paper:#1b2024;--chart-ink:#e6e4df;--chart-grid:#30373d}
${renderColorRules(DARK_COLORS)}
}
`;
