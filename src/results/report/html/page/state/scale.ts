import type { ReportSpan } from '../../../report.ts';
import { formatDecimal } from '../../../../../base/text/format.ts';

/** Maps lab time to an x coordinate in px. */
export type TimeScale = (ms: number) => number;

/** Shapes are cut off at these x coordinates, because at a high zoom level they reach far outside the drawing. */
export const MIN_X_PX = -4;
export const MAX_X_PX = 1e5;

export function clamp(value: number, min: number, max: number): number {
  return Math.max(min, Math.min(value, max));
}

export function createTimeScale({ fromMs, toMs }: ReportSpan, width: number): TimeScale {
  const factor = width / Math.max(1e-6, toMs - fromMs);
  return (ms) => (ms - fromMs) * factor;
}

/** Returns the times in ms for the ticks of the time axis. They are round numbers and at least 90 px apart. */
export function computeTimeTicks({ fromMs, toMs }: ReportSpan, width: number): readonly number[] {
  const targetStep = ((toMs - fromMs) / Math.max(1, width)) * 90;
  const power = 10 ** Math.floor(Math.log10(targetStep));
  const roundSteps = [1, 2, 5, 10].map((n) => n * power);
  // Also consider round numbers of seconds and minutes.
  const step =
    [...roundSteps, 15e3, 30e3, 60e3, 120e3, 300e3, 600e3, 1800e3, 3600e3]
      .filter((candidate) => candidate >= targetStep && (candidate < 1e4 || candidate % 5e3 === 0))
      .sort((a, b) => a - b)[0] ?? power * 10;
  const ticks: number[] = [];
  for (let ms = Math.ceil(fromMs / step) * step; ms <= toMs; ms += step) ticks.push(ms);
  return ticks;
}

/** Formats a time with a precision that suits the span: '120 s', '31.94 s', '31.9402 s'. */
export function formatAxisTime(ms: number, span: ReportSpan): string {
  const width = span.toMs - span.fromMs;
  const decimals = width > 100_000 ? 1 : width > 10_000 ? 2 : width > 500 ? 3 : 4;
  return `${formatDecimal(ms / 1e3, decimals)} s`;
}
