import { formatCount } from '../../../../../base/text/format.ts';
import { formatBudget, formatSpanMs } from '../../../format-values.ts';
import type { ReportCheck } from '../../../report.ts';
import { data } from '../state/state.ts';
import { focusViolation, getOmittedViolations } from '../state/violations.ts';

/** Only the first violations get a button. The others appear only in `WindowStrip`. */
const MAX_VIOLATION_BUTTONS = 5;

/** Shows the whole run as a strip, with the check's window and its violations. */
export function WindowStrip({ check }: { readonly check: ReportCheck }) {
  const { window, periods } = check;
  const violations = [...check.violations, ...getOmittedViolations(check).spans];
  const runSpan = data.span;
  if (window === null) return null;
  const width = runSpan.toMs - runSpan.fromMs;
  const x = (ms: number): number => ((ms - runSpan.fromMs) / width) * 400;
  const path = violations
    .map(({ fromMs, toMs }) => {
      const barWidth = Math.max(1.5, x(toMs) - x(fromMs)).toFixed(1);
      return `M${x(fromMs).toFixed(1)} 1h${barWidth}v10h-${barWidth}z`;
    })
    .join('');
  const isInstant = window.fromMs === window.toMs;
  const when = periods === undefined ? formatSpanMs(window) : `${formatCount(periods.length, 'period')} without faults`;
  const label = `Evaluated ${isInstant ? 'at' : 'during'} ${when}: ${formatBudget(check.budget) || check.observed}`;
  return (
    <div class="window">
      <span>{isInstant ? 'At' : 'Window'}</span>
      <svg class="strip" viewBox="0 0 400 12" preserveAspectRatio="none" role="img" aria-label={label}>
        <rect class="strip-run" x="0" y="5" width="400" height="2" />
        {(periods ?? [window]).map(({ fromMs, toMs }) => (
          <rect
            key={fromMs}
            class="strip-window"
            x={x(fromMs).toFixed(1)}
            y="3"
            width={Math.max(2, x(toMs) - x(fromMs)).toFixed(1)}
            height="6"
          />
        ))}
        {path !== '' && <path class="strip-bad" d={path} />}
      </svg>
      <span>{when}</span>
    </div>
  );
}

export function ViolationButtons({ check }: { readonly check: ReportCheck }) {
  const { violations } = check;
  if (violations.length === 0) return null;
  const omittedCount = violations.length + getOmittedViolations(check).count - MAX_VIOLATION_BUTTONS;
  return (
    <p class="when">
      <span>{`${violations.length === 1 ? 'Violation' : 'Violations'}${check.outcome === 'pass' ? ' within the limits,' : ''} at`}</span>
      {violations.slice(0, MAX_VIOLATION_BUTTONS).map((violation) => (
        <button
          type="button"
          key={violation.fromMs}
          aria-label={`Show the violation at ${formatSpanMs(violation)} in the timeline`}
          onClick={() => focusViolation(check, violation)}
        >
          {formatSpanMs({ fromMs: violation.fromMs, toMs: violation.fromMs })}
        </button>
      ))}
      {omittedCount > 0 && <span>and {omittedCount} more</span>}
    </p>
  );
}
