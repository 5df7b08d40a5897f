import { formatCount, formatList, formatNs } from '../../../base/text/format.ts';
import { formatWindowBoundary } from '../../../experiment/plan/describe/format-window-boundary.ts';
import type { PlannedBudget, PlannedCheck, PlannedMeasure } from '../../../experiment/plan/plan.ts';
import { findEarlierValues } from '../../../input/scenario/expression/operands.ts';
import { printExpression } from '../../../input/scenario/expression/print.ts';
import { toConditionSubject } from './condition-subject.ts';

/** Formats the expectation, for example 'always gw.masters <= 1 during bursts + 10s'. */
export function formatExpected(check: PlannedCheck): string {
  const { text, valueWhenMet, valueWhenUnmet } = toConditionSubject(check);
  const isNegated = valueWhenMet === 'false';
  switch (check.form) {
    case 'always': {
      const always = isNegated ? `${text} to stay false` : `always ${text}`;
      return `${always} during ${check.during.text}${formatBudget(check.budget, valueWhenUnmet)}`;
    }
    case 'never':
      return `${isNegated ? `${text} to stay true` : `never ${text}`} during ${check.during.text}`;
    case 'back':
    case 'eventually': {
      const change = check.form === 'back' ? `be ${valueWhenMet} again` : `become ${valueWhenMet}`;
      const hold = formatHold(check, valueWhenMet);
      return `${text} to ${change} within ${formatNs(check.withinNs)} of ${formatWindowBoundary(check.of, formatNs)}${hold}`;
    }
    case 'that': {
      if ('measures' in check) {
        const measures = Object.entries(check.measures).map(
          ([path, measure]) => `${path} is ${formatMeasured(measure)}`,
        );
        return `${printExpression(check.expression)}, where ${formatList(measures)}`;
      }
      const condition = findEarlierValues(check.expression).length > 0 ? `(${check.text})` : check.text;
      return `${condition} at ${formatWindowBoundary(check.at, formatNs)}`;
    }
    default:
      return check satisfies never;
  }
}

/** For `back`, any later outage in the observation counts, so `hold` is only a minimum. */
function formatHold(
  { form, holdNs }: { readonly form: PlannedCheck['form']; readonly holdNs: number },
  met: string,
): string {
  if (form !== 'back') return holdNs > 0 ? `, and to stay ${met} for ${formatNs(holdNs)}` : '';
  const minimum = holdNs > 0 ? ` (at least ${formatNs(holdNs)})` : '';
  return `, and then to stay ${met} until a fault starts or ends, or the run ends${minimum}`;
}

function formatMeasured({ form, text, window }: PlannedMeasure): string {
  const preposition = form === 'value' ? 'at' : form === 'convergence' ? 'after' : 'during';
  return `'${form}: ${text}' ${preposition} ${window.text}`;
}

function formatBudget({ longestNs, totalNs, episodes }: PlannedBudget, unmet: string): string {
  const parts: string[] = [];
  if (longestNs !== undefined) parts.push(`${formatNs(longestNs)} per episode`);
  if (totalNs !== undefined) parts.push(`${formatNs(totalNs)} in total`);
  if (episodes !== undefined) parts.push(formatCount(episodes, 'episode'));
  return parts.length === 0 ? '' : `; may be ${unmet} for at most ${formatList(parts)}`;
}
