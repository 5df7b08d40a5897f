import type { WireDirection } from '../desired-state/desired-effect.ts';
import type { Expression } from '../scenario/expression/ast.ts';

/** The resolved target of a fault. */
export interface FaultTarget {
  /** The link directions that a link fault affects. */
  readonly directions: readonly WireDirection[];
  /** The endpoints (`node:interface`) of an interface fault such as admin-down. */
  readonly endpoints: readonly string[];
  /** The node names of a node fault such as kill or node-stop. */
  readonly nodes?: readonly string[];
}

/** A fault in the plan, with validated parameters in canonical units. It is plain JSON. */
export interface PlannedFault {
  readonly kind: string;
  readonly params: unknown;
  /** Empty if `live` selects the target at injection time. */
  readonly target: FaultTarget;
  /** A dynamic target, which is selected by the value of a signal when the fault is injected. */
  readonly live?: LiveTarget;
  /** The targets that the planner chose at random, for a target written with `pick`. */
  readonly picked?: readonly PickedTarget[];
  /**
   * Set if the fault was copied from another run. Holds that run's seed and the fault's index in its step, so that the
   * copy generates the same random loss bursts.
   */
  readonly drawnAs?: { readonly seed: number; readonly index: number };
}

/**
 * A target that depends on a signal's value at injection time. For example, `end: {now: gw.master}` selects the current
 * VRRP master.
 */
export interface LiveTarget {
  /** The target key, such as `end`. */
  readonly key: string;
  /** The name of the signal, or the text of a `which` call. */
  readonly signal: string;
  /** The expression to evaluate for a `which` call or a derived signal. */
  readonly expression?: Expression;
  /** Maps each possible signal value to a target. Other values have no target in the lab. */
  readonly choices: Readonly<Record<string, FaultTarget>>;
}

/** Returns every target that a fault may have, including all choices of a live target. */
export function getPossibleTargets({ target, live }: Pick<PlannedFault, 'target' | 'live'>): readonly FaultTarget[] {
  return [target, ...Object.values(live?.choices ?? {})];
}

/**
 * The result of a random target selection such as `link: {pick: 1, of: [a, b, c]}`. `names` lists the chosen
 * candidates.
 */
export interface PickedTarget {
  readonly key: string;
  readonly names: readonly string[];
  /** The number of candidates. */
  readonly of: number;
}
