import type { Dimension } from '../quantity.ts';

export type BinaryOperator = 'or' | 'and' | '==' | '!=' | '<' | '<=' | '>' | '>=' | '+' | '-' | '*' | '/' | 'in';

/**
 * A parsed expression. It is plain JSON, so that a plan can carry it to the engine and into run.json. `offset` and
 * `length` refer to the expression's text. Quantities are in canonical units (see quantity.ts).
 */
export type Expression = { readonly offset: number; readonly length: number } & (
  | { readonly type: 'quantity'; readonly dimension: Dimension; readonly value: number }
  | { readonly type: 'boolean'; readonly value: boolean }
  /** A quoted string, or a bare word where a state is expected (`tree.sw3.state == forwarding`). */
  | { readonly type: 'string'; readonly value: string }
  /** For example `gw.masters`, `users-a.ok` or, with instance keys, `bfd.session["spine1","leaf1"].up`. */
  | { readonly type: 'signal'; readonly path: string }
  | { readonly type: 'param'; readonly name: string }
  | { readonly type: 'not'; readonly of: Expression }
  | { readonly type: 'negative'; readonly of: Expression }
  | {
      readonly type: 'binary';
      readonly operator: BinaryOperator;
      readonly left: Expression;
      readonly right: Expression;
    }
  | { readonly type: 'list'; readonly items: readonly Expression[] }
);

export type BinaryExpression = Extract<Expression, { type: 'binary' }>;

/** The value of a signal or an expression at one time. Null means unknown. Durations are in ns. */
export type SignalValue = number | boolean | string | null;
