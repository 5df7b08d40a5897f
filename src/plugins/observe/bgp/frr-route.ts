import { z } from 'zod';
import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import { getIpFamily } from '../../../base/net/ip-address.ts';
import type { SendDaemonCommand, DaemonQuery } from '../clients/daemon-session.ts';
import { DEFAULT_VRF_NAME, type NeighborRef } from '../peer-resolver.ts';
import { createUnknownFormatError, UnsupportedStateError } from '../unknown-reasons.ts';
import { NO_BGP_ROUTE, createWrongVrfError, type BgpRoute, type BgpRouteTarget } from './bgp-route.ts';

const flagSchema = z.boolean().default(false);
const pathSchema = z.object({
  aspath: z.object({ length: z.number(), string: z.string() }),
  /** Absent for a path that is kept only for its dampening history. */
  valid: flagSchema,
  removed: flagSchema,
  dampeningSuppressed: flagSchema,
  stale: flagSchema,
  sourced: flagSchema,
  aggregated: flagSchema,
  community: z.object({ string: z.string() }).optional(),
  bestpath: z.object({ overall: flagSchema }).optional(),
  /** The VRF that the path was leaked from. */
  nhVrfName: z.string().optional(),
  nexthops: z.array(z.object({ ip: z.string() })),
  peer: z.object({
    peerId: z.string(),
    interface: z.string().optional(),
    hostname: z.string().optional(),
  }),
});
type FrrBgpPath = z.infer<typeof pathSchema>;

const pathListSchema = z.object({ paths: z.array(pathSchema) });
const unicastPathsSchema = z.union([
  pathListSchema.transform(({ paths }) => paths),
  z.strictObject({}).transform(() => []),
]);
/** The paths, by route distinguisher. */
const vpnPathsSchema = z
  .record(z.string(), pathListSchema)
  .transform((tables) => Object.values(tables).flatMap(({ paths }) => paths));
const instancesSchema = z.object({ vrfs: z.record(z.string(), z.unknown()).default({}) });

async function queryJson<T>(sendCommand: SendDaemonCommand, command: string, schema: z.ZodType<T>): Promise<T> {
  const { data } = schema.safeParse(tryParseJson(await sendCommand(command)));
  if (data === undefined) throw createUnknownFormatError(command);
  return data;
}

const isUsable = ({ valid, removed, dampeningSuppressed }: FrrBgpPath): boolean =>
  valid && !removed && !dampeningSuppressed;
const isBest = ({ bestpath }: FrrBgpPath): boolean => bestpath?.overall === true;
const isStale = ({ stale, community }: FrrBgpPath): boolean =>
  stale || community?.string.split(' ').includes('llgr-stale') === true;
/**
 * Returns whether bgpd shows the path as local. This includes a path that was leaked from another VRF, even if a
 * neighbor sent it.
 */
const isLocal = ({ sourced, aggregated }: FrrBgpPath): boolean => sourced || aggregated;
const isLeaked = (path: FrrBgpPath): boolean => isLocal(path) && path.nhVrfName !== undefined;
const getNextHop = ({ nexthops }: FrrBgpPath): string => nexthops[0]?.ip ?? '';

function getSender(path: FrrBgpPath, vrf: string): NeighborRef | null {
  if (isLocal(path)) return null;
  const { peerId, interface: name, hostname } = path.peer;
  // An unnumbered neighbor loses its address when its session ends, but its stale paths remain.
  const hasAddress = /[1-9a-f]/.test(peerId) && /^[\d.:a-f]+$/.test(peerId);
  return { address: hasAddress ? peerId : undefined, interface: name, vrf, hostname };
}

/** Reads the route to one prefix from one bgpd at each poll. */
export class FrrRouteReader {
  readonly #target: BgpRouteTarget;
  /** Whether the prefix has ever been in the observed VRF. */
  #wasFound = false;
  #lastLeak: { readonly id: string; readonly sender: NeighborRef | null } | undefined;

  constructor(target: BgpRouteTarget) {
    this.#target = target;
  }

  readonly query: DaemonQuery<BgpRoute> = async (sendCommand) => {
    const { vrf = DEFAULT_VRF_NAME } = this.#target;
    const { vrfs } = await queryJson(sendCommand, 'show bgp vrfs json', instancesSchema);
    const vrfNames = Object.keys(vrfs);
    if (!vrfNames.includes(vrf) && vrf !== DEFAULT_VRF_NAME && !this.#wasFound) {
      throw new UnsupportedStateError(`has no BGP instance in the VRF '${vrf}'`);
    }
    const allPaths = vrfNames.includes(vrf) ? await this.#readPaths(sendCommand, vrf) : [];
    this.#wasFound ||= allPaths.length > 0;
    if (!this.#wasFound && this.#target.vrf === undefined) await this.#checkOtherVrfs(sendCommand, vrfNames);
    const paths = allPaths.filter(isUsable);
    if (paths.length === 0) return NO_BGP_ROUTE;
    const counts = { paths: paths.length, stalePathCount: await this.#countStale(sendCommand, paths) };
    const best = paths.find(isBest);
    if (best === undefined) return counts;
    const neighbor = isLeaked(best) ? await this.#findLeakSender(sendCommand, best) : getSender(best, vrf);
    return { ...counts, best: { asPathLength: best.aspath.length, neighbor } };
  };

  #readPaths(sendCommand: SendDaemonCommand, vrf: string): Promise<readonly FrrBgpPath[]> {
    const { prefix } = this.#target;
    const scope = vrf === DEFAULT_VRF_NAME ? '' : `vrf ${vrf} `;
    return queryJson(sendCommand, `show bgp ${scope}${getIpFamily(prefix)} unicast ${prefix} json`, unicastPathsSchema);
  }

  async #checkOtherVrfs(sendCommand: SendDaemonCommand, vrfNames: readonly string[]): Promise<void> {
    for (const name of vrfNames.filter((each) => each !== DEFAULT_VRF_NAME)) {
      const paths = await this.#readPaths(sendCommand, name);
      if (paths.length > 0) throw createWrongVrfError(this.#target.prefix, `the VRF '${name}'`);
    }
  }

  /**
   * Counts the stale paths. bgpd does not mark a path that was leaked from another VRF as stale, so its original is
   * checked. Returns null if the result is ambiguous.
   */
  async #countStale(sendCommand: SendDaemonCommand, paths: readonly FrrBgpPath[]): Promise<number | null> {
    let count = 0;
    for (const each of paths) {
      const originals = isLeaked(each) ? await this.#findOriginals(sendCommand, each) : [each];
      const [stale, ...others] = new Set(originals.map(isStale));
      if (stale === undefined || others.length > 0) return null;
      if (stale) count += 1;
    }
    return count;
  }

  /** Returns the paths that a leaked path may be a copy of, from its source VRF or from the VPN table. */
  async #findOriginals(sendCommand: SendDaemonCommand, leaked: FrrBgpPath): Promise<readonly FrrBgpPath[]> {
    const { prefix } = this.#target;
    const { nhVrfName: source = DEFAULT_VRF_NAME } = leaked;
    const vpnCommand = `show bgp ${getIpFamily(prefix)} vpn ${prefix} json`;
    const paths = [
      ...(await this.#readPaths(sendCommand, source)),
      ...(source === DEFAULT_VRF_NAME ? await queryJson(sendCommand, vpnCommand, vpnPathsSchema) : []),
    ].filter((each) => isUsable(each) && !isLeaked(each));
    const matching = paths.filter(
      (each) => getNextHop(each) === getNextHop(leaked) && each.aspath.string === leaked.aspath.string,
    );
    if (matching.length > 0) return matching.some(isBest) ? matching.filter(isBest) : matching;
    // No path matches, so a route policy has changed the leaked copy. Only a single candidate is unambiguous.
    return paths.length === 1 ? paths : [];
  }

  async #findLeakSender(sendCommand: SendDaemonCommand, leaked: FrrBgpPath): Promise<NeighborRef | null> {
    const { nhVrfName: source = DEFAULT_VRF_NAME } = leaked;
    const id = `${source} ${getNextHop(leaked)} ${leaked.aspath.string}`;
    const senders = (await this.#findOriginals(sendCommand, leaked)).map((each) => getSender(each, source));
    const [sender] = senders;
    // bgpd withdraws the leaked copy shortly after the original. Until then, keep the previous sender.
    if (sender === undefined && this.#lastLeak?.id === id) return this.#lastLeak.sender;
    if (sender === undefined || new Set(senders.map((each) => JSON.stringify(each))).size > 1) {
      throw new UnsupportedStateError(
        `has a path to ${this.#target.prefix} that was leaked from the VRF '${source}', and its sender was not found`,
      );
    }
    this.#lastLeak = { id, sender };
    return sender;
  }
}
