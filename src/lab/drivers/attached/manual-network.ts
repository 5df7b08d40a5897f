import type { NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { getPrefixLength, isHostPrefix, toHostAddress } from '../../../base/net/ip-prefix.ts';
import { listPermanentAddresses } from '../../undo/network-state/addresses.ts';
import { isStaticProtocol } from '../../undo/network-state/messages.ts';
import { listRoutes, type RouteMessage } from '../../undo/network-state/route-message.ts';
import { getAddress, saveRoutes, toBase64 } from '../../undo/network-state/save.ts';
import type { SavedNetwork } from '../../undo/undo-action.ts';
import type { NodeInterfaces } from './node-interfaces.ts';
import { countMentions } from './startup-text.ts';

const LOOPBACK_INDEX = 1;

/** The addresses and static routes that a person or a script has added to a running node. */
export interface ManualNetwork {
  /** The part that chaos can add again after a boot. */
  readonly saved: SavedNetwork;
  /** The rest, such as 'address 10.0.0.1'. It depends on interfaces or next hops that a boot creates anew. */
  readonly lost: readonly string[];
}

/** Finds the addresses and routes that the node's startup text does not name. */
export function readManualNetwork(
  socket: NetlinkSocket,
  { links, management }: NodeInterfaces,
  startup: string,
): ManualNetwork {
  const isNamed = (phrase: string): boolean => countMentions(startup, phrase) > 0;
  const isManagement = (index: number): boolean => management.some((each) => each.index === index);
  const survives = (index: number): boolean => index === LOOPBACK_INDEX || links.some((each) => each.index === index);
  const isNamedRoute = ({ prefix, hops }: RouteMessage): boolean => {
    const shortForm = getPrefixLength(prefix) === 0 ? 'default' : isHostPrefix(prefix) ? toHostAddress(prefix) : prefix;
    // A configuration file can have a gateway without a prefix.
    const hasPrefix = [prefix, shortForm].some(isNamed) || (shortForm === 'default' && isNamed('gateway'));
    return hasPrefix && hops.every(({ gateway }) => gateway === null || isNamed(gateway));
  };
  const addresses = Object.groupBy(
    listPermanentAddresses(socket).filter((body) => !isManagement(body.readUInt32LE(4)) && !isNamed(getAddress(body))),
    (body) => (survives(body.readUInt32LE(4)) ? 'saved' : 'lost'),
  );
  const routes = Object.groupBy(
    listRoutes(socket)
      .filter((route) => isStaticProtocol(route.protocol) && !isNamedRoute(route))
      .filter(({ hops }) => !hops.some(({ interfaceIndex }) => isManagement(interfaceIndex))),
    ({ hops, nextHopId }) =>
      nextHopId === 0 && hops.every(({ interfaceIndex }) => survives(interfaceIndex)) ? 'saved' : 'lost',
  );
  return {
    // A default route has often replaced Docker's, which a boot adds again.
    saved: {
      ...saveRoutes(routes.saved ?? []),
      addresses: (addresses.saved ?? []).map(toBase64),
      replacesRoutes: true,
    },
    lost: [
      ...(addresses.lost ?? []).map((body) => `address ${getAddress(body)}`),
      ...(routes.lost ?? []).map(({ prefix }) => `route ${prefix}`),
    ],
  };
}
