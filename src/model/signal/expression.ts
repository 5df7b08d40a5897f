import type { Dimension } from './quantity.ts';

export type BinaryOperator = 'or' | 'and' | '==' | '!=' | '<' | '<=' | '>' | '>=' | '+' | '-' | '*' | '/' | 'in';

export const AGGREGATE_FUNCTIONS = ['count', 'all', 'any', 'which', 'min', 'max', 'sum'] as const;
export type AggregateFunction = (typeof AGGREGATE_FUNCTIONS)[number];

/** One value of `*` in an aggregate, usually a node. */
export interface AggregateMember {
  readonly name: string;
  /** The member's signal for each path with a `*`, such as `{ 'zk.*.state': 'zk.zk1.state' }`. */
  readonly paths: Readonly<Record<string, string>>;
}

/** The start or end of a step or phase, plus an offset. */
export interface Moment {
  readonly of: string;
  readonly edge: 'start' | 'end';
  readonly offsetNs: number;
  readonly text: string;
}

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
  | {
      readonly type: 'signal';
      readonly path: string;
      /** The expression behind a derived signal. It is evaluated in place of the signal's logged value. */
      readonly definition?: Expression;
    }
  /** A call such as `count(zk.*.state == leader)`. */
  | {
      readonly type: 'aggregate';
      readonly function: AggregateFunction;
      /** The call as the user wrote it. */
      readonly text: string;
      /** The argument. Its signal paths still contain `*`. */
      readonly of: Expression;
      /** The type checker fills in the members and the type of the result. */
      readonly members: readonly AggregateMember[];
      readonly valueType?: 'boolean' | 'state' | Dimension;
    }
  /** `X at MOMENT`, or `previous(X)` if there is no `moment`. The type checker resolves `moment` to `at`. */
  | { readonly type: 'earlier'; readonly of: Expression; readonly moment?: Expression; readonly at?: Moment }
  | { readonly type: 'param'; readonly name: string }
  | { readonly type: 'not'; readonly of: Expression }
  | { readonly type: 'negative'; readonly of: Expression }
  | {
      readonly type: 'binary';
      readonly operator: BinaryOperator;
      readonly left: Expression;
      readonly right: Expression;
      /** Whether `none` or `several` counts as equal to another value. See anonymous.ts. */
      readonly anonymousMatch?: boolean | null;
    }
  | { readonly type: 'list'; readonly items: readonly Expression[] }
);

export type AggregateExpression = Extract<Expression, { type: 'aggregate' }>;
export type EarlierExpression = Extract<Expression, { type: 'earlier' }>;
export type BinaryExpression = Extract<Expression, { type: 'binary' }>;

/** The value of a signal or an expression at one time. Null means unknown. Durations are in ns. */
export type SignalValue = number | boolean | string | null;

/** The functions that draw a random duration. */
export const DISTRIBUTION_NAMES = ['exp', 'uniform', 'normal', 'pareto'] as const;
