import type { AggregateExpression, Expression } from '../../model/signal/expression.ts';

/**
 * The value that a target key takes:
 * - name: one node, port or link.
 * - names: one or more of them.
 * - name-list: a list in which each item is one name.
 * - nodes: one or more nodes, groups or label selectors.
 * - sides: a list in which each item is like `nodes`. A node belongs to only one item.
 */
export type TargetShape = 'name' | 'names' | 'name-list' | 'nodes' | 'sides';

/** Selects names from the state of a run. `text` is for messages, and `names` lists the possible results. */
export type LiveSelector = { readonly text: string; readonly names: readonly string[] } & (
  | {
      /** `{now: db.leader}`. `values` has the signal's value for each name. */
      readonly type: 'signal';
      readonly expression: Expression;
      readonly values: readonly string[];
    }
  | {
      /** `{now: db.*.role == follower}`. `call` has one member for each name. */
      readonly type: 'condition';
      readonly call: AggregateExpression;
    }
  | {
      /** `{hit-by: cut}`. That step always hits the nodes in `fixed`, and at most `maxCount` nodes in total. */
      readonly type: 'hit-by';
      readonly step: string;
      readonly fixed: readonly string[];
      readonly maxCount: number;
    }
);

/** A name as the scenario has it. */
export interface FixedSelector {
  readonly type: 'fixed';
  readonly text: string;
}

export interface PickSelector {
  readonly type: 'pick';
  readonly text: string;
  readonly count: number | 'majority' | 'minority';
  readonly of: readonly (FixedSelector | LiveSelector)[];
}

export type TargetSelector = FixedSelector | LiveSelector | PickSelector;

/** A target key whose value contains `now`, `pick` or `hit-by`. */
export interface SelectedKey {
  readonly key: string;
  readonly shape: TargetShape;
  /** One list for each item of the shapes `name-list` and `sides`, and otherwise a single list. */
  readonly lists: readonly (readonly TargetSelector[])[];
}

/** Returns the selectors of a key that depend on the state of the run. */
export function getLiveSelectors({ lists }: SelectedKey): readonly LiveSelector[] {
  return lists
    .flat()
    .flatMap((selector) => (selector.type === 'pick' ? selector.of : [selector]))
    .filter((selector) => selector.type !== 'fixed');
}

/** Describes how keys select their targets, such as 'groups: db.leader'. */
export function describeSelection(keys: readonly SelectedKey[]): string {
  const describe = ({ key, lists }: SelectedKey): string =>
    `${key}: ${lists.flatMap((list) => list.flatMap(({ type, text }) => (type === 'fixed' ? [] : text))).join(', ')}`;
  return keys.map(describe).join('; ');
}
