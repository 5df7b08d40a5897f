import { formatRange } from '../../../bounded-value.ts';
import { formatMs, getBudgetRange } from '../../../format-values.ts';
import type { ReportCheck } from '../../../report.ts';

/** One limit of a check, with the observed value. */
type BudgetUse = ReportCheck['budget'][number];

const LIMIT_LABELS: Readonly<Record<BudgetUse['of'], string>> = {
  longest: 'longest',
  total: 'total',
  episodes: 'episodes',
  within: 'took',
};

interface BudgetMeterProps {
  readonly use: BudgetUse;
  readonly outcome: ReportCheck['outcome'] | 'pending';
}

/** Compares a value with its limit, as text and as a bar. An inconclusive check gets the range of its possible values. */
export function BudgetMeter({ use, outcome }: BudgetMeterProps) {
  const { allowed } = use;
  const isUndecided = outcome === 'inconclusive' || outcome === 'pending';
  const bounds = outcome === 'inconclusive' ? use.bounds : undefined;
  const range = bounds === undefined ? getBudgetRange(use) : undefined;
  const low = bounds?.[0] ?? 0;
  const high = (bounds === undefined ? use.observed : bounds[1]) ?? Infinity;
  // The bar extends beyond the values, so that only a value without an upper bound reaches its end.
  const scaleMax = Math.max(allowed, low, Number.isFinite(high) ? high : 0) * 1.2 || 1;
  const toPercent = (value: number): number => Math.min(1, value / scaleMax) * 100;
  const hasBar = !isUndecided || bounds !== undefined || use.observed !== null;
  const tone = isUndecided ? 'undecided' : high > allowed ? 'over-limit' : 'within-limit';
  const format = (value: number): string => (use.unit === 'episodes' ? String(value) : formatMs(value));
  return (
    <span class={`meter ${tone}`}>
      <span class="meter-bar" aria-hidden="true">
        {hasBar && (
          <span
            class={bounds === undefined ? 'meter-fill' : 'meter-range'}
            style={{ left: `${toPercent(low)}%`, width: `${toPercent(high) - toPercent(low)}%` }}
          />
        )}
        <span class="meter-limit" style={{ left: `${toPercent(allowed)}%` }} />
      </span>
      <span class="meter-text">
        {use.observed === null && bounds === undefined ? (
          <b>{outcome === 'pending' ? 'pending' : 'not reached'}</b>
        ) : (
          <>
            {use.of === 'total' && allowed === 0 ? 'violated for' : LIMIT_LABELS[use.of]}{' '}
            <b>{bounds === undefined ? format(high) : formatBounds(low, high, format)}</b>
          </>
        )}
        {formatRange({ value: high, range }, format, `limit ${format(allowed)}`)}
      </span>
    </span>
  );
}

function formatBounds(low: number, high: number, format: (value: number) => string): string {
  if (high === Infinity) return `at least ${format(low)}`;
  return format(low) === format(high) ? format(low) : `${format(low)} to ${format(high)}`;
}
