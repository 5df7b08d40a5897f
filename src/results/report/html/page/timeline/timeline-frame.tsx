import { formatSpanMs } from '../../../format-values.ts';
import type { ReportSpan } from '../../../report.ts';
import type { PageStep } from '../../page-data.ts';
import type { DragSelection } from './use-drag.ts';
import {
  formatAxisTime,
  createTimeScale,
  computeTimeTicks,
  MAX_X_PX,
  MIN_X_PX,
  type TimeScale,
} from '../state/scale.ts';
import { cursorMs, data, visibleSpan, hoverMs, moveCursor } from '../state/state.ts';

interface WidthProps {
  readonly width: number;
}

const STEP_ROW_HEIGHT_PX = 22;

/** Shades the periods with active faults, behind all rows. */
export function FaultShading({ width }: WidthProps) {
  const x = createTimeScale(visibleSpan.value, width);
  const spans = data.steps.flatMap(({ active }) => active);
  const recoveryStartMs = data.recoveryFromMs;
  return (
    <svg class="tl-shades" width={width} viewBox={`0 0 ${width} 100`} preserveAspectRatio="none" aria-hidden="true">
      <path class="shade" d={spansToPath(spans, x, 0, 100)} />
      {recoveryStartMs !== null && (
        <line class="recovery" x1={x(recoveryStartMs)} x2={x(recoveryStartMs)} y1="0" y2="100" />
      )}
    </svg>
  );
}

/** Returns one SVG path for many spans. Each is at least `minWidth` px wide and is clamped to the drawing. */
export function spansToPath(
  spans: readonly ReportSpan[],
  x: TimeScale,
  top: number,
  height: number,
  minWidth = 1,
): string {
  let path = '';
  for (const { fromMs, toMs } of spans) {
    const left = Math.max(MIN_X_PX, x(fromMs));
    const right = Math.min(MAX_X_PX, Math.max(left + minWidth, x(toMs)));
    if (right < 0 || left >= right) continue;
    const barWidth = (right - left).toFixed(2);
    path += `M${left.toFixed(2)} ${top}h${barWidth}v${height}h-${barWidth}z`;
  }
  return path;
}

export function TimeAxis({ width }: WidthProps) {
  const span = visibleSpan.value;
  const x = createTimeScale(span, width);
  const ticks = computeTimeTicks(span, width);
  return (
    <div class="tl-row tl-axis">
      <div class="tl-label">Lab time</div>
      <svg width={width} height="24" aria-hidden="true">
        {ticks.map((ms) => {
          const tickX = x(ms);
          const anchor = tickX < 16 ? 'start' : tickX > width - 24 ? 'end' : 'middle';
          return (
            <g key={ms}>
              <line x1={tickX} x2={tickX} y1="19" y2="24" />
              <text x={tickX} y="14" text-anchor={anchor}>
                {formatAxisTime(ms, span)}
              </text>
            </g>
          );
        })}
      </svg>
    </div>
  );
}

/** Shows the steps, with overlapping steps in separate rows. A bar is dark while its faults are active. */
export function StepRows({ width }: WidthProps) {
  const rows = packIntoRows(data.steps);
  const x = createTimeScale(visibleSpan.value, width);
  const height = Math.max(1, rows.length) * STEP_ROW_HEIGHT_PX + 4;
  const labels = data.steps.map((step) => `${step.id}: ${step.description}, ${formatSpanMs(step.span)}`);
  return (
    <div class="tl-row steps">
      <div class="tl-label">Steps</div>
      <svg width={width} height={height} role="img" aria-label={labels.join('; ') || 'no steps'}>
        {rows.flatMap((row, i) =>
          row.map((step) => <StepBar key={step.id} step={step} x={x} top={i * STEP_ROW_HEIGHT_PX + 2} width={width} />),
        )}
        {rows.length === 0 && (
          <text x="4" y="17">
            none
          </text>
        )}
      </svg>
    </div>
  );
}

interface StepBarProps {
  readonly step: PageStep;
  readonly x: TimeScale;
  readonly top: number;
  readonly width: number;
}

function StepBar({ step, x, top, width }: StepBarProps) {
  const left = Math.max(0, x(step.span.fromMs));
  const right = Math.min(width, Math.max(left + 2, x(step.span.toMs)));
  if (x(step.span.toMs) < 0 || left >= width) return null;
  const availablePx = right - left - 12;
  // The factors are the approximate character widths in px. The id is bold, so it is wider.
  const fitsDescription = `${step.id}  ${step.description}`.length * 5.8 < availablePx;
  const fitsId = step.id.length * 6.6 < availablePx;
  return (
    <g class="step-bar" data-row={`step ${step.id}`}>
      <title>{`${step.id}: ${step.description}, on ${step.target}, ${formatSpanMs(step.span)}`}</title>
      <rect class="step-window" x={left} y={top} width={right - left} height={STEP_ROW_HEIGHT_PX - 4} rx="3" />
      <path class="step-active" d={spansToPath(step.active, x, top, STEP_ROW_HEIGHT_PX - 4)} />
      {(fitsDescription || fitsId) && (
        <text x={left + 6} y={top + 13}>
          <tspan class="step-id">{step.id}</tspan>
          {fitsDescription && <tspan dx="7">{step.description}</tspan>}
        </text>
      )}
    </g>
  );
}

function packIntoRows(steps: readonly PageStep[]): readonly (readonly PageStep[])[] {
  const rows: PageStep[][] = [];
  for (const step of steps) {
    const freeRow = rows.find((row) => (row.at(-1)?.span.toMs ?? 0) <= step.span.fromMs);
    if (freeRow === undefined) rows.push([step]);
    else freeRow.push(step);
  }
  return rows;
}

/** Shows the cursor as a line through all rows, with a slider for touch and keyboard input. */
export function TimelineCursor({ width, selection }: WidthProps & { readonly selection: DragSelection | null }) {
  const span = visibleSpan.value;
  const cursor = cursorMs.value;
  const x = createTimeScale(span, width);
  const isVisible = (ms: number | null): ms is number => ms !== null && ms >= span.fromMs && ms <= span.toMs;
  const hover = hoverMs.value;
  return (
    <>
      <div class="tl-over" aria-hidden="true">
        {isVisible(hover) && <div class="tl-hover" style={{ left: `${x(hover)}px` }} />}
        {isVisible(cursor) && <div class="tl-cursor" style={{ left: `${x(cursor)}px` }} />}
        {selection !== null && (
          <div
            class="tl-selection"
            style={{ left: `${selection.from}px`, width: `${selection.to - selection.from}px` }}
          />
        )}
      </div>
      <input
        class="tl-slider"
        type="range"
        aria-label="Cursor time"
        aria-valuetext={cursor === null ? 'none' : formatAxisTime(cursor, span)}
        min={span.fromMs}
        max={span.toMs}
        step={(span.toMs - span.fromMs) / 1000}
        value={cursor ?? span.fromMs}
        onInput={(event) => moveCursor(Number(event.currentTarget.value))}
      />
    </>
  );
}
