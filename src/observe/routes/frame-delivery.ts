import type { DevicePort } from './lab-network.ts';

/** The outcome for the frames that leave an interface. */
export interface FrameDelivery {
  /** The target interfaces that at least some of the frames reach. */
  readonly reachedPorts: readonly DevicePort[];
  /** Whether at least some of the frames reach no target. */
  readonly hasLoss: boolean;
  /** Names an unsupported construct on the path. The other fields are then uncertain. */
  readonly unsupportedFeature?: string;
}

export const NOT_DELIVERED: FrameDelivery = { reachedPorts: [], hasLoss: true };

/** Returns the outcome for frames that enter a construct, such as a tunnel, that may take them anywhere. */
export function createUntraceableDelivery(unsupported: string): FrameDelivery {
  return { reachedPorts: [], hasLoss: false, unsupportedFeature: unsupported };
}

/** Marks frames that pass a construct that may drop them. This has no effect if they are lost anyway. */
export function withPossibleDrop(
  delivery: FrameDelivery,
  unsupported: string | undefined,
): FrameDelivery {
  return unsupported === undefined || delivery.reachedPorts.length === 0
    ? delivery
    : { unsupportedFeature: unsupported, ...delivery };
}

export function isCertainlyDelivered({
  reachedPorts,
  hasLoss,
  unsupportedFeature,
}: FrameDelivery): boolean {
  return reachedPorts.length > 0 && !hasLoss && unsupportedFeature === undefined;
}

/** Merges paths that each get a copy of every frame. One copy that arrives is enough. */
export function mergeFloodedPaths(paths: readonly FrameDelivery[]): FrameDelivery {
  const certain = paths.filter(isCertainlyDelivered);
  if (certain.length > 0) return mergeBalancedPaths(certain);
  const possible = paths.filter(
    ({ reachedPorts, unsupportedFeature }) =>
      reachedPorts.length > 0 || unsupportedFeature !== undefined,
  );
  return mergeBalancedPaths(possible);
}

/** Merges paths that each get some of the frames. */
export function mergeBalancedPaths(paths: readonly FrameDelivery[]): FrameDelivery {
  const unsupported = paths.find(
    (path) => path.unsupportedFeature !== undefined,
  )?.unsupportedFeature;
  const ends = new Map(paths.flatMap((path) => path.reachedPorts).map((end) => [end.device, end]));
  return {
    reachedPorts: [...ends.values()],
    hasLoss: paths.length === 0 || paths.some(({ hasLoss }) => hasLoss),
    ...(unsupported !== undefined && { unsupportedFeature: unsupported }),
  };
}
