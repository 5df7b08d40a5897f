import type { WireDirection } from '../desired-state/desired-effect.ts';

/** Where a fault of a step acts, once the plan has resolved it. */
export interface FaultTarget {
  /** wire faults: the directions that it acts on */
  readonly directions: readonly WireDirection[];
  /** faults that act on interfaces of nodes (admin-down): the endpoints `node:interface` */
  readonly endpoints: readonly string[];
  /** faults that act on whole nodes (kill, node-stop): their names */
  readonly nodes?: readonly string[];
}

/** A fault of the plan: kind, checked parameters (canonical units), target. Plain JSON. */
export interface PlannedFault {
  readonly kind: string;
  readonly params: unknown;
  /** nothing, where `live` says it at the moment of injection */
  readonly target: FaultTarget;
  /** a target that a signal names when the fault is injected */
  readonly live?: LiveTarget;
  /** what chance has decided of the target, when the plan was made */
  readonly picked?: readonly PickedTarget[];
  /** of a fault taken over from another run: the seed and the place in its step by which its bursts were drawn there */
  readonly drawnAs?: { readonly seed: number; readonly index: number };
}

/** `end: {now: gw.master}` */
export interface LiveTarget {
  /** the key that it stands under */
  readonly key: string;
  readonly signal: string;
  /** what the signal can be, and what that means; other values mean nothing in the lab */
  readonly choices: Readonly<Record<string, FaultTarget>>;
}

/** Where it may act: a target that a signal names is any of its choices. */
export function getPossibleTargets({
  target,
  live,
}: Pick<PlannedFault, 'target' | 'live'>): readonly FaultTarget[] {
  return [target, ...Object.values(live?.choices ?? {})];
}

/** `link: {pick: 1, of: [a, b, c]}` */
export interface PickedTarget {
  readonly key: string;
  readonly names: readonly string[];
  /** out of how many */
  readonly of: number;
}
