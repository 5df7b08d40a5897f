import type { DevicePort } from './lab-network.ts';

/** The outcome for the frames that leave an interface. */
export interface FrameDelivery {
  /** The target interfaces that at least some of the frames reach. */
  readonly reachedPorts: readonly DevicePort[];
  /** Whether at least some of the frames reach no target. */
  readonly hasLoss: boolean;
  /** Names a network feature on the path that chaos cannot trace. The other fields are then uncertain. */
  readonly unsupportedFeature?: string;
}

export const NOT_DELIVERED: FrameDelivery = { reachedPorts: [], hasLoss: true };

/** Returns the outcome for frames whose destination chaos cannot trace, such as frames that enter a tunnel. */
export function createUntraceableDelivery(unsupported: string): FrameDelivery {
  return { reachedPorts: [], hasLoss: false, unsupportedFeature: unsupported };
}

/**
 * Marks a delivery as uncertain, because a feature such as a firewall may drop the frames. It has no effect if no
 * feature is named, or if the frames are lost anyway.
 */
export function withPossibleDrop(delivery: FrameDelivery, unsupported: string | undefined): FrameDelivery {
  return unsupported === undefined || delivery.reachedPorts.length === 0
    ? delivery
    : { unsupportedFeature: unsupported, ...delivery };
}

export function isCertainlyDelivered({ reachedPorts, hasLoss, unsupportedFeature }: FrameDelivery): boolean {
  return reachedPorts.length > 0 && !hasLoss && unsupportedFeature === undefined;
}

/** Merges paths that each get a copy of every frame. One copy that arrives is enough. */
export function mergeFloodedPaths(paths: readonly FrameDelivery[]): FrameDelivery {
  const certain = paths.filter(isCertainlyDelivered);
  if (certain.length > 0) return mergeBalancedPaths(certain);
  const possible = paths.filter(
    ({ reachedPorts, unsupportedFeature }) => reachedPorts.length > 0 || unsupportedFeature !== undefined,
  );
  return mergeBalancedPaths(possible);
}

/** Merges paths that each get some of the frames. */
export function mergeBalancedPaths(paths: readonly FrameDelivery[]): FrameDelivery {
  const unsupported = paths.find((path) => path.unsupportedFeature !== undefined)?.unsupportedFeature;
  const ends = new Map(paths.flatMap((path) => path.reachedPorts).map((end) => [end.device, end]));
  return {
    reachedPorts: [...ends.values()],
    hasLoss: paths.length === 0 || paths.some(({ hasLoss }) => hasLoss),
    ...(unsupported !== undefined && { unsupportedFeature: unsupported }),
  };
}
