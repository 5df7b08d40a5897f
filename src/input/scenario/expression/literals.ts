import { suggestName } from '../../../base/text/suggest-name.ts';
import { formatQuantity } from '../quantity-format.ts';
import type { BinaryOperator, Expression, SignalValue } from '../../../model/signal/expression.ts';
import { evaluate, getSignalPaths } from './evaluate.ts';
import { ExpressionError } from './expression-error.ts';
import { fromBounds } from './partial-value.ts';
import { printExpression } from './print.ts';
import type { KnownSignal, LiteralProblem } from './scope.ts';
import { getOwn } from '../../../base/collections/maps.ts';

export type ComparisonOperator = Extract<BinaryOperator, '==' | '!=' | '<' | '<=' | '>' | '>='>;

/** One side of a comparison, before and after its parameters were resolved. */
export interface ComparisonOperand {
  readonly original: Expression;
  readonly resolved: Expression;
}

const SWAPPED_OPERATORS: Readonly<Record<ComparisonOperator, ComparisonOperator>> = {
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
 * @param alternatives all values that make the comparison true, including aliases
 * @throws ExpressionError
 */
export function rejectImpossibleComparison(
  operator: ComparisonOperator,
  left: ComparisonOperand,
  right: ComparisonOperand,
  signals: ReadonlyMap<string, KnownSignal>,
  alternatives: readonly Expression[] = [],
): void {
  const [first, second] = [left, right].map(({ resolved }) => findKnownSignal(resolved, signals));
  if (isUsableAlias(first ?? second, (first ? right : left).resolved, alternatives)) return;
  if (first !== undefined && second !== undefined) rejectDisjointStates(first, second, right);
  else if (first !== undefined) rejectImpossibleConstant(first, operator, right);
  else if (second !== undefined) rejectImpossibleConstant(second, SWAPPED_OPERATORS[operator], left);
}

/** Returns the value that an expression has for all values in the ranges of its signals, or null if it can vary. */
export function evaluateOverRanges(expression: Expression, signals: ReadonlyMap<string, KnownSignal>): SignalValue {
  return evaluate(expression, (path) => {
    const range = signals.get(path)?.range;
    return range === undefined ? null : fromBounds(range.min, range.max ?? Infinity, range.isInteger);
  });
}

/** Returns the type and the possible values of a type-checked expression that is a single signal or a single call. */
export function findKnownSignal(
  expression: Expression,
  signals: ReadonlyMap<string, KnownSignal>,
): KnownSignal | undefined {
  if (expression.type === 'signal') return signals.get(expression.path);
  if (expression.type === 'earlier') return findKnownSignal(expression.of, signals);
  if (expression.type !== 'aggregate') return undefined;
  const { text: path, members } = expression;
  if (expression.function === 'count') {
    return { path, valueType: 'count', range: { min: 0, max: members.length, isInteger: true } };
  }
  if (expression.function !== 'which') return undefined;
  const states = [...members.map(({ name }) => name), 'none', 'several'];
  return { path, valueType: 'state', states, definition: expression };
}

/** Returns the values that a literal matches when it is compared with `other`: the literal and its aliases. */
export function expandAliases(
  literal: Expression,
  other: Expression,
  signals: ReadonlyMap<string, KnownSignal>,
): readonly Expression[] {
  if (literal.type !== 'string') return [literal];
  const aliases = getOwn(findKnownSignal(other, signals)?.aliases ?? {}, literal.value) ?? [];
  return [literal.value, ...aliases].map((value) => ({ ...literal, value }));
}

function isUsableAlias(
  signal: KnownSignal | undefined,
  literal: Expression,
  alternatives: readonly Expression[],
): boolean {
  if (literal.type !== 'string' || !Object.hasOwn(signal?.aliases ?? {}, literal.value)) return false;
  return alternatives.some((each) => each.type === 'string' && signal?.states?.includes(each.value) === true);
}

function rejectDisjointStates(first: KnownSignal, second: KnownSignal, { original }: ComparisonOperand): void {
  const [firstStates, secondStates] = [first.states, second.states];
  if (firstStates === undefined || secondStates === undefined) return;
  if (firstStates.some((state) => secondStates.includes(state))) return;
  const message = `${first.path} and ${second.path} have no state in common`;
  throw new ExpressionError(original.offset, message, {
    expected: `a signal that can be one of ${firstStates.join(', ')}`,
  });
}

function rejectImpossibleConstant(signal: KnownSignal, operator: ComparisonOperator, operand: ComparisonOperand): void {
  const { original, resolved } = operand;
  if (getSignalPaths(resolved).length > 0) return;
  const value = evaluate(resolved, () => null);
  const usesParams = printExpression(original).includes('$');
  let problem: LiteralProblem | undefined;
  if (typeof value === 'string') problem = findStateProblem(signal, value);
  if (typeof value === 'number') problem = findNumberProblem(signal, operator, value, usesParams);
  if (problem === undefined) return;
  const isFromParams = original.type === 'param' || (usesParams && typeof value === 'number');
  throw new ExpressionError(original.offset, problem.message, {
    ...problem,
    hint: isFromParams ? `the value comes from ${printExpression(original)}` : undefined,
  });
}

function findStateProblem({ states, format }: KnownSignal, text: string): LiteralProblem | undefined {
  if (states === undefined) return typeof format === 'object' ? format.problemOf(text) : undefined;
  if (states.includes(text)) return undefined;
  return {
    message: `'${text}' is not a state of this signal`,
    expected: states.join(', '),
    near: suggestName(text, states),
  };
}

/**
 * Checks a number that is compared with a signal against the signal's range. A threshold between two integers is
 * allowed (`quorate > 1.5`). So is one on a bound (`masters >= 0` waits until the signal is known). `loss > 100%` is
 * never true and is rejected, unless the value comes from a parameter, which may switch the condition off on purpose.
 */
function findNumberProblem(
  { path, valueType, range }: KnownSignal,
  operator: ComparisonOperator,
  value: number,
  usesParams: boolean,
): LiteralProblem | undefined {
  if (range === undefined || valueType === 'boolean' || valueType === 'state') return undefined;
  const { min, max = Infinity, isInteger = false } = range;
  const format = (number: number): string => formatQuantity({ dimension: valueType, value: number });
  const noun = isInteger ? 'a whole number' : 'a value';
  const expected =
    range.max === undefined ? `${noun} of at least ${format(min)}` : `${noun} from ${format(min)} to ${format(max)}`;
  const isEquality = operator === '==' || operator === '!=';
  if (value < min || value > max || (isEquality && isInteger && !Number.isInteger(value))) {
    const nearest = Math.min(max, Math.max(min, isInteger ? Math.round(value) : value));
    return { message: `${path} can never be ${format(value)}`, expected, near: format(nearest) };
  }
  const isNeverTrue = (operator === '<' && value === min) || (operator === '>' && value === max);
  if (!isNeverTrue || usesParams) return undefined;
  return {
    message: `${path} can never be ${operator === '<' ? 'below' : 'above'} ${format(value)}`,
    expected,
    near: `${operator}= ${format(value)}`,
  };
}
