import type { NetlinkSocket } from '../../linux/netlink/socket.ts';
import { decodeQdisc, getQdisc, type QdiscLocation } from '../../linux/rtnetlink/qdisc.ts';
import { markToBand } from '../../desired-state/steering.ts';

/** Where the netems of a tree stand. */
export interface NetemLocations {
  readonly whole: QdiscLocation;
  /** what the netem for all frames leads to */
  readonly below: QdiscLocation;
  readonly bands: readonly (readonly [band: number, place: QdiscLocation])[];
}

/** Drops so far; `bands` by the mark that steers to them. */
export interface NetemDrops {
  readonly whole: number;
  readonly bands: ReadonlyMap<number, number>;
}

/** The other way round than bandOfMark. */
function bandToMark(band: number): number {
  return band - markToBand(0);
}

export function readNetemDrops(
  socket: NetlinkSocket,
  { whole, below, bands }: NetemLocations,
): NetemDrops {
  const locations = [whole, below, ...bands.map(([, location]) => location)];
  const [all = 0, inner = 0, ...bandDrops] = socket.get(
    locations.map(getQdisc),
    (message) => decodeQdisc(message).drops,
  );
  return {
    whole: all - inner,
    bands: new Map(bands.map(([band], k) => [bandToMark(band), bandDrops[k] ?? 0])),
  };
}
