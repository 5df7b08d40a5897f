import { unique } from '../../base/collections/lists.ts';
import type { WireDirection } from '../../model/desired-state/desired-effect.ts';
import type { SelectedKey } from './target-selector.ts';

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
  /** Empty if `roles` selects the target at injection time. */
  readonly target: FaultTarget;
  /** A target that is selected when the step starts. The engine then resolves the fault. */
  readonly roles?: RoleTarget;
  /** The targets that the planner chose at random, for a target written with `pick`. */
  readonly picked?: readonly PickedTarget[];
  /**
   * Set if the fault was copied from another run. Holds that run's seed and the fault's index in its step, so that the
   * copy generates the same random loss bursts.
   */
  readonly drawnAs?: { readonly seed: number; readonly index: number };
}

/** A target that depends on the state of the run, such as `{now: gw.master}` or `{hit-by: cut}`. */
export interface RoleTarget {
  /** The keys to select. A key that is a parameter has a placeholder in the fault's `params`. */
  readonly keys: readonly SelectedKey[];
  /** The other target keys of the fault. */
  readonly written: Readonly<Record<string, unknown>>;
  /** The names that the planner picked for other keys. */
  readonly chosen: Readonly<Record<string, readonly string[]>>;
  /** Contains every target that may be selected. */
  readonly possible: FaultTarget;
  /** Replaces `written` in the converted plan of an older run, which has only the resolved target for each name. */
  readonly targetsByName?: Readonly<Record<string, FaultTarget>>;
  /** The names that the selectors chose. It is set after the fault has been resolved. */
  readonly selected?: readonly string[];
}

/** Returns targets that together contain everything that a fault may affect. */
export function getPossibleTargets({ target, roles }: PlannedFault): readonly FaultTarget[] {
  return [target, ...(roles ? [roles.possible] : [])];
}

export function mergeTargets(targets: readonly FaultTarget[]): FaultTarget {
  const directions = targets.flatMap((target) => target.directions);
  const nodes = unique(targets.flatMap((target) => target.nodes ?? []));
  return {
    directions: [...new Map(directions.map((each) => [`${each.link} ${each.direction}`, each])).values()],
    endpoints: unique(targets.flatMap(({ endpoints }) => endpoints)),
    ...(nodes.length > 0 && { nodes }),
  };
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
