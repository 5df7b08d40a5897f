import { getIpFamily } from '../../../base/net/ip-address.ts';
import { readBirdField, parseBirdInstances, SHOW_PROTOCOLS, type BirdInstance } from '../clients/bird/bird-dialect.ts';
import type { DaemonQuery } from '../clients/daemon-session.ts';
import { DEFAULT_VRF_NAME, type NeighborRef } from '../peer-resolver.ts';
import { createUnknownFormatError, UnsupportedStateError } from '../unknown-reasons.ts';
import { NO_BGP_ROUTE, createWrongVrfError, type BgpRoute, type BgpRouteTarget } from './bgp-route.ts';
import { parseBirdNeighbor } from './bird-bgp.ts';

/** BIRD keeps the routes of all protocols in one table. These sources are the router's local routes. */
const LOCAL_SOURCE = /^(?:static|device|inherit|aggregated)/;
const IGP_SOURCE = /^(?:OSPF|RIP|Babel)/;
/** Matches '10.0.0.0/24 unicast [uplink 12:00:00.000 from 10.0.1.2] * (100)'. Only the first route shows the prefix. */
const ROUTE_FIRST_LINE = /^\S* +(\w+) \[(\S+) .*?(?: from (\S+))?\]( [*!])?/;
/** Matches '(100s)' or '(100s/10)', which mean that the route has the LLGR_STALE community. */
const LONG_LIVED_STALE = /^.*\(\d+-?s[/)]/;

interface BirdBgpPath {
  readonly isBest: boolean;
  readonly isStale: boolean | null;
  readonly asPathLength: number;
  readonly neighbor: NeighborRef | null;
}

/**
 * Parses the routes of one table from the response to `show route PREFIX all`.
 * @param instances all protocol instances of the router
 * @throws UnsupportedStateError
 */
function parseBirdRoute(table: string, instances: readonly BirdInstance[]): BgpRoute {
  const routes = table.split(/\n(?!\t)/).filter((text) => text.trim() !== '');
  const paths = routes.flatMap((text) => parsePath(text, instances) ?? []);
  if (paths.length === 0) return NO_BGP_ROUTE;
  const best = paths.find(({ isBest }) => isBest || paths.length === 1);
  if (best === undefined) {
    throw new UnsupportedStateError('prefers a route of another protocol, which hides its best BGP path');
  }
  const stale = paths.map(({ isStale }) => isStale);
  return {
    paths: paths.length,
    stalePathCount: stale.includes(null) ? null : stale.filter(Boolean).length,
    best: { neighbor: best.neighbor, asPathLength: best.asPathLength },
  };
}

/** BIRD 2 writes 'Type' and 'BGP.as_path'. BIRD 3 writes 'source' and 'bgp_path'. */
function parsePath(text: string, instances: readonly BirdInstance[]): BirdBgpPath | undefined {
  const [, destination, protocol, from, bestMarker] = ROUTE_FIRST_LINE.exec(text) ?? [];
  const source = readBirdField(text, '(?:Type|source)');
  if (destination === undefined || source === undefined) throw createUnknownFormatError('show route');
  if (IGP_SOURCE.test(source)) return undefined;
  const isBest = bestMarker !== undefined;
  const asPath = readBirdField(text, '(?:BGP\\.as_path|bgp_path)');
  const asPathLength = getAsPathLength(asPath ?? '');
  if (LOCAL_SOURCE.test(source)) return { isBest, isStale: false, asPathLength, neighbor: null };
  if (!source.startsWith('BGP')) {
    throw new UnsupportedStateError(`has a route from the unknown source '${source.replace(/ .*/, '')}'`);
  }
  if (asPath === undefined) throw createUnknownFormatError('show route');
  // The next hop does not resolve.
  if (destination === 'unreachable') return undefined;
  const session = instances.find(({ name }) => name === protocol);
  // BIRD names the sender only if it differs from the next hop.
  const address = from ?? /^\tvia (\S+)/m.exec(text)?.[1];
  const neighbor = (session && parseBirdNeighbor(session)) ?? { address };
  return {
    isBest,
    isStale: LONG_LIVED_STALE.test(text) || isRetainedByGracefulRestart(session),
    asPathLength,
    neighbor,
  };
}

/** BIRD does not mark the routes that graceful restart retains. They are stale while their session is down. */
function isRetainedByGracefulRestart(session: BirdInstance | undefined): boolean | null {
  if (session === undefined) return null;
  if (!session.text.includes('Neighbor graceful restart active')) return false;
  // The session is up again, but it is unknown whether the neighbor has resent the route.
  return readBirdField(session.text, 'BGP state') === 'Established' ? null : true;
}

/**
 * An AS set such as '{1 2}' counts as one hop (RFC 4271 9.1.2.2). A confederation segment such as '(1 2)' counts as
 * none (RFC 5065 5.3).
 */
function getAsPathLength(asPath: string): number {
  if (asPath.includes('...')) throw new UnsupportedStateError('truncates the AS path, which is too long');
  return asPath.replace(/\(.*?\)/g, '').match(/\{.*?\}|\d+/g)?.length ?? 0;
}

/** Returns the routes of each non-empty table. BIRD 3 also prints the headings of empty tables. */
function splitTables(response: string): ReadonlyMap<string, string> | undefined {
  const [before = '', ...parts] = response.replace(/^Network not found$/gm, '').split(/^Table (\S+):$/m);
  if (before.trim() !== '') return undefined;
  const tables = new Map<string, string>();
  for (let index = 0; index < parts.length; index += 2) {
    const [name = '', routes = ''] = parts.slice(index, index + 2);
    if (routes.trim() !== '') tables.set(name, routes);
  }
  return tables;
}

/** Reads the route to one prefix from one BIRD daemon at each poll. */
export class BirdRouteReader {
  readonly #target: BgpRouteTarget;
  /** Whether the prefix has ever been in the observed table. */
  #wasFound = false;

  constructor(target: BgpRouteTarget) {
    this.#target = target;
  }

  readonly query: DaemonQuery<BgpRoute> = async (sendCommand) => {
    const { prefix, vrf } = this.#target;
    const instances = parseBirdInstances(await sendCommand(SHOW_PROTOCOLS));
    const name = this.#findTableName(instances);
    const command = `show route ${prefix} table all all`;
    const tables = splitTables(await sendCommand(command));
    if (tables === undefined) throw createUnknownFormatError(command);
    const table = tables.get(name);
    this.#wasFound ||= table !== undefined;
    if (table !== undefined) return parseBirdRoute(table, instances);
    const [other] = tables.keys();
    if (other !== undefined && vrf === undefined && !this.#wasFound) {
      throw createWrongVrfError(prefix, `the table '${other}'`);
    }
    return NO_BGP_ROUTE;
  };

  /**
   * Returns the name of the routing table to read. In BIRD, a VRF is a property of a protocol and not of a table. This
   * method therefore finds the table that the VRF's protocols use.
   */
  #findTableName(instances: readonly BirdInstance[]): string {
    const { prefix, vrf = DEFAULT_VRF_NAME } = this.#target;
    const family = getIpFamily(prefix);
    if (vrf === DEFAULT_VRF_NAME) return family === 'ipv4' ? 'master4' : 'master6';
    const channel = new RegExp(`^ +Channel ${family}\\n(?: {4}.*\\n)*? +Table: +(\\S+)`, 'gm');
    const getTables = (selected: readonly BirdInstance[]): readonly string[] => [
      ...new Set(selected.flatMap(({ text }) => [...text.matchAll(channel)].map(([, name = '']) => name))),
    ];
    const [table, ...others] = getTables(instances.filter(({ text }) => readBirdField(text, 'VRF') === vrf));
    if (table !== undefined && others.length === 0) return table;
    if (getTables(instances).includes(vrf)) return vrf;
    throw new UnsupportedStateError(
      table === undefined
        ? `has no ${family} protocol in a VRF or table named '${vrf}'`
        : `uses several tables in the VRF '${vrf}'. Set \`vrf\` to one of ${[table, ...others].join(', ')}`,
    );
  }
}
