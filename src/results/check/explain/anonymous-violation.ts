import type { PlannedCheck } from '../../../experiment/plan/plan.ts';
import { isAnonymous } from '../../../input/scenario/expression/anonymous.ts';
import type { Expression } from '../../../model/signal/expression.ts';
import { printExpression } from '../../../input/scenario/expression/print.ts';
import { readSegments } from '../bounds/truth.ts';
import type { CheckContext, CheckFinding } from '../check-context.ts';
import { formatCount, formatNs } from '../../../base/text/format.ts';
import { totalNs } from '../time-spans.ts';

/**
 * `none` counts as equal to any node if that fails a check. "gw.master == gw.master at cut.start was true" would then be
 * a false statement, so the observation names the value instead.
 */
export function withAnonymousViolation(
  check: PlannedCheck,
  finding: CheckFinding,
  context: CheckContext,
): CheckFinding {
  const { outcome, violations } = finding;
  if (outcome !== 'fail' || (check.form !== 'never' && check.form !== 'always')) return finding;
  const sides = listMatchingSides(check.expression);
  for (const violation of violations) {
    for (const side of sides) {
      const found = readSegments(side, violation, context).find(({ seen }) => isAnonymous(seen));
      if (found === undefined) continue;
      const length = `${formatNs(totalNs(violations))} in ${formatCount(violations.length, 'episode')}`;
      const cause = `${printExpression(side)} was '${String(found.seen)}' at ${formatNs(found.fromNs)}`;
      return {
        ...finding,
        observed: `the check was violated for ${length}; ${cause}, which does not count as another node`,
      };
    }
  }
  return finding;
}

/** Returns the sides of the comparisons in which `none` and `several` match every node. */
function listMatchingSides(expression: Expression): readonly Expression[] {
  if (expression.type === 'not') return listMatchingSides(expression.of);
  if (expression.type !== 'binary') return [];
  if (expression.anonymousMatch !== true) return [expression.left, expression.right].flatMap(listMatchingSides);
  return expression.operator === 'in' ? [expression.left] : [expression.left, expression.right];
}
