import type { BudgetUse, CheckResult } from './result.ts';
import { capitalized, countText, listText, textOfNs } from './words.ts';

/** One limit of a check. Results count time in ns, and reports in ms. */
interface Limit extends Pick<BudgetUse, 'of' | 'observed' | 'allowed'> {
  readonly unit: 'ns' | 'ms' | 'episodes';
}

interface FailedCheck extends Pick<CheckResult, 'name' | 'observed'> {
  readonly budget: readonly Limit[];
}

const SCOPES: Readonly<Record<Limit['of'], string>> = {
  longest: ' per episode',
  total: ' in total',
  episodes: '',
  within: '',
};

/**
 * Describes a failed check, without a final period: `Failed: "ping recovers". Recovered after 14.15 s (limit 10 s)`.
 * A check's name states what should happen, so it reads as a success unless the outcome comes first.
 */
export function failureSentence({ name, observed, budget }: FailedCheck): string {
  const exceeded = budget
    .filter((limit) => limit.allowed > 0 && (limit.observed ?? Infinity) > limit.allowed)
    .map((limit) => `${allowedText(limit)}${SCOPES[limit.of]}`);
  const limits = exceeded.length === 0 ? '' : ` (limit ${listText(exceeded)})`;
  return `Failed: "${name}". ${capitalized(observed)}${limits}`;
}

function allowedText({ unit, allowed }: Limit): string {
  if (unit === 'episodes') return countText(allowed, 'episode');
  return textOfNs(unit === 'ms' ? allowed * 1e6 : allowed);
}
