import { suggestName } from '../suggest-name.ts';
import type { Dimension } from '../quantity.ts';
import { formatQuantity } from '../quantity-format.ts';
import type { BinaryOperator, Expression } from './ast.ts';
import { evaluate, getSignalPaths } from './evaluate.ts';
import { ExpressionError } from './expression-error.ts';
import { printExpression } from './print.ts';
import type { KnownSignal, LiteralProblem, ValueRange } from './scope.ts';

export type ComparisonOperator = Extract<BinaryOperator, '==' | '!=' | '<' | '<=' | '>' | '>='>;

/** One side of a comparison, before and after its parameters were resolved. */
export interface ComparisonOperand {
  readonly written: Expression;
  readonly checked: Expression;
}

const MIRRORED: Readonly<Record<ComparisonOperator, ComparisonOperator>> = {
  '==': '==',
  '!=': '!=',
  '<': '>',
  '<=': '>=',
  '>': '<',
  '>=': '<=',
};

/**
 * Rejects a comparison of a signal with a value that the signal can never have. Its result would be the same in every run, so a
 * check on it would pass without evidence. Both sides must have the same type.
 *
 * @throws ExpressionError
 */
export function rejectImpossible(
  operator: ComparisonOperator,
  left: ComparisonOperand,
  right: ComparisonOperand,
  signals: ReadonlyMap<string, KnownSignal>,
): void {
  const [first, second] = [left, right].map(({ checked }) =>
    checked.type === 'signal' ? signals.get(checked.path) : undefined,
  );
  if (first !== undefined && second !== undefined) rejectDisjoint(first, second, right);
  else if (first !== undefined) rejectConstant(first, operator, right);
  else if (second !== undefined) rejectConstant(second, MIRRORED[operator], left);
}

function rejectDisjoint(
  first: KnownSignal,
  second: KnownSignal,
  { written }: ComparisonOperand,
): void {
  const [firstStates, secondStates] = [first.states, second.states];
  if (firstStates === undefined || secondStates === undefined) return;
  if (firstStates.some((state) => secondStates.includes(state))) return;
  const message = `${first.path} and ${second.path} have no state in common`;
  throw new ExpressionError(written.offset, message, {
    expected: `a signal that can be one of ${firstStates.join(', ')}`,
  });
}

function rejectConstant(
  signal: KnownSignal,
  operator: ComparisonOperator,
  operand: ComparisonOperand,
): void {
  const { written, checked } = operand;
  if (getSignalPaths(checked).length > 0) return;
  const value = evaluate(checked, () => null);
  const isComputed = printExpression(written).includes('$');
  const problem =
    typeof value === 'string'
      ? findStateProblem(signal, value)
      : typeof value === 'number'
        ? findNumberProblem(signal, operator, value, isComputed)
        : undefined;
  if (problem === undefined) return;
  const isFromParams = written.type === 'param' || (isComputed && typeof value === 'number');
  throw new ExpressionError(written.offset, problem.message, {
    ...problem,
    hint: isFromParams ? `the value comes from ${printExpression(written)}` : undefined,
  });
}

function findStateProblem(
  { states, format }: KnownSignal,
  text: string,
): LiteralProblem | undefined {
  if (states === undefined) return typeof format === 'object' ? format.problemOf(text) : undefined;
  if (states.includes(text)) return undefined;
  return {
    message: `'${text}' is not a state of this signal`,
    expected: states.join(', '),
    near: suggestName(text, states),
  };
}

/**
 * A threshold may lie between two values (`quorate > 1.5`) and on a bound (`masters >= 0` waits until the signal is known).
 * `loss > 100%` is never true, but a parameter may take that value to switch a condition off.
 */
function findNumberProblem(
  { path, valueType, range }: KnownSignal,
  operator: ComparisonOperator,
  value: number,
  isComputed: boolean,
): LiteralProblem | undefined {
  if (range === undefined || valueType === 'boolean' || valueType === 'state') return undefined;
  const { min, max = Infinity, isInteger = false } = range;
  const format = (number: number): string =>
    formatQuantity({ dimension: valueType, value: number });
  const expected = formatRange(range, valueType);
  const isEquality = operator === '==' || operator === '!=';
  if (value < min || value > max || (isEquality && isInteger && !Number.isInteger(value))) {
    const nearest = Math.min(max, Math.max(min, isInteger ? Math.round(value) : value));
    return { message: `${path} can never be ${format(value)}`, expected, near: format(nearest) };
  }
  const isNeverTrue = (operator === '<' && value === min) || (operator === '>' && value === max);
  if (!isNeverTrue || isComputed) return undefined;
  return {
    message: `${path} can never be ${operator === '<' ? 'below' : 'above'} ${format(value)}`,
    expected,
    near: `${operator}= ${format(value)}`,
  };
}

function formatRange({ min, max, isInteger }: ValueRange, dimension: Dimension): string {
  const format = (value: number): string => formatQuantity({ dimension, value });
  const noun = isInteger === true ? 'a whole number' : 'a value';
  return max === undefined
    ? `${noun} of at least ${format(min)}`
    : `${noun} from ${format(min)} to ${format(max)}`;
}
