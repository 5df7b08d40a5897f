import type { DirectionState } from './direction-state.ts';
import type { FrameClass, Impairment, WireDirection } from './desired-effect.ts';

/**
 * Describes the traffic that the active faults block completely or copy to other links, in one link direction. Partial
 * loss is not included.
 */
export interface Obstacle extends WireDirection {
  /** The traffic classes that are dropped completely. The empty class matches all frames. */
  readonly lost: readonly FrameClass[];
  /** Classes that an impairment may block completely, such as a loss model that never recovers. */
  readonly mayBeLost: readonly FrameClass[];
  /** The link directions whose receivers also get a copy of each frame. */
  readonly copiedTo: readonly WireDirection[];
  /** The link direction whose receiver gets the frames instead, because a node has moved. */
  readonly redirectedTo?: WireDirection;
  /** Set if the sender is the node that has moved. */
  readonly isMovedNode?: true;
}

/** Returns one obstacle, or none if the direction carries every class of frames. */
export function findObstacles(state: DirectionState): readonly Obstacle[] {
  const { link, direction, cut, drops, impairRules, mirrorRules, redirects } = state;
  const lost = cut.length > 0 ? [{}] : drops.filter(({ ratio }) => ratio === 1).map(({ match }) => match);
  const mayBeLost = impairRules.filter(({ impairment }) => mayDropAllFrames(impairment)).map(({ match }) => match);
  const copiedTo = mirrorRules.map(({ to }) => to);
  const hasNoObstacle = lost.length + mayBeLost.length + copiedTo.length + redirects.length === 0;
  const [redirect] = redirects;
  const move = redirect && { redirectedTo: redirect.to, ...(redirect.movedNode && { isMovedNode: true as const }) };
  return hasNoObstacle ? [] : [{ link, direction, lost, mayBeLost, copiedTo, ...move }];
}

function mayDropAllFrames({ corruptRatio, gemodel, fourState }: Impairment): boolean {
  if (corruptRatio === 1) return true;
  if (gemodel?.lossBad === 1 && gemodel.r === 0) return true;
  if (gemodel?.lossGood === 1 && (gemodel.lossBad === 1 || gemodel.p === 0)) return true;
  return fourState?.p31 === 0 && (fourState.p32 === 0 || fourState.p23 === 1);
}
