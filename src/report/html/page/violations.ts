import { msText } from '../../figures.ts';
import type { ReportCheck, ReportSpan } from '../../report.ts';
import { cursorMs, data, lookAt } from './state.ts';

/** '“two masters stay within budget” was violated for 391 ms' */
export function violationText({ name }: ReportCheck, { fromMs, toMs }: ReportSpan): string {
  const lasted = toMs > fromMs ? ` for ${msText(toMs - fromMs)}` : '';
  return `“${name}” was violated${lasted}`;
}

/** Shows the next violation of any check, or the one before; after the last one it stays there. */
export function showViolation(way: 1 | -1): void {
  const all = data.report.checks
    .flatMap((check) => check.violations.map((violation) => ({ check, violation })))
    .sort((a, b) => a.violation.fromMs - b.violation.fromMs);
  const at = cursorMs.peek() ?? (way === 1 ? -Infinity : Infinity);
  const found =
    way === 1
      ? all.find(({ violation }) => violation.fromMs > at)
      : all.findLast(({ violation }) => violation.fromMs < at);
  if (found !== undefined) lookAt(found.violation, violationText(found.check, found.violation));
}
