import type { DevicePort } from './lab-network.ts';

/** What happens to the frames that leave an interface. */
export interface FrameDelivery {
  /** The wanted interfaces that at least some of the frames reach. */
  readonly ends: readonly DevicePort[];
  /** At least some of the frames reach none. */
  readonly loses: boolean;
  /** Names a construct on the path that is not understood. The other fields are then uncertain. */
  readonly unsupported?: string;
}

export const NOT_DELIVERED: FrameDelivery = { ends: [], loses: true };

/** Frames enter a construct, such as a tunnel, that may take them anywhere. */
export function untraceable(unsupported: string): FrameDelivery {
  return { ends: [], loses: false, unsupported };
}

/** Frames pass a construct that may drop them. It does not matter if they are lost anyway. */
export function mayDrop(delivery: FrameDelivery, unsupported: string | undefined): FrameDelivery {
  return unsupported === undefined || delivery.ends.length === 0
    ? delivery
    : { unsupported, ...delivery };
}

export function isCertain({ ends, loses, unsupported }: FrameDelivery): boolean {
  return ends.length > 0 && !loses && unsupported === undefined;
}

/** Each frame is copied to all of these paths. One copy that arrives is enough. */
export function mergeFloodedPaths(paths: readonly FrameDelivery[]): FrameDelivery {
  const certain = paths.filter(isCertain);
  if (certain.length > 0) return mergeBalancedPaths(certain);
  const possible = paths.filter(
    ({ ends, unsupported }) => ends.length > 0 || unsupported !== undefined,
  );
  return mergeBalancedPaths(possible);
}

/** Each of these paths gets some of the frames. */
export function mergeBalancedPaths(paths: readonly FrameDelivery[]): FrameDelivery {
  const unsupported = paths.find((path) => path.unsupported !== undefined)?.unsupported;
  const ends = new Map(paths.flatMap((path) => path.ends).map((end) => [end.device, end]));
  return {
    ends: [...ends.values()],
    loses: paths.length === 0 || paths.some(({ loses }) => loses),
    ...(unsupported !== undefined && { unsupported }),
  };
}
