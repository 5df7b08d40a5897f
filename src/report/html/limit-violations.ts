import type { ReportCheck, ReportSpan } from '../report.ts';
import type { OmittedViolations } from './page-data.ts';

/** People go through so many, one by one. */
const MAX_VIOLATIONS = 500;
/** parts of the run that a wide screen shows apart */
const COLUMNS = 3000;

/** The check as the page has it, and what it leaves out, as spans to be drawn. */
export function limitViolations(
  check: ReportCheck,
  run: ReportSpan,
): { readonly check: ReportCheck; readonly further: OmittedViolations } {
  const violations = check.violations.slice(0, MAX_VIOLATIONS);
  const others = check.violations.slice(MAX_VIOLATIONS);
  const columnMs = (run.toMs - run.fromMs) / COLUMNS;
  const spans: ReportSpan[] = [];
  for (const { fromMs, toMs } of others) {
    const last = spans.at(-1);
    if (last !== undefined && fromMs - last.toMs < columnMs) last.toMs = toMs;
    else spans.push({ fromMs, toMs });
  }
  return { check: { ...check, violations }, further: { count: others.length, spans } };
}
