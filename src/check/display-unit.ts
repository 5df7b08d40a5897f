import type { Expression } from '../scenario/expression/ast.ts';
import { DISPLAY_UNITS } from '../scenario/format-signal-value.ts';
import type { SignalHistories } from './signal-history.ts';

/** How a figure in canonical units (ns, ratio) is shown: multiplied, with a unit for people. */
export interface DisplayUnit {
  readonly factor: number;
  readonly unit: string;
  /** a duration that was measured as a value, not as the length of a stretch: it contains computing time */
  readonly isLatency: boolean;
}

const NO_UNIT: DisplayUnit = { factor: 1, unit: '', isLatency: false };

/** The unit of an expression's value: that of the signals it is made of. */
export function getExpressionUnit(expression: Expression, histories: SignalHistories): DisplayUnit {
  switch (expression.type) {
    case 'signal':
      return getSignalUnit(expression.path, histories);
    case 'negative':
      return getExpressionUnit(expression.of, histories);
    case 'quantity':
      return getDimensionUnit(expression.dimension) ?? NO_UNIT;
    case 'binary': {
      if (!['+', '-', '*', '/'].includes(expression.operator)) return NO_UNIT;
      const left = getExpressionUnit(expression.left, histories);
      const right = getExpressionUnit(expression.right, histories);
      if (expression.operator === '/') return right === NO_UNIT ? left : NO_UNIT;
      return left === NO_UNIT ? right : left;
    }
    case 'boolean':
    case 'string':
    case 'param':
    case 'not':
    case 'list':
      return NO_UNIT;
    default:
      return expression satisfies never;
  }
}

/** Durations in ms, ratios in %, bit rates in kbit/s; undefined for what is shown as it is. */
export function getDimensionUnit(dimension: string): DisplayUnit | undefined {
  const display = DISPLAY_UNITS[dimension];
  return display && { ...display, isLatency: dimension === 'duration' };
}

function getSignalUnit(path: string, histories: SignalHistories): DisplayUnit {
  const declared = histories.get(path)?.declared;
  if (declared === undefined || declared === null) return NO_UNIT;
  const unit = getDimensionUnit(declared.valueType);
  if (unit !== undefined) return unit;
  return declared.unit === '' ? NO_UNIT : { ...NO_UNIT, unit: declared.unit };
}
