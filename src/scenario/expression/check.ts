import type { Dimension } from '../quantity.ts';
import { nearName } from '../near-name.ts';
import type { Expression } from './ast.ts';
import { nameOfType, resultOf, sameType, shortNameOfType, typed } from './dimensions.ts';
import type { TypedExpression } from './dimensions.ts';
import { evaluate } from './evaluate.ts';
import { ExpressionError } from './expression-error.ts';
import { rejectImpossible, type Comparison, type Operand } from './literals.ts';
import { printExpression } from './print.ts';
import { unknownSignal } from './scope.ts';
import type { ExpressionScope, ExpressionType, ParamValue } from './scope.ts';

/** Put parameters in, find signals and states, check units. @throws ExpressionError */
export function checkExpression(expression: Expression, scope: ExpressionScope): TypedExpression {
  return new Checker(scope).check(expression);
}

/** The same, for a place that needs one type. @throws ExpressionError */
export function checkExpressionAs(
  expression: Expression,
  scope: ExpressionScope,
  type: ExpressionType,
): Expression {
  const found = checkExpression(expression, scope);
  if (found.type !== type) throw wrongType(expression, found.type, type);
  return found.expression;
}

/** The value of an expression that reads parameters only. @throws ExpressionError */
export function foldParams(
  expression: Expression,
  params: ReadonlyMap<string, ParamValue>,
): ParamValue {
  const typed = checkExpression(expression, { signals: new Map(), params });
  const value = evaluate(typed.expression, () => null);
  const { type } = typed;
  if (typeof value === 'boolean' || typeof value === 'string') return value;
  if (value === null || !Number.isFinite(value) || type === 'boolean' || type === 'state') {
    throw new ExpressionError(
      expression.offset,
      'this expression has no value; check for a division by zero',
    );
  }
  return { dimension: type, value, text: printExpression(expression) };
}

function wrongType(
  expression: Expression,
  found: ExpressionType,
  wanted: ExpressionType,
): ExpressionError {
  const text = printExpression(expression);
  const expected =
    wanted === 'boolean'
      ? `a condition such as ${exampleCondition(expression, found)}`
      : nameOfType(wanted);
  if (expression.type === 'quantity' && found === 'count' && wanted === 'duration') {
    return new ExpressionError(
      expression.offset,
      `${text} has no unit; write ${text}s or ${text}ms`,
      { expected },
    );
  }
  return new ExpressionError(
    expression.offset,
    `${isText(expression, found)}, not ${shortNameOfType(wanted)}`,
    { expected },
  );
}

const EXAMPLE_COMPARISONS: Readonly<Record<ExpressionType, string>> = {
  boolean: '== true',
  state: '== VALUE',
  count: '<= 1',
  duration: '< 20ms',
  ratio: '< 5%',
  'bit-rate': '< 10mbit',
  rate: '< 100/s',
  size: '< 1500B',
};

/** A condition on the user's own signal, if the expression is one. */
function exampleCondition(expression: Expression, type: ExpressionType): string {
  return expression.type === 'signal'
    ? `${expression.path} ${EXAMPLE_COMPARISONS[type]}`
    : 'ping.loss < 5%';
}

/** 'ping.loss is a percentage' */
function isText(expression: Expression, type: ExpressionType): string {
  return `${printExpression(expression)} is ${shortNameOfType(type)}`;
}

function operand(written: Expression, { expression }: TypedExpression): Operand {
  return { written, checked: expression };
}

class Checker {
  readonly #scope: ExpressionScope;

  constructor(scope: ExpressionScope) {
    this.#scope = scope;
  }

  check(expression: Expression): TypedExpression {
    switch (expression.type) {
      case 'quantity':
        return { expression, type: expression.dimension };
      case 'boolean':
        return { expression, type: 'boolean' };
      case 'string':
        return { expression, type: 'state' };
      case 'param':
        return this.#param(expression);
      case 'signal':
        return this.#signal(expression);
      case 'not':
        return { expression: { ...expression, of: this.#boolean(expression.of) }, type: 'boolean' };
      case 'negative': {
        const of = this.#number(expression.of);
        return { expression: { ...expression, of: of.expression }, type: of.type };
      }
      case 'list':
        throw new ExpressionError(expression.offset, "a list is allowed only after 'in'");
      case 'binary':
        return this.#binary(expression);
      default:
        return expression satisfies never;
    }
  }

  #param({ name, offset, length }: Extract<Expression, { type: 'param' }>): TypedExpression {
    const value = this.#scope.params.get(name);
    if (value === undefined) {
      const near = nearName(name, this.#scope.params.keys());
      throw new ExpressionError(offset, `unknown parameter '$${name}'`, {
        near: near === undefined ? undefined : `$${near}`,
      });
    }
    if (typeof value === 'boolean') {
      return { expression: { type: 'boolean', value, offset, length }, type: 'boolean' };
    }
    if (typeof value === 'string') {
      return { expression: { type: 'string', value, offset, length }, type: 'state' };
    }
    const { dimension } = value;
    const quantity: Expression = {
      type: 'quantity',
      dimension,
      value: value.value,
      offset,
      length,
    };
    return { expression: quantity, type: dimension };
  }

  #signal(expression: Extract<Expression, { type: 'signal' }>): TypedExpression {
    const known = this.#scope.signals.get(expression.path);
    if (known === undefined) throw unknownSignal(expression, this.#scope.signals);
    return { expression, type: known.valueType };
  }

  #binary(expression: Extract<Expression, { type: 'binary' }>): TypedExpression {
    const { operator } = expression;
    switch (operator) {
      case 'and':
      case 'or': {
        const left = this.#boolean(expression.left);
        const right = this.#boolean(expression.right);
        return { expression: { ...expression, left, right }, type: 'boolean' };
      }
      case 'in':
        return this.#membership(expression);
      case '==':
      case '!=': {
        const [left, right] = this.#pair(expression.left, expression.right);
        return this.#comparison(operator, expression, left, right);
      }
      case '<':
      case '<=':
      case '>':
      case '>=': {
        const left = this.#number(expression.left);
        const right = this.#number(expression.right);
        return this.#comparison(operator, expression, left, right);
      }
      case '+':
      case '-':
      case '*':
      case '/': {
        const left = this.#number(expression.left);
        const right = this.#number(expression.right);
        return typed(expression, left, right, resultOf(operator, expression, left, right));
      }
      default:
        return operator satisfies never;
    }
  }

  #comparison(
    operator: Comparison,
    expression: Extract<Expression, { type: 'binary' }>,
    left: TypedExpression,
    right: TypedExpression,
  ): TypedExpression {
    sameType(expression, left, right);
    rejectImpossible(
      operator,
      operand(expression.left, left),
      operand(expression.right, right),
      this.#scope.signals,
    );
    return typed(expression, left, right, 'boolean');
  }

  #membership(expression: Extract<Expression, { type: 'binary' }>): TypedExpression {
    const { right: list } = expression;
    if (list.type !== 'list') throw new ExpressionError(list.offset, "expected a list after 'in'");
    const left = this.check(expression.left);
    const items = list.items.map((item) => {
      const [, checked] = this.#pair(expression.left, item);
      sameType(expression, left, checked, item.offset);
      rejectImpossible(
        '==',
        operand(expression.left, left),
        operand(item, checked),
        this.#scope.signals,
      );
      return checked.expression;
    });
    const right: Expression = { ...list, items };
    return { expression: { ...expression, left: left.expression, right }, type: 'boolean' };
  }

  /** Both sides of an equation: a bare word beside a state is one of its values. */
  #pair(left: Expression, right: Expression): [TypedExpression, TypedExpression] {
    if (this.#isWord(left) && !this.#isWord(right)) {
      const checked = this.check(right);
      return [this.#stateOr(left, checked), checked];
    }
    const checked = this.check(left);
    return [checked, this.#stateOr(right, checked)];
  }

  #stateOr(side: Expression, other: TypedExpression): TypedExpression {
    if (other.type !== 'state' || !this.#isWord(side)) return this.check(side);
    const { path: value, offset, length } = side;
    return { expression: { type: 'string', value, offset, length }, type: 'state' };
  }

  #isWord(side: Expression): side is Extract<Expression, { type: 'signal' }> {
    return side.type === 'signal' && !/[.[]/.test(side.path) && !this.#scope.signals.has(side.path);
  }

  #boolean(expression: Expression): Expression {
    return checkExpressionAs(expression, this.#scope, 'boolean');
  }

  #number(expression: Expression): { readonly expression: Expression; readonly type: Dimension } {
    const { expression: checked, type } = this.check(expression);
    if (type !== 'boolean' && type !== 'state') return { expression: checked, type };
    throw new ExpressionError(expression.offset, `${isText(expression, type)}, not a number`, {
      expected: 'a number, with or without a unit',
    });
  }
}
