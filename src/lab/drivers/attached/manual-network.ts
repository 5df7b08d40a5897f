import type { NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { getPrefixLength, isHostPrefix, toHostAddress } from '../../../base/net/ip-prefix.ts';
import { listPermanentAddresses } from '../../undo/network-state/addresses.ts';
import { isStaticProtocol } from '../../undo/network-state/messages.ts';
import { getNeighborAddress, saveNeighbors } from '../../undo/network-state/neighbors.ts';
import { listRoutes, type RouteMessage } from '../../undo/network-state/route-message.ts';
import { listRuleArguments, listStaticRules } from '../../undo/network-state/rules.ts';
import { getAddress, saveRoutes, toBase64 } from '../../undo/network-state/save.ts';
import type { SavedNetwork } from '../../undo/undo-action.ts';
import type { NodeInterfaces } from './node-interfaces.ts';
import { countMentions } from './startup-text.ts';

const LOOPBACK_INDEX = 1;
const MAIN_TABLE = 254;
/** zebra adds a permanent entry for this address to each interface with unnumbered BGP. */
const UNNUMBERED_NEIGHBOR = '169.254.0.1';

/** The addresses, static routes, rules and neighbors that a person or a script has added to a running node. */
export interface ManualNetwork {
  /** The part that chaos can add again after a boot. */
  readonly saved: SavedNetwork;
  /** The rest, such as 'address 10.0.0.1'. It depends on interfaces or next hops that a boot creates anew. */
  readonly lost: readonly string[];
}

/** Finds the part of the network configuration that the node's startup text does not name. */
export function readManualNetwork(
  socket: NetlinkSocket,
  { links, management, own }: NodeInterfaces,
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
  const isDockerRoute = ({ prefix, table, hops }: RouteMessage): boolean =>
    table === MAIN_TABLE && getPrefixLength(prefix) === 0 && hops.some((hop) => isManagement(hop.interfaceIndex));
  const addresses = Object.groupBy(
    listPermanentAddresses(socket).filter((body) => !isNamed(getAddress(body))),
    (body) => (survives(body.readUInt32LE(4)) ? 'saved' : 'lost'),
  );
  const routes = Object.groupBy(
    listRoutes(socket)
      .filter((route) => isStaticProtocol(route.protocol) && !isNamedRoute(route))
      .filter((route) => !isDockerRoute(route)),
    ({ hops, nextHopId }) =>
      nextHopId === 0 && hops.every(({ interfaceIndex }) => survives(interfaceIndex)) ? 'saved' : 'lost',
  );
  const neighbors = Object.groupBy(
    saveNeighbors(socket, new Set([...links, ...management, ...own].map(({ index }) => index))).filter(
      (body) => getNeighborAddress(body) !== UNNUMBERED_NEIGHBOR && !isNamed(getNeighborAddress(body)),
    ),
    (body) => (survives(body.readUInt32LE(4)) ? 'saved' : 'lost'),
  );
  const ruleCommands = startup.split('\n').filter((line) => /\bip\b.* rule /u.test(line));
  const rules = listStaticRules(socket).filter(
    (body) => !ruleCommands.some((line) => listRuleArguments(body).every((word) => countMentions(line, word) > 0)),
  );
  return {
    // A default route has often replaced Docker's, which a boot adds again.
    saved: {
      ...saveRoutes(routes.saved ?? []),
      addresses: (addresses.saved ?? []).map(toBase64),
      neighbors: (neighbors.saved ?? []).map(toBase64),
      rules: rules.map(toBase64),
      replacesRoutes: true,
    },
    lost: [
      ...(addresses.lost ?? []).map((body) => `address ${getAddress(body)}`),
      ...(routes.lost ?? []).map(
        ({ prefix, table }) => `route ${prefix}${table === MAIN_TABLE ? '' : ` table ${table}`}`,
      ),
      ...(neighbors.lost ?? []).map((body) => `neighbor ${getNeighborAddress(body)}`),
    ],
  };
}
