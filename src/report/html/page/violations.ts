import { formatMs } from '../../format-values.ts';
import type { ReportCheck, ReportSpan } from '../../report.ts';
import { cursorMs, data, focusSpan } from './state.ts';

/** Returns, for example, '“two masters stay within budget” was violated for 391 ms'. */
export function describeViolation({ name }: ReportCheck, { fromMs, toMs }: ReportSpan): string {
  const lasted = toMs > fromMs ? ` for ${formatMs(toMs - fromMs)}` : '';
  return `“${name}” was violated${lasted}`;
}

/** Shows the next or previous violation of any check. Does not wrap around. */
export function showViolation(direction: 1 | -1): void {
  const all = data.report.checks
    .flatMap((check) => check.violations.map((violation) => ({ check, violation })))
    .sort((a, b) => a.violation.fromMs - b.violation.fromMs);
  const at = cursorMs.peek() ?? (direction === 1 ? -Infinity : Infinity);
  const found =
    direction === 1
      ? all.find(({ violation }) => violation.fromMs > at)
      : all.findLast(({ violation }) => violation.fromMs < at);
  if (found !== undefined)
    focusSpan(found.violation, describeViolation(found.check, found.violation));
}
