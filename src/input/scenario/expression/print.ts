import type { BinaryOperator, Expression } from '../../../model/signal/expression.ts';
import { formatQuantity } from '../quantity-format.ts';

const precedence: Readonly<Record<BinaryOperator, number>> = {
  or: 1,
  and: 2,
  '==': 4,
  '!=': 4,
  '<': 4,
  '<=': 4,
  '>': 4,
  '>=': 4,
  in: 4,
  '+': 5,
  '-': 5,
  '*': 6,
  '/': 6,
};
const NOT_PRECEDENCE = 3;
const UNARY_PRECEDENCE = 7;
const PRIMARY_PRECEDENCE = 8;

/** Prints an expression as parsable text, with as few parentheses as possible. */
export function printExpression(expression: Expression): string {
  switch (expression.type) {
    case 'quantity':
      return formatQuantity(expression);
    case 'boolean':
      return String(expression.value);
    case 'string':
      return expression.value.includes('"') ? `'${expression.value}'` : `"${expression.value}"`;
    case 'signal':
      return expression.path;
    case 'aggregate':
      return `${expression.function}(${printExpression(expression.of)})`;
    case 'earlier': {
      const { of, moment, at } = expression;
      if (moment === undefined) return `previous(${printExpression(of)})`;
      const text = at?.text ?? printExpression(moment);
      return `${printOperand(of, PRIMARY_PRECEDENCE)} at ${text.includes(' ') ? `(${text})` : text}`;
    }
    case 'param':
      return `$${expression.name}`;
    case 'not':
      return `not ${printOperand(expression.of, NOT_PRECEDENCE)}`;
    case 'negative':
      return `-${printOperand(expression.of, UNARY_PRECEDENCE)}`;
    case 'list':
      return `[${expression.items.map((item) => printOperand(item, precedence['+'])).join(', ')}]`;
    case 'binary': {
      const level = precedence[expression.operator];
      // Comparisons do not chain. All other operators are left-associative.
      const left = printOperand(expression.left, level === precedence['<'] ? level + 1 : level);
      return `${left} ${expression.operator} ${printOperand(expression.right, level + 1)}`;
    }
    default:
      return expression satisfies never;
  }
}

function printOperand(expression: Expression, minPrecedence: number): string {
  const text = printExpression(expression);
  return getPrecedence(expression) < minPrecedence ? `(${text})` : text;
}

function getPrecedence(expression: Expression): number {
  if (expression.type === 'binary') return precedence[expression.operator];
  if (expression.type === 'not') return NOT_PRECEDENCE;
  if (expression.type === 'negative') return UNARY_PRECEDENCE;
  return PRIMARY_PRECEDENCE;
}
