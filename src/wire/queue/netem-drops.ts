import type { NetlinkSocket } from '../../linux/netlink/socket.ts';
import { decodeQdisc, getQdisc, type QdiscLocation } from '../../linux/rtnetlink/qdisc.ts';
import { markToBand } from '../../desired-state/steering.ts';

export interface NetemLocations {
  readonly allFrames: QdiscLocation;
  /** The child of the netem for all frames. */
  readonly child: QdiscLocation;
  readonly bands: readonly (readonly [band: number, location: QdiscLocation])[];
}

/** The drop counts so far. `bands` is keyed by the mark that steers frames to the band. */
export interface NetemDrops {
  readonly allFrames: number;
  readonly bands: ReadonlyMap<number, number>;
}

function bandToMark(band: number): number {
  return band - markToBand(0);
}

export function readNetemDrops(
  socket: NetlinkSocket,
  { allFrames, child, bands }: NetemLocations,
): NetemDrops {
  const locations = [allFrames, child, ...bands.map(([, location]) => location)];
  const [totalDrops = 0, childDrops = 0, ...bandDrops] = socket.get(
    locations.map(getQdisc),
    (message) => decodeQdisc(message).drops,
  );
  return {
    allFrames: totalDrops - childDrops,
    bands: new Map(bands.map(([band], k) => [bandToMark(band), bandDrops[k] ?? 0])),
  };
}
