import type { BinaryExpression, BinaryOperator, Expression, SignalValue } from './ast.ts';

/** Returns the current value of a signal, or null if it is unknown. */
export type SignalLookup = (path: string) => SignalValue;

/**
 * Evaluates an expression in three-valued (Kleene) logic. Null means unknown, but a result that does not depend on the
 * unknown part is still known: `false and null` is false. Parameters must have been resolved by `checkExpression`.
 */
export function evaluate(expression: Expression, lookup: SignalLookup): SignalValue {
  switch (expression.type) {
    case 'quantity':
    case 'boolean':
    case 'string':
      return expression.value;
    case 'signal':
      return lookup(expression.path);
    case 'not': {
      const value = evaluate(expression.of, lookup);
      return typeof value === 'boolean' ? !value : null;
    }
    case 'negative': {
      const value = evaluate(expression.of, lookup);
      return typeof value === 'number' ? -value : null;
    }
    case 'binary':
      return evaluateBinary(expression, lookup);
    case 'param':
      throw new Error(`parameter $${expression.name} was not resolved before evaluation`);
    case 'list':
      throw new Error("a list can only be evaluated on the right side of 'in'");
    default:
      return expression satisfies never;
  }
}

/** Returns the paths of all signals that an expression reads, without duplicates, in order of appearance. */
export function getSignalPaths(expression: Expression): readonly string[] {
  const found = new Set<string>();
  const visit = (e: Expression): void => {
    switch (e.type) {
      case 'signal':
        found.add(e.path);
        return;
      case 'not':
      case 'negative':
        visit(e.of);
        return;
      case 'binary':
        visit(e.left);
        visit(e.right);
        return;
      case 'list':
        e.items.forEach(visit);
        return;
      case 'quantity':
      case 'boolean':
      case 'string':
      case 'param':
        return;
      default:
        e satisfies never;
    }
  };
  visit(expression);
  return [...found];
}

function evaluateBinary(expression: BinaryExpression, lookup: SignalLookup): SignalValue {
  const { operator } = expression;
  const left = evaluate(expression.left, lookup);
  if (operator === 'in') return evaluateMembership(left, expression.right, lookup);
  if (operator === 'and' && left === false) return false;
  if (operator === 'or' && left === true) return true;
  const right = evaluate(expression.right, lookup);
  if (operator === 'and' && right === false) return false;
  if (operator === 'or' && right === true) return true;
  if (left === null || right === null) return null;
  switch (operator) {
    case 'and':
      return true;
    case 'or':
      return false;
    case '==':
      return left === right;
    case '!=':
      return left !== right;
    default:
      if (typeof left !== 'number' || typeof right !== 'number') return null;
      return applyNumericOperator(operator, left, right);
  }
}

function applyNumericOperator(
  operator: Exclude<BinaryOperator, 'and' | 'or' | 'in' | '==' | '!='>,
  left: number,
  right: number,
): SignalValue {
  switch (operator) {
    case '<':
      return left < right;
    case '<=':
      return left <= right;
    case '>':
      return left > right;
    case '>=':
      return left >= right;
    case '+':
      return left + right;
    case '-':
      return left - right;
    case '*':
      return left * right;
    case '/':
      // The result of a division by zero is unknown.
      return right === 0 ? null : left / right;
    default:
      return operator satisfies never;
  }
}

function evaluateMembership(left: SignalValue, list: Expression, lookup: SignalLookup): boolean | null {
  const items = list.type === 'list' ? list.items : [list];
  const values = items.map((item) => evaluate(item, lookup));
  if (left === null) return null;
  if (values.includes(left)) return true;
  return values.includes(null) ? null : false;
}
