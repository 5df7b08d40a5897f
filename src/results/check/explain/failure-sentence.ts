import type { BudgetUsage, CheckResult } from '../result.ts';
import { capitalizeMessage, formatCount, formatList, formatNs } from '../../../base/text/format.ts';

/** One limit of a check. Times are in ns if the limit comes from a run result, and in ms if it comes from a report. */
interface CheckLimit extends Pick<BudgetUsage, 'of' | 'observed' | 'allowed'> {
  readonly unit: 'ns' | 'ms' | 'episodes';
}

interface FailedCheck extends Pick<CheckResult, 'name' | 'observed'> {
  readonly budget: readonly CheckLimit[];
}

const LIMIT_SUFFIXES: Readonly<Record<CheckLimit['of'], string>> = {
  longest: ' per episode',
  total: ' in total',
  episodes: '',
  within: '',
};

/**
 * Describes a failed check, without a final period: `Failed: "ping recovers". Recovered after 14.15 s (limit 10 s)`. A
 * check's name states the expected behavior, so it reads as a success unless the outcome comes first.
 */
export function formatFailureSentence({ name, observed, budget }: FailedCheck): string {
  const exceeded = budget
    .filter((limit) => limit.allowed > 0 && (limit.observed ?? Infinity) > limit.allowed)
    .map((limit) => `${formatLimit(limit)}${LIMIT_SUFFIXES[limit.of]}`);
  const limits = exceeded.length === 0 ? '' : ` (limit ${formatList(exceeded)})`;
  return `Failed: "${name}". ${capitalizeMessage(observed)}${limits}`;
}

function formatLimit({ unit, allowed }: CheckLimit): string {
  if (unit === 'episodes') return formatCount(allowed, 'episode');
  return formatNs(unit === 'ms' ? allowed * 1e6 : allowed);
}
