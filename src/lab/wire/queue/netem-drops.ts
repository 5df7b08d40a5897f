import type { NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { decodeQdisc, getQdisc, type QdiscLocation } from '../../../base/linux/rtnetlink/qdisc.ts';
import { markToBand } from '../../../model/desired-state/steering.ts';

interface NetemLocation {
  readonly location: QdiscLocation;
  /** The qdisc directly below the netem qdisc, if there is one. */
  readonly child: QdiscLocation | undefined;
}

export interface NetemLocations {
  readonly allFrames: NetemLocation;
  readonly bands: readonly (NetemLocation & { readonly band: number })[];
}

/**
 * The number of frames that each netem qdisc has dropped so far. `bands` is keyed by the packet mark that steers frames
 * to the prio band.
 */
export interface NetemDrops {
  readonly allFrames: number;
  readonly bands: ReadonlyMap<number, number>;
}

export const NO_DROPS: NetemDrops = { allFrames: 0, bands: new Map() };

export function addDrops(earlier: NetemDrops, current: NetemDrops): NetemDrops {
  const bands = [...current.bands].map(([mark, drops]) => [mark, drops + (earlier.bands.get(mark) ?? 0)] as const);
  return { allFrames: earlier.allFrames + current.allFrames, bands: new Map(bands) };
}

function bandToMark(band: number): number {
  return band - markToBand(0);
}

/**
 * Reads the drop counters of a link direction's netem qdiscs. The kernel's counter for a parent includes its children,
 * so their drops are subtracted.
 */
export function readNetemDrops(socket: NetlinkSocket, { allFrames, bands }: NetemLocations): NetemDrops {
  const locations = [allFrames, ...bands].flatMap(({ location, child }) => (child ? [location, child] : [location]));
  const drops = socket.get(locations.map(getQdisc), (message) => decodeQdisc(message).drops);
  const getDrops = (location: QdiscLocation | undefined): number =>
    (location && drops[locations.indexOf(location)]) ?? 0;
  const getOwnDrops = ({ location, child }: NetemLocation): number => getDrops(location) - getDrops(child);
  return {
    allFrames: getOwnDrops(allFrames),
    bands: new Map(bands.map((netem) => [bandToMark(netem.band), getOwnDrops(netem)])),
  };
}
