import type { Dimension } from '../../../model/signal/quantity.ts';
import { dimensionExamples } from '../quantity-format.ts';
import type { BinaryExpression, BinaryOperator, Expression } from '../../../model/signal/expression.ts';
import { ExpressionError } from './expression-error.ts';
import { printExpression } from './print.ts';
import type { ExpressionType } from './scope.ts';

/** A type-checked expression: parameters are substituted, all names exist, and the units match. */
export interface TypedExpression {
  readonly expression: Expression;
  readonly type: ExpressionType;
}

export interface NumericExpression extends TypedExpression {
  readonly type: Dimension;
}

export function getTypeName(type: ExpressionType): string {
  if (type === 'boolean') return 'a boolean';
  if (type === 'state') return 'a state';
  return dimensionExamples[type];
}

/** Returns the name of a type without an example, for a value that the user wrote. */
export function getShortTypeName(type: ExpressionType): string {
  return type === 'boolean' ? 'a condition' : getTypeName(type).replace(/ such as .*/u, '');
}

export function toTypedBinary(
  expression: BinaryExpression,
  left: TypedExpression,
  right: TypedExpression,
  type: ExpressionType,
): TypedExpression {
  return { expression: { ...expression, left: left.expression, right: right.expression }, type };
}

export function assertSameType(
  expression: BinaryExpression,
  left: TypedExpression,
  right: TypedExpression,
  offset: number = expression.right.offset,
): void {
  if (left.type === right.type) return;
  throw new ExpressionError(
    offset,
    `'${expression.operator}' needs the same type on both sides, but the left side is ${getShortTypeName(left.type)} and the right side is ${getShortTypeName(right.type)}`,
    {
      expected: getTypeName(left.type),
      hint:
        suggestQuotes(left, right) ??
        suggestQuotes(right, left) ??
        suggestParentheses(expression, right) ??
        suggestQuotientLimit(left, right),
    },
  );
}

/** A state or text such as `true` or `1` needs quotes, because it would otherwise be a boolean or a number. */
function suggestQuotes(signal: TypedExpression, literal: TypedExpression): string | undefined {
  if (signal.type !== 'state' || !['boolean', 'quantity'].includes(literal.expression.type)) return undefined;
  const text = printExpression(literal.expression);
  // The spelling of a number, such as 3.10, is lost at this point.
  const example = text.includes('.') ? 'for example "3.10", or "${name}" for a parameter' : `"${text}"`;
  return `to compare with a state or a text, put the value in quotes: ${example}`;
}

/** The quotient of two counts is a plain number, and that of two other values of one type is a ratio. */
function suggestQuotientLimit(
  { type, expression }: TypedExpression,
  { expression: limit }: TypedExpression,
): string | undefined {
  if (expression.type !== 'binary' || expression.operator !== '/' || limit.type !== 'quantity') return undefined;
  if ((type !== 'ratio' && type !== 'count') || (limit.dimension !== 'ratio' && limit.dimension !== 'count'))
    return undefined;
  return `write ${printExpression(limit)} as ${printExpression({ ...limit, dimension: type })}`;
}

/** `x at cut.end + 5s` adds 5 s to the value, not to the moment. */
function suggestParentheses(
  { left, operator, right }: BinaryExpression,
  { type }: TypedExpression,
): string | undefined {
  if (left.type !== 'earlier' || left.moment === undefined || type !== 'duration') return undefined;
  if (operator !== '+' && operator !== '-') return undefined;
  const moment = `${printExpression(left.moment)} ${operator} ${printExpression(right)}`;
  return `a moment with an offset needs parentheses: ${printExpression(left.of)} at (${moment})`;
}

type ArithmeticOperator = Extract<BinaryOperator, '+' | '-' | '*' | '/'>;

/**
 * Returns the dimension of an arithmetic result, such as a ratio for a duration divided by a duration. Throws if the
 * operands do not fit together.
 */
export function getResultDimension(
  operator: ArithmeticOperator,
  expression: BinaryExpression,
  left: NumericExpression,
  right: NumericExpression,
): Dimension {
  if (operator === '+' || operator === '-') {
    assertSameType(expression, left, right);
    return left.type;
  }
  const isDimensionless = (type: Dimension): boolean => type === 'count' || type === 'ratio';
  // For example, 50% of 4s is 2s, and 4 * 50% is still a ratio.
  if (right.type === 'count' || (right.type === 'ratio' && operator === '*')) {
    return left.type === 'count' ? right.type : left.type;
  }
  if (operator === '*' && isDimensionless(left.type)) return right.type;
  if (operator === '/' && left.type === right.type) return 'ratio';
  const verb = operator === '*' ? 'multiply' : 'divide';
  throw new ExpressionError(
    expression.offset,
    `cannot ${verb} ${getShortTypeName(left.type)} by ${getShortTypeName(right.type)}`,
  );
}
