import { useState } from 'preact/hooks';
import { partitionPoint } from '../../../../../base/collections/partition-point.ts';
import { formatDecimal } from '../../../../../base/text/format.ts';
import { maxOf } from '../../../../../base/collections/lists.ts';
import type { PagePlot, PageSeries } from '../../page-data.ts';
import { MoreRows } from './more-rows.tsx';
import { createTimeScale, type TimeScale } from '../state/scale.ts';
import { visibleSpan, readoutMs } from '../state/state.ts';
import { formatTickLabel, YAxis } from './y-axis.tsx';

const PLOT_HEIGHT_PX = 108;
const SPLIT_PLOT_HEIGHT_PX = 44;
const PLOT_MARGIN_PX = 8;
/** Loss curves jump across the whole axis and hide each other, so each gets a row if there are at least this many. */
const MIN_SPLIT_SERIES = 3;
/** The number of colors in styles/timeline.css. A row never has more lines, so that each color means one signal. */
const COLOR_COUNT = 4;
const MAX_UNCOLLAPSED_SERIES = 2 * COLOR_COUNT;

interface SignalPlotProps {
  readonly plot: PagePlot;
  readonly width: number;
}

/** Plots a quantity over time, with one line per signal. The band shows the minimum and maximum of each second. */
export function SignalPlot({ plot, width }: SignalPlotProps) {
  const { name, series } = plot;
  const [isExpanded, setExpanded] = useState(false);
  const isSplit = name === 'loss' && series.length >= MIN_SPLIT_SERIES;
  const perRow = isSplit ? 1 : COLOR_COUNT;
  const rowCount = Math.ceil(series.length / perRow);
  const hiddenCount = Math.max(0, rowCount - MAX_UNCOLLAPSED_SERIES / perRow);
  // The highest lines must not be the hidden ones.
  const getPeak = (each: PageSeries): number => Math.max(0, maxOf(listValues({ ...plot, series: [each] })));
  const sorted = hiddenCount === 0 ? series : series.toSorted((a, b) => getPeak(b) - getPeak(a));
  const rows = Array.from({ length: isExpanded ? rowCount : rowCount - hiddenCount }, (_, i) =>
    sorted.slice(i * perRow, (i + 1) * perRow),
  );
  const axisTop = computeAxisTop(plot);
  return (
    <>
      {rows.map((shown, i) => (
        <PlotRow key={i} plot={{ ...plot, series: shown }} width={width} isSplit={isSplit} axisTop={axisTop} />
      ))}
      <MoreRows count={hiddenCount} noun={`${name} row`} hasOthers isExpanded={isExpanded} setExpanded={setExpanded} />
    </>
  );
}

interface PlotRowProps extends SignalPlotProps {
  readonly isSplit: boolean;
  readonly axisTop: number;
}

function PlotRow({ plot, width, isSplit, axisTop }: PlotRowProps) {
  const x = createTimeScale(visibleSpan.value, width);
  const height = isSplit ? SPLIT_PLOT_HEIGHT_PX : PLOT_HEIGHT_PX;
  const peak = maxOf(listValues(plot));
  const y = (value: number): number =>
    height - PLOT_MARGIN_PX - (Math.min(value, axisTop) / axisTop) * (height - 2 * PLOT_MARGIN_PX);
  const tickValues = isSplit ? [0, axisTop] : [0, axisTop / 2, axisTop];
  return (
    <div class="tl-row plot" data-row={`plot ${plot.name}`}>
      <div class="tl-label">
        <span class="row-label">
          {plot.label} {plot.unit !== '' && <span class="unit">({plot.unit})</span>}
        </span>
        {plot.series.map((series, i) => (
          <SeriesLegend key={series.name} series={series} index={i} />
        ))}
        {peak > axisTop && (
          <span class="unit">
            peak {formatDecimal(peak, peak < 10 ? 1 : 0)} {plot.unit}, off scale
          </span>
        )}
      </div>
      <YAxis height={height} ticks={tickValues.map((value) => ({ y: y(value), label: formatTickLabel(value) }))} />
      <svg width={width} height={height} role="img" aria-label={`${plot.name}, ${plot.summary}`}>
        <g class="grid">
          {tickValues.map((value) => (
            <line key={value} x1="0" x2={width} y1={y(value)} y2={y(value)} />
          ))}
        </g>
        {plot.series.map((series, i) => (
          <g key={series.name} class={`series series-${i}`}>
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
}

function SeriesLegend({ series, index }: SeriesLegendProps) {
  const ms = readoutMs.value;
  const value = ms === null ? undefined : valueAt(series, ms);
  return (
    <span class={`legend series-${index}`}>
      <svg width="16" height="8" aria-hidden="true">
        <path class="line" d="M0 4H16" />
      </svg>
      {series.name}
      {value !== undefined && <span class="lane-value">{value === null ? 'unknown' : formatDecimal(value, 2)}</span>}
    </span>
  );
}

function valueAt({ fromMs, value, toMs }: PageSeries, ms: number): number | null {
  if (ms > toMs) return null;
  return value[partitionPoint(fromMs, (each) => each > ms) - 1] ?? null;
}

function listValues({ series }: PagePlot): number[] {
  return series.flatMap(({ value, high = [] }) => [...value, ...high].filter((v) => v !== null));
}

/** Computes the upper limit of the y axis. A few outliers would flatten all other values, so they are clipped. */
function computeAxisTop(plot: PagePlot): number {
  const sorted = listValues(plot).sort((a, b) => a - b);
  const highest = sorted.at(-1) ?? 0;
  const percentile99 = sorted[Math.floor(sorted.length * 0.99)] ?? 0;
  const hasOutliers = percentile99 > 0 && highest > percentile99 * 4;
  // If all values are zero, use an axis from 0 to 1.
  const minTop = highest === 0 ? 1 : hasOutliers ? percentile99 * 1.3 : highest;
  const power = 10 ** Math.floor(Math.log10(minTop));
  return ([1, 1.5, 2, 3, 4, 5, 6, 8, 10].find((n) => n * power >= minTop) ?? 10) * power;
}

/** Returns a step line with one value per second. Unknown values leave a gap. */
function buildLinePath(series: PageSeries, x: TimeScale, y: (value: number) => number, width: number): string {
  let path = '';
  let isLineStarted = false;
  for (const { left, right, i } of listVisiblePoints(series, x, width)) {
    const value = series.value[i] ?? null;
    if (value === null) {
      isLineStarted = false;
      continue;
    }
    const yText = y(value).toFixed(1);
    path += isLineStarted ? `V${yText}` : `M${left.toFixed(1)} ${yText}`;
    path += `H${right.toFixed(1)}`;
    isLineStarted = true;
  }
  return path;
}

function buildBandPath(series: PageSeries, x: TimeScale, y: (value: number) => number, width: number): string {
  const { low, high } = series;
  if (low === undefined || high === undefined) return '';
  let path = '';
  for (const { left, right, i } of listVisiblePoints(series, x, width)) {
    const [from, to] = [low[i] ?? null, high[i] ?? null];
    if (from === null || to === null) continue;
    path += `M${left.toFixed(1)} ${y(from).toFixed(1)}H${right.toFixed(1)}V${y(to).toFixed(1)}H${left.toFixed(1)}z`;
  }
  return path;
}

function listVisiblePoints({ fromMs, toMs }: PageSeries, x: TimeScale, width: number) {
  const points = fromMs.map((ms, i) => ({ left: x(ms), right: x(fromMs[i + 1] ?? toMs), i }));
  return points.filter(({ left, right }) => {
    // Include one point beyond each edge, so that lines reach the edges.
    const length = Math.max(1, right - left);
    return right >= -length && left <= width + length;
  });
}
