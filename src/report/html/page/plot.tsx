import { formatDecimal } from '../../../check/format.ts';
import type { PagePlot, PageSeries } from '../page-data.ts';
import { createTimeScale, type TimeScale } from './scale.ts';
import { visibleSpan, readoutMs } from './state.ts';
import { formatTickLabel, YAxis } from './y-axis.tsx';

const PLOT_HEIGHT_PX = 108;
const PLOT_TOP_PX = 8;
const PLOT_BOTTOM_PX = PLOT_HEIGHT_PX - 8;

interface SignalPlotProps {
  readonly plot: PagePlot;
  readonly width: number;
}

/** Plots a quantity over time, with one line per signal. The band shows the minimum and maximum of each second. */
export function SignalPlot({ plot, width }: SignalPlotProps) {
  const span = visibleSpan.value;
  const x = createTimeScale(span, width);
  const { axisTop, clippedPeak } = computeAxisTop(plot);
  const y = (value: number): number =>
    PLOT_BOTTOM_PX - (Math.min(value, axisTop) / axisTop) * (PLOT_BOTTOM_PX - PLOT_TOP_PX);
  const tickValues = [0, axisTop / 2, axisTop];
  return (
    <div class="tl-row plot" data-row={`plot ${plot.name}`}>
      <div class="tl-label">
        <span class="lane-name">
          {plot.name} {plot.unit !== '' && <span class="unit">({plot.unit})</span>}
        </span>
        {plot.series.map((series, i) => (
          <SeriesLegend key={series.name} series={series} index={i} showName={series.name !== plot.name} />
        ))}
        {clippedPeak !== null && (
          <span class="unit">
            peak {formatDecimal(clippedPeak, clippedPeak < 10 ? 1 : 0)} {plot.unit}, off scale
          </span>
        )}
      </div>
      <YAxis
        height={PLOT_HEIGHT_PX}
        ticks={tickValues.map((value) => ({ y: y(value), label: formatTickLabel(value) }))}
      />
      <svg width={width} height={PLOT_HEIGHT_PX} role="img" aria-label={`${plot.name}, ${plot.summary}`}>
        <g class="grid">
          {tickValues.map((value) => (
            <line key={value} x1="0" x2={width} y1={y(value)} y2={y(value)} />
          ))}
        </g>
        {plot.series.map((series, i) => (
          <g key={series.name} class={`series series-${i % 4}`}>
            <path class="band" d={buildBandPath(series, x, y, width)} />
            <path class="line" d={buildLinePath(series, x, y, width)} />
          </g>
        ))}
      </svg>
    </div>
  );
}

interface SeriesLegendProps {
  readonly series: PageSeries;
  readonly index: number;
  /** False if the plot has the same name as its only signal. */
  readonly showName: boolean;
}

function SeriesLegend({ series, index, showName }: SeriesLegendProps) {
  const ms = readoutMs.value;
  const value = ms === null ? undefined : valueAt(series, ms);
  return (
    <span class={`legend series-${index % 4}`}>
      <svg width="16" height="8" aria-hidden="true">
        <path class="line" d="M0 4H16" />
      </svg>
      {showName && series.name}
      {value !== undefined && <span class="lane-value">{value === null ? 'unknown' : formatDecimal(value, 2)}</span>}
    </span>
  );
}

function valueAt({ fromMs, value, toMs }: PageSeries, ms: number): number | null {
  if (ms > toMs) return null;
  let found: number | null = null;
  for (let i = 0; i < fromMs.length && (fromMs[i] ?? Infinity) <= ms; i += 1) found = value[i] ?? null;
  return found;
}

/**
 * Computes the upper limit of the y axis. A few outliers would flatten all other values, so they are clipped. In that
 * case the result also has the peak value, which is shown next to the plot.
 */
function computeAxisTop(plot: PagePlot): { readonly axisTop: number; readonly clippedPeak: number | null } {
  const lineValues = plot.series.flatMap(({ value }) => value.filter((v) => v !== null));
  const maxValues = plot.series.flatMap(({ high = [] }) => high.filter((v) => v !== null));
  const sorted = [...lineValues, ...maxValues].sort((a, b) => a - b);
  const highest = sorted.at(-1) ?? 0;
  const percentile99 = sorted[Math.floor(sorted.length * 0.99)] ?? 0;
  const hasOutliers = percentile99 > 0 && highest > percentile99 * 4;
  // If all values are zero, use an axis from 0 to 1.
  const minTop = highest === 0 ? 1 : hasOutliers ? percentile99 * 1.3 : highest;
  const power = 10 ** Math.floor(Math.log10(minTop));
  const axisTop = ([1, 1.5, 2, 3, 4, 5, 6, 8, 10].find((n) => n * power >= minTop) ?? 10) * power;
  return { axisTop, clippedPeak: hasOutliers ? highest : null };
}

/** Returns a step line with one value per second. Unknown values leave a gap. */
function buildLinePath(series: PageSeries, x: TimeScale, y: (value: number) => number, width: number): string {
  let path = '';
  let isLineStarted = false;
  forEachVisiblePoint(series, x, width, (left, right, i) => {
    const value = series.value[i] ?? null;
    if (value === null) {
      isLineStarted = false;
      return;
    }
    const yText = y(value).toFixed(1);
    path += isLineStarted ? `V${yText}` : `M${left.toFixed(1)} ${yText}`;
    path += `H${right.toFixed(1)}`;
    isLineStarted = true;
  });
  return path;
}

function buildBandPath(series: PageSeries, x: TimeScale, y: (value: number) => number, width: number): string {
  const { low, high } = series;
  if (low === undefined || high === undefined) return '';
  let path = '';
  forEachVisiblePoint(series, x, width, (left, right, i) => {
    const [from, to] = [low[i] ?? null, high[i] ?? null];
    if (from === null || to === null) return;
    path += `M${left.toFixed(1)} ${y(from).toFixed(1)}H${right.toFixed(1)}V${y(to).toFixed(1)}H${left.toFixed(1)}z`;
  });
  return path;
}

function forEachVisiblePoint(
  { fromMs, toMs }: PageSeries,
  x: TimeScale,
  width: number,
  visit: (left: number, right: number, index: number) => void,
): void {
  fromMs.forEach((ms, i) => {
    const [left, right] = [x(ms), x(fromMs[i + 1] ?? toMs)];
    // Include one point beyond each edge, so that lines reach the edges.
    const length = Math.max(1, right - left);
    if (right < -length || left > width + length) return;
    visit(left, right, i);
  });
}
