import { unique } from '../../collections/lists.ts';
import type { Expression } from './ast.ts';

export type Operand = Extract<Expression, { type: 'signal' | 'aggregate' }>;

/** Returns the signals and calls of an expression in order of appearance, without looking inside them. */
export function getOperands(expression: Expression): readonly Operand[] {
  switch (expression.type) {
    case 'signal':
    case 'aggregate':
      return [expression];
    case 'not':
    case 'negative':
      return getOperands(expression.of);
    case 'binary':
      return [...getOperands(expression.left), ...getOperands(expression.right)];
    case 'list':
      return expression.items.flatMap(getOperands);
    case 'quantity':
    case 'boolean':
    case 'string':
    case 'param':
      return [];
    default:
      return expression satisfies never;
  }
}

/** Replaces each derived signal outside of calls with its definition. */
export function inlineDerivedSignals(expression: Expression): Expression {
  if (expression.type === 'signal')
    return expression.definition ? inlineDerivedSignals(expression.definition) : expression;
  if (expression.type === 'not' || expression.type === 'negative')
    return { ...expression, of: inlineDerivedSignals(expression.of) };
  if (expression.type !== 'binary') return expression;
  return { ...expression, left: inlineDerivedSignals(expression.left), right: inlineDerivedSignals(expression.right) };
}

/** Returns the signals that an expression names outside of calls, without duplicates. */
export function getWrittenSignalPaths(expression: Expression): readonly string[] {
  return unique(getOperands(expression).flatMap((operand) => (operand.type === 'signal' ? [operand.path] : [])));
}

/** Returns the paths of the derived signals that an expression reads. */
export function getDerivedSignalPaths(expression: Expression): readonly string[] {
  return getOperands(expression).flatMap((operand) => {
    if (operand.type === 'aggregate') return getDerivedSignalPaths(operand.of);
    return operand.definition ? [operand.path, ...getDerivedSignalPaths(operand.definition)] : [];
  });
}
