import { chunk } from 'simple-statistics';
import { maxOf } from '../../../base/collections/lists.ts';
import type { BoundSide } from '../bounded-value.ts';
import { escapeMarkupAndQuotes as escape } from '../escape-text.ts';
import { chooseXScale, chooseYScale, findSmallestGap, type XScale, type YScale } from './chart-scales.ts';
import { MARKER_PATHS } from './chart-style.ts';
import type { CurveLayout, CurveSeries } from './curve-layout.ts';
import { countExcluded } from './estimate.ts';
import { formatEstimate } from './format-estimates.ts';

export interface CurveChart {
  readonly layout: Pick<CurveLayout, 'parameter' | 'values' | 'numbers'>;
  /** The name and unit of the measure. */
  readonly yTitle: string;
  readonly series: readonly CurveSeries[];
}

const WIDTH = 460;
const PLOT = { left: 62, right: 448, top: 36, bottom: 256 };
/** The space between the sides of the plot and the outermost values. */
const INSET = 22;
/** A generous estimate, because the font is not known. */
const CHARACTER_WIDTH = 8;
const LINE_HEIGHT = 19;
const MAX_LINE_CHARACTERS = 52;
const MAX_TICK_CHARACTERS = 18;
const MAX_LEGEND_LINES = 4;

interface Frame {
  readonly xScale: XScale;
  readonly yScale: YScale;
  /** The x coordinate of each parameter value. */
  readonly xs: readonly number[];
  readonly toY: (value: number) => number;
}

/** A part of the chart below the plot, and the y coordinate at which it ends. */
interface ChartPart {
  readonly svg: string;
  readonly bottom: number;
}

/** Draws means with error bars. If there are more series than markers, it draws several charts with the same axes. */
export function renderCharts(chart: CurveChart): readonly string[] {
  const { layout, series } = chart;
  const plotted = series.flatMap(({ estimates }) => estimates.flatMap((each) => [each?.mean, each?.low, each?.high]));
  const xScale = chooseXScale(layout.numbers, layout.values.length);
  const yScale = chooseYScale(plotted.filter((value) => typeof value === 'number'));
  const frame: Frame = {
    xScale,
    yScale,
    xs: xScale.positions.map((position) => PLOT.left + INSET + position * (PLOT.right - PLOT.left - 2 * INSET)),
    toY: (value) => PLOT.bottom - yScale.locate(value) * (PLOT.bottom - PLOT.top),
  };
  const chartCount = Math.ceil(series.length / MARKER_PATHS.length);
  return chunk([...series], Math.ceil(series.length / chartCount)).map((part) =>
    renderChart({ ...chart, series: part }, frame),
  );
}

function renderChart(chart: CurveChart, frame: Frame): string {
  const { layout, yTitle, series } = chart;
  const xAxis = renderXAxis(layout, frame);
  const legend = renderLegend(chart, xAxis.bottom + LINE_HEIGHT + 4);
  const height = Math.ceil(legend.bottom + 12);
  const labels = series.map(({ label }) => label).filter((label) => label !== '');
  const description = `${yTitle} against ${layout.parameter}${labels.length === 0 ? '' : `, for ${labels.join('; ')}`}`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" class="curve-chart" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}" role="img" aria-label="${escape(description)}">`,
    `<rect class="paper" width="${WIDTH}" height="${height}"/>`,
    renderYAxis(yTitle, frame),
    xAxis.svg,
    ...series.map((_, i) => renderSeries(chart, i, frame)),
    legend.svg,
    '</svg>',
  ].join('\n');
}

function renderYAxis(title: string, { yScale, toY }: Frame): string {
  const ticks = yScale.ticks.map((tick) => {
    const y = toY(tick);
    const line = `<path class="grid-line" d="M${PLOT.left} ${round(y)}H${PLOT.right}"/>`;
    return line + renderText(formatTick(tick), PLOT.left - 6, y + 4, 'end');
  });
  return renderText(formatAxisTitle(title, yScale.type), 12, 20) + ticks.join('');
}

function formatTick(tick: number): string {
  const value = Number(tick.toPrecision(6));
  return String(value).length > 6 ? value.toExponential() : String(value);
}

function formatAxisTitle(title: string, type: XScale['type']): string {
  const suffix = type === 'log' ? ', log scale' : '';
  return shorten(title, MAX_LINE_CHARACTERS - suffix.length) + suffix;
}

/** Labels the swept values. Numbers that would overlap are skipped, and categories that would overlap are rotated. */
function renderXAxis({ parameter, values }: CurveChart['layout'], { xScale, xs }: Frame): ChartPart {
  const labels = values.map((value) => shorten(value, MAX_TICK_CHARACTERS));
  const longest = maxOf(labels.map(measureText));
  const isRotated = xScale.type === 'categories' && longest + 4 > findSmallestGap(xs);
  let freeFromX = 0;
  const ticks = labels.map((label, i) => {
    const x = xs[i] ?? NaN;
    const line = `<path class="grid-line" d="M${round(x)} ${PLOT.top}V${PLOT.bottom + 4}"/>`;
    if (isRotated) {
      const transform = `translate(${round(x + 4)} ${PLOT.bottom + 10}) rotate(-60)`;
      return `${line}<g transform="${transform}">${renderText(label, 0, 0, 'end')}</g>`;
    }
    const halfWidth = measureText(label) / 2;
    const center = Math.min(x, WIDTH - halfWidth);
    if (xScale.type !== 'categories' && center - halfWidth < freeFromX) return '';
    freeFromX = center + halfWidth + 6;
    return line + renderText(label, center, PLOT.bottom + LINE_HEIGHT, 'middle');
  });
  const bottom = PLOT.bottom + LINE_HEIGHT + (isRotated ? 10 + 0.87 * longest : LINE_HEIGHT);
  const title = renderText(formatAxisTitle(parameter, xScale.type), (PLOT.left + PLOT.right) / 2, bottom, 'middle');
  return { svg: ticks.join('') + title, bottom };
}

function renderSeries({ layout, series }: CurveChart, index: number, frame: Frame): string {
  const { label = '', estimates = [] } = series[index] ?? {};
  const isNumeric = frame.xScale.type !== 'categories';
  // Shift the series sideways, so that their error bars do not hide each other.
  const spacing = Math.min(isNumeric ? 4 : 12, (0.6 * findSmallestGap(frame.xs)) / series.length);
  const xs = frame.xs.map((x) => x + (index - (series.length - 1) / 2) * spacing);
  const points = estimates.map((estimate, i) => {
    if (estimate === undefined || estimate.mean === null) return '';
    const { mean, low, high, bound } = estimate;
    const x = xs[i] ?? NaN;
    const name = [`${layout.parameter}=${layout.values[i] ?? ''}`, label].filter((text) => text !== '').join(', ');
    const tooltip = `<title>${escape(`${shorten(name, 2 * MAX_LINE_CHARACTERS)}: ${formatEstimate(estimate)}`)}</title>`;
    const bar = low === null || high === null ? '' : renderErrorBar(x, frame.toY(low), frame.toY(high));
    const arrow = bound === undefined ? '' : renderArrow(x, frame.toY(mean), bound.side);
    return `<g>${tooltip}${bar}${arrow}${renderMarker(index, x, frame.toY(mean), countExcluded(estimate) > 0)}</g>`;
  });
  const means = estimates.map((estimate) => estimate?.mean ?? null);
  const line = isNumeric ? `<path class="mean-line" d="${buildLinePath(means, xs, frame)}"/>` : '';
  return `<g class="series-${index}">${line}${points.join('')}</g>`;
}

/** Connects the values, and leaves a gap where one is missing. */
function buildLinePath(values: readonly (number | null)[], xs: readonly number[], { toY }: Frame): string {
  const commands = values.map((value, i) => {
    if (value === null) return '';
    return `${typeof values[i - 1] === 'number' ? 'L' : 'M'}${round(xs[i] ?? NaN)} ${round(toY(value))}`;
  });
  return commands.join('');
}

function renderErrorBar(x: number, lowY: number, highY: number): string {
  return `<path class="error-bar" d="M${round(x - 3)} ${round(lowY)}h6h-3V${round(highY)}h-3h6"/>`;
}

function renderArrow(x: number, y: number, side: BoundSide): string {
  const transform = `translate(${round(x)} ${round(y)})${side === 'upper' ? ' rotate(180)' : ''}`;
  return `<path class="error-bar bound" transform="${transform}" d="M0 0V-14m-4 5l4-5l4 5"/>`;
}

function renderMarker(index: number, x: number, y: number, isIncomplete = false): string {
  const transform = `translate(${round(x)} ${round(y)})`;
  return `<path class="mean-marker${isIncomplete ? ' incomplete' : ''}" transform="${transform}" d="${MARKER_PATHS[index] ?? ''}"/>`;
}

function renderLegend({ series }: CurveChart, top: number): ChartPart {
  const entries = series
    .map(({ label }, i) => ({ label, className: `series-${i}`, symbol: renderMarker(i, 9, -4) }))
    .filter(({ label }) => label !== '');
  let [x, y, bottom] = [12, top, top - LINE_HEIGHT];
  const items = entries.map(({ label, className, symbol }) => {
    const characters = Array.from(shorten(label, MAX_LEGEND_LINES * MAX_LINE_CHARACTERS));
    const lines = chunk(characters, MAX_LINE_CHARACTERS).map((line) => line.join(''));
    const width = 20 + maxOf(lines.map(measureText));
    if (x > 12 && x + width > PLOT.right) [x, y] = [12, bottom + LINE_HEIGHT];
    const text = lines.map((line, i) => renderText(line, 20, i * LINE_HEIGHT)).join('');
    const item = `<g class="${className}" transform="translate(${round(x)} ${round(y)})">${symbol}${text}</g>`;
    [x, bottom] = [x + width + 12, Math.max(bottom, y + (lines.length - 1) * LINE_HEIGHT)];
    return item;
  });
  return { svg: items.join(''), bottom };
}

function renderText(text: string, x: number, y: number, anchor: 'start' | 'middle' | 'end' = 'start'): string {
  return `<text x="${round(x)}" y="${round(y)}" text-anchor="${anchor}">${escape(text)}</text>`;
}

function measureText(text: string): number {
  return text.length * CHARACTER_WIDTH;
}

/** Removes the middle of a long text, because similar values often differ only at the end. */
function shorten(text: string, maxLength: number): string {
  const characters = Array.from(text);
  if (characters.length <= maxLength) return text;
  const half = Math.floor((maxLength - 1) / 2);
  return `${characters.slice(0, half).join('')}…${characters.slice(-half).join('')}`;
}

function round(coordinate: number): number {
  return Math.round(coordinate * 10) / 10;
}
