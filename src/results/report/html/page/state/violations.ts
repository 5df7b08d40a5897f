import { formatMs } from '../../../format-values.ts';
import type { ReportCheck, ReportSpan } from '../../../report.ts';
import type { OmittedViolations } from '../../page-data.ts';
import { findRow } from './find-row.ts';
import { cursorMs, data, focusSpan } from './state.ts';

/** Returns the violations of a check that the report does not list individually. */
export function getOmittedViolations(check: ReportCheck): OmittedViolations {
  return data.omittedViolations[data.report.checks.indexOf(check)] ?? { count: 0, spans: [] };
}

/** Returns the checks whose violations were caused by a signal. Failed checks come first. */
export function getChecksBlaming(signalName: string): readonly ReportCheck[] {
  return data.report.checks
    .filter((_, i) => data.violatingSignals[i]?.includes(signalName))
    .sort((a, b) => Number(b.outcome === 'fail') - Number(a.outcome === 'fail'));
}

/** Selects a violation in the timeline, together with the row of a signal that caused it. */
export function focusViolation(check: ReportCheck, violation: ReportSpan): void {
  const { fromMs, toMs } = violation;
  const durationText = toMs > fromMs ? ` for ${formatMs(toMs - fromMs)}` : '';
  const rowKeys = data.violatingSignals[data.report.checks.indexOf(check)]?.map((name) => `lane ${name}`) ?? [];
  focusSpan(violation, `“${check.name}” was violated${durationText}`, findRow(rowKeys));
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
  if (next !== undefined) focusViolation(next.check, next.violation);
}
