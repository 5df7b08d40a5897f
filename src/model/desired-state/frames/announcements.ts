import type { CraftedFrame } from '../desired-effect.ts';
import { buildArpFrame } from './arp.ts';
import { encodeU16BE } from './ethernet.ts';
import { buildNeighborAdvert } from './neighbor-advert.ts';

/**
 * When each round of announcements is sent, counted from the arrival of the node. QEMU's defaults are five rounds, a
 * first pause of 50 ms, and 100 ms more for each further pause (net/announce.c).
 */
export const ANNOUNCEMENT_TIMES_NS: readonly number[] = [0, 50e6, 200e6, 450e6, 800e6];

export interface VlanTag {
  readonly id: number;
  /** The EtherType of the tag. */
  readonly protocol: number;
}

/** The interface that moves, or a VLAN, macvlan or bridge interface on top of it. */
export interface AnnouncedInterface {
  readonly mac: string;
  /** The VLAN tags of its frames on the link, outermost first. */
  readonly vlans: readonly VlanTag[];
  /** Without prefix lengths. */
  readonly addresses: readonly string[];
  /** Whether the interface forwards IPv6. */
  readonly isRouter: boolean;
}

/**
 * Builds one round of announcements: a gratuitous ARP request for each IPv4 address. An interface without IPv4 sends
 * neighbor advertisements instead. Link-local IPv6 addresses are the last resort, because nearly every interface has
 * one, and their announcements would pass a fault that drops ARP.
 */
export function buildAnnouncements(interfaces: readonly AnnouncedInterface[]): readonly CraftedFrame[] {
  const configured = interfaces.map((each) => ({
    ...each,
    addresses: each.addresses.filter((address) => !/^fe[89ab].:/u.test(address)),
  }));
  const frames = configured.flatMap(buildFrames);
  return frames.length > 0 ? frames : interfaces.flatMap(buildFrames);
}

function buildFrames({ mac, vlans, addresses, isRouter }: AnnouncedInterface): readonly CraftedFrame[] {
  const ipv4 = addresses.filter((address) => !address.includes(':'));
  const frames =
    ipv4.length > 0
      ? ipv4.map((ip) => buildArpFrame({ operation: 'request', senderMac: mac, senderIp: ip, targetIp: ip }))
      : addresses.map((address) => buildNeighborAdvert({ mac, address, isRouter }));
  return frames.map((frame) => addVlanTags(frame, vlans));
}

/** The length of the two MAC addresses, after which the tags follow. */
const TAG_OFFSET_DIGITS = 24;

function addVlanTags({ hex, bytes }: CraftedFrame, vlans: readonly VlanTag[]): CraftedFrame {
  const tags = Buffer.concat(vlans.flatMap(({ id, protocol }) => [encodeU16BE(protocol), encodeU16BE(id)]));
  return {
    hex: hex.slice(0, TAG_OFFSET_DIGITS) + tags.toString('hex') + hex.slice(TAG_OFFSET_DIGITS),
    bytes: bytes + tags.length,
  };
}
