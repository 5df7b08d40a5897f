import { formatMs } from '../../format-values.ts';
import type { ReportCheck, ReportSpan } from '../../report.ts';
import { cursorMs, data, focusSpan } from './state.ts';

/** Returns, for example, '“two masters stay within budget” was violated for 391 ms'. */
export function describeViolation({ name }: ReportCheck, { fromMs, toMs }: ReportSpan): string {
  const durationText = toMs > fromMs ? ` for ${formatMs(toMs - fromMs)}` : '';
  return `“${name}” was violated${durationText}`;
}

/** Shows the next or previous violation of any check. Does not wrap around. */
export function showViolation(direction: 1 | -1): void {
  const violations = data.report.checks
    .flatMap((check) => check.violations.map((violation) => ({ check, violation })))
    .sort((a, b) => a.violation.fromMs - b.violation.fromMs);
  const cursorTimeMs = cursorMs.peek() ?? (direction === 1 ? -Infinity : Infinity);
  const next =
    direction === 1
      ? violations.find(({ violation }) => violation.fromMs > cursorTimeMs)
      : violations.findLast(({ violation }) => violation.fromMs < cursorTimeMs);
  if (next !== undefined) focusSpan(next.violation, describeViolation(next.check, next.violation));
}
