import { attribute, encodeU32, type NetlinkRequest } from '../../../base/linux/netlink/message.ts';
import type { NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import {
  changeLink,
  decodeLink,
  decodeLinkKind,
  decodeVeth,
  dumpLinks,
  IFLA,
  setLinkUp,
} from '../../../base/linux/rtnetlink/link.ts';

/** Interfaces are identified by name, because a boot creates some of them anew. */
export interface LinkSettings {
  readonly name: string;
  readonly mtu: number;
  readonly isUp: boolean;
  readonly master?: string;
}

interface CurrentLink extends LinkSettings {
  readonly index: number;
  readonly kind: string;
}

/** Returns the interfaces in the order of their creation, so a VLAN follows its parent. */
export function listLinkSettings(socket: NetlinkSocket): readonly CurrentLink[] {
  const links = socket.dump(dumpLinks(), (message) => ({
    ...decodeLink(message),
    mtu: decodeVeth(message).mtu,
    kind: decodeLinkKind(message),
  }));
  return links
    .toSorted((a, b) => a.index - b.index)
    .map(({ index, name, kind, mtu, adminUp, master }) => {
      const masterName = links.find((each) => each.index === master)?.name;
      return { index, name, kind, mtu, isUp: adminUp, ...(masterName !== undefined && { master: masterName }) };
    });
}

/**
 * Returns requests for the settings that differ. A missing interface is skipped.
 * @param faultTargets the interfaces that a fault may be holding down
 */
export function buildLinkRequests(
  socket: NetlinkSocket,
  saved: readonly LinkSettings[],
  faultTargets: readonly string[],
): readonly NetlinkRequest[] {
  const links = new Map(listLinkSettings(socket).map((link) => [link.name, link]));
  return saved.flatMap(({ name, mtu, isUp, master }) => {
    const link = links.get(name);
    if (link === undefined) return [];
    const set = (label: string, type: number, value: number): NetlinkRequest =>
      changeLink(`the ${label} of ${name}`, link.index, [attribute(type, encodeU32(value))]);
    const newMaster = master === undefined || master === link.master ? undefined : links.get(master);
    const shouldBeUp = isUp && (link.isUp || !faultTargets.includes(name));
    // A bond only accepts a port that is down.
    const joinsBond = newMaster?.kind === 'bond';
    return [
      ...(joinsBond ? [setLinkUp(link.index, false, name)] : []),
      ...(newMaster ? [set('master', IFLA.MASTER, newMaster.index)] : []),
      ...(mtu === link.mtu ? [] : [set('MTU', IFLA.MTU, mtu)]),
      ...(joinsBond || shouldBeUp !== link.isUp ? [setLinkUp(link.index, shouldBeUp, name)] : []),
    ];
  });
}
