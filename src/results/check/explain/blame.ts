import type { Plan } from '../../../experiment/plan/plan.ts';
import type { Expression, SignalValue } from '../../../model/signal/expression.ts';
import { findNotableSignals } from '../../../input/scenario/expression/describe-aggregates.ts';
import { evaluate, getSignalPaths, type SignalLookup } from '../../../input/scenario/expression/evaluate.ts';
import { getOperands } from '../../../input/scenario/expression/operands.ts';
import type { CheckResult } from '../result.ts';
import { getSignalValueAt, type SignalHistories } from '../log/signal-history.ts';

/** In a run with thousands of violations, the causes repeat, so a sample is enough. */
const MAX_VIOLATIONS = 200;

/**
 * Returns the signals that caused a check's violations. If only one of several conditions failed, the signals of the
 * other conditions are left out.
 */
export function findBlamedSignals(check: CheckResult, plan: Plan, histories: SignalHistories): readonly string[] {
  // Built-in checks such as `no crashes` read no signals.
  if (check.signals.length === 0) return [];
  const expressions =
    check.form === 'settled'
      ? plan.settled.map(({ expression }) => expression)
      : plan.checks.filter(({ name }) => name === check.name).map(({ expression }) => expression);
  const violatingValue = check.form === 'never';
  const blamed = new Set<string>();
  for (const { fromNs, toNs } of check.violations.slice(0, MAX_VIOLATIONS)) {
    // The built-in `settled` check looks at the final state, so use the end of its span.
    const atNs = check.form === 'settled' ? toNs : fromNs;
    const lookup = (path: string): SignalValue => getSignalValueAt(histories.get(path), atNs);
    for (const expression of expressions) {
      for (const path of findDecisiveSignals(expression, violatingValue, lookup)) blamed.add(path);
    }
  }
  return blamed.size === 0 ? check.signals : [...blamed];
}

/**
 * Returns the signals without which the expression would no longer evaluate to `value`. Each signal is tested by
 * replacing it with an unknown value. An aggregate or a derived signal is tested as a whole, because no single member is
 * decisive if, for example, three nodes are leaders.
 */
function findDecisiveSignals(expression: Expression, value: boolean, lookup: SignalLookup): readonly string[] {
  if (evaluate(expression, lookup) !== value) return [];
  return getOperands(expression).flatMap((operand) => {
    const paths = new Set(getSignalPaths(operand));
    const isDecisive = evaluate(expression, (path) => (paths.has(path) ? null : lookup(path))) !== value;
    return isDecisive ? findNotableSignals(operand, lookup) : [];
  });
}
