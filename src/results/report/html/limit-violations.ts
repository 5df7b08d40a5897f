import type { ReportCheck, ReportSpan } from '../report.ts';
import type { OmittedViolations } from './page-data.ts';

/** The number of violations that a reader can step through individually. */
const MAX_VIOLATIONS = 500;
/** The assumed width of a wide screen. Omitted violations that are less than one column apart are drawn as one span. */
const PIXEL_COLUMNS = 3000;

/** Limits the violations of a check for the HTML report. The omitted violations are merged into spans for drawing. */
export function limitViolations(
  check: ReportCheck,
  runSpan: ReportSpan,
): { readonly check: ReportCheck; readonly omitted: OmittedViolations } {
  const violations = check.violations.slice(0, MAX_VIOLATIONS);
  const omittedViolations = check.violations.slice(MAX_VIOLATIONS);
  const columnMs = (runSpan.toMs - runSpan.fromMs) / PIXEL_COLUMNS;
  const spans: ReportSpan[] = [];
  for (const { fromMs, toMs } of omittedViolations) {
    const last = spans.at(-1);
    if (last !== undefined && fromMs - last.toMs < columnMs) last.toMs = toMs;
    else spans.push({ fromMs, toMs });
  }
  return { check: { ...check, violations }, omitted: { count: omittedViolations.length, spans } };
}
