import type { DevicePort } from './lab-network.ts';

/** The outcome for the frames that leave an interface. */
export interface FrameDelivery {
  /** The target interfaces that at least some of the frames reach. */
  readonly ends: readonly DevicePort[];
  /** Whether at least some of the frames reach no target. */
  readonly hasLoss: boolean;
  /** Names an unsupported construct on the path. The other fields are then uncertain. */
  readonly unsupported?: string;
}

export const NOT_DELIVERED: FrameDelivery = { ends: [], hasLoss: true };

/** Returns the outcome for frames that enter a construct, such as a tunnel, that may take them anywhere. */
export function untraceable(unsupported: string): FrameDelivery {
  return { ends: [], hasLoss: false, unsupported };
}

/** Marks frames that pass a construct that may drop them. This has no effect if they are lost anyway. */
export function mayDrop(delivery: FrameDelivery, unsupported: string | undefined): FrameDelivery {
  return unsupported === undefined || delivery.ends.length === 0
    ? delivery
    : { unsupported, ...delivery };
}

export function isCertain({ ends, hasLoss, unsupported }: FrameDelivery): boolean {
  return ends.length > 0 && !hasLoss && unsupported === undefined;
}

/** Merges paths that each get a copy of every frame. One copy that arrives is enough. */
export function mergeFloodedPaths(paths: readonly FrameDelivery[]): FrameDelivery {
  const certain = paths.filter(isCertain);
  if (certain.length > 0) return mergeBalancedPaths(certain);
  const possible = paths.filter(
    ({ ends, unsupported }) => ends.length > 0 || unsupported !== undefined,
  );
  return mergeBalancedPaths(possible);
}

/** Merges paths that each get some of the frames. */
export function mergeBalancedPaths(paths: readonly FrameDelivery[]): FrameDelivery {
  const unsupported = paths.find((path) => path.unsupported !== undefined)?.unsupported;
  const ends = new Map(paths.flatMap((path) => path.ends).map((end) => [end.device, end]));
  return {
    ends: [...ends.values()],
    hasLoss: paths.length === 0 || paths.some(({ hasLoss }) => hasLoss),
    ...(unsupported !== undefined && { unsupported }),
  };
}
