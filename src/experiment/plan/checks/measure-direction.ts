import { findPreference, type SignalPreference } from '../../../plugins/observe/signal-preference.ts';
import { findObserverKind } from '../../../plugins/observe/registry.ts';
import { findProbeKind } from '../../../plugins/probe/registry.ts';
import type { BinaryExpression, Expression } from '../../../model/signal/expression.ts';
import type { BetterDirection } from '../../../input/scenario/schema/schema-check.ts';
import type { Plan, PlannedMeasure } from '../plan.ts';

type SignalSources = Pick<Plan, 'observers' | 'probes'>;

/** The sign is 1 if a higher value (or true) is better, -1 if a lower value (or false) is better, and 0 if unknown. */
type BetterSign = number;

/**
 * Returns whether higher or lower is better, as stated in the scenario or inferred from the measure's signals. Returns
 * undefined if unknown.
 */
export function inferMeasureDirection(
  { better, form, expression }: Pick<PlannedMeasure, 'better' | 'form' | 'expression'>,
  sources: SignalSources,
): BetterDirection | undefined {
  if (better !== undefined) return better;
  if (form === 'convergence') return 'lower';
  const sign = getSign(expression, sources);
  // A low count of a good condition is ambiguous: the condition may have stayed true all the time, or may never have
  // been true.
  if (sign === 0 || (form === 'count' && sign > 0)) return undefined;
  return sign > 0 ? 'higher' : 'lower';
}

function getSign(expression: Expression, sources: SignalSources): BetterSign {
  switch (expression.type) {
    case 'aggregate':
      return expression.function === 'which' ? 0 : getSign(expression.of, sources);
    case 'signal': {
      if (expression.definition !== undefined) return getSign(expression.definition, sources);
      const direction = getSignalDirection(expression.path, sources);
      return Number(direction === 'higher') - Number(direction === 'lower');
    }
    case 'not':
    case 'negative':
      return -getSign(expression.of, sources);
    case 'binary':
      return binarySign(expression, sources);
    case 'earlier':
    case 'quantity':
    case 'boolean':
    case 'string':
    case 'param':
    case 'list':
      return 0;
    default:
      return expression satisfies never;
  }
}

/** Returns which values of this signal are better, as declared by its observer, probe or guard. */
export function getSignalDirection(path: string, { observers, probes }: SignalSources): SignalPreference {
  const id = path.slice(0, path.indexOf('.'));
  const [observer, probe] = [observers, probes].map((all) => all.find((source) => source.id === id));
  if (observer?.derived?.some((signal) => signal.path === path) === true) return 'depends';
  // A guard's signal is true once the guard has tripped.
  if (id === 'guard' && (observer ?? probe) === undefined) return 'lower';
  const kind = observer === undefined ? findProbeKind(probe?.kind ?? '') : findObserverKind(observer.kind);
  return (kind && findPreference<unknown>(kind, (observer ?? probe)?.params, path)) ?? 'depends';
}

function binarySign(expression: BinaryExpression, sources: SignalSources): BetterSign {
  const { operator, left, right } = expression;
  const [a, b] = [getSign(left, sources), getSign(right, sources)];
  /** Returns the sign of a result that rises with the left side, and rises (1) or falls (-1) with the right side. */
  const monotonicSign = (slope: BetterSign): BetterSign => {
    if (right.type === 'quantity') return a;
    if (left.type === 'quantity') return slope * b;
    return a === slope * b ? a : 0;
  };
  switch (operator) {
    case 'and':
    case 'or':
    case '+':
      return monotonicSign(1);
    case '-':
      return monotonicSign(-1);
    case '*':
    case '/': {
      if (right.type === 'quantity') return a * Math.sign(right.value);
      return left.type === 'quantity' && operator === '*' ? b * Math.sign(left.value) : 0;
    }
    case '>':
    case '>=':
      return monotonicSign(-1) || exactlyOneSign(expression, sources);
    case '<':
    case '<=':
      return -monotonicSign(-1) || exactlyOneSign(expression, sources);
    case '==':
    case 'in':
      return equalitySign(left, right, sources) || equalitySign(right, left, sources);
    case '!=':
      return -(equalitySign(left, right, sources) || equalitySign(right, left, sources));
    default:
      return operator satisfies never;
  }
}

/** For a signal that should be exactly 1, an inequality is good if the value 1 satisfies it. */
function exactlyOneSign({ operator, left, right }: BinaryExpression, sources: SignalSources): BetterSign {
  const [a, b] = [left, right].map((side) => {
    if (side.type === 'quantity') return side.value;
    return side.type === 'signal' && getSignalDirection(side.path, sources) === 'one' ? 1 : undefined;
  });
  if (a === undefined || b === undefined || left.type === right.type) return 0;
  const isSatisfied = a === b ? operator.endsWith('=') : a < b === operator.startsWith('<');
  return isSatisfied ? 1 : -1;
}

/** Returns whether it is good that `subject` equals a literal, or one of a list of literals. */
function equalitySign(subject: Expression, literal: Expression, sources: SignalSources): BetterSign {
  if (literal.type === 'list') {
    const signs = new Set(literal.items.map((item) => equalitySign(subject, item, sources)));
    return signs.size === 1 ? ([...signs][0] ?? 0) : 0;
  }
  if (literal.type === 'boolean') return getSign(subject, sources) * (literal.value ? 1 : -1);
  if (subject.type !== 'signal') return 0;
  const direction = getSignalDirection(subject.path, sources);
  if (literal.type === 'string' && typeof direction === 'object') {
    if ('good' in direction) return direction.good.includes(literal.value) ? 1 : -1;
    return direction.bad.includes(literal.value) ? -1 : 0;
  }
  if (literal.type !== 'quantity') return 0;
  // Only a comparison with zero has a clear sign, because zero is the end of the range. From any other value, a signal
  // can become better or worse.
  if (direction === 'one') return Number(literal.value === 1) - Number(literal.value === 0);
  return literal.value === 0 ? -getSign(subject, sources) : 0;
}
