import { getOrCreate } from '../../../base/collections/maps.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { ControlFrame } from '../../observe/decode/frame.ts';
import { getIpFamily } from '../../../base/net/ip-address.ts';
import { getLanIndexByLink } from '../../observe/topology-queries.ts';
import type { SetSignal } from '../../observe/observations.ts';
import { VrrpReducer } from '../../observe/vrrp/vrrp-reducer.ts';
import type { LinkNamespaceReport } from '../../../lab/wire/link-namespace.ts';
import type { ReactionListener, StartReactionCheck } from '../reaction.ts';
import type { VrrpAdvert } from '../wire/frames/vrrp.ts';

/** A router needs some time to read an advertisement and release the address. */
const REACTION_TIME_NS = 0.5e9;

/**
 * The times at which nodes acquired or released a VRRP group's virtual address, in time order. `holds` is true if the
 * node acquired it.
 */
type VirtualAddressChanges = { readonly tNs: number; readonly node: string; readonly holds: boolean }[];

/** Tracks the routers of the VRRP groups that rogue advertisements target. */
class VrrpRouterTracker implements ReactionListener {
  readonly #groups = new Map<
    string,
    { readonly reducer: VrrpReducer; readonly addressChanges: VirtualAddressChanges }
  >();
  /** The last advertised priority of each router, by LAN, VRID and IP version. */
  readonly #prioritiesByGroup = new Map<string, Map<string, number>>();
  readonly #lans: ReadonlyMap<string, number>;
  readonly #topology: Topology;

  constructor(topology: Topology) {
    this.#topology = topology;
    this.#lans = getLanIndexByLink(topology);
  }

  /**
   * Whether all routers were observed since the lab started. In an existing lab, a silent router may have been missed.
   */
  get hasObservedAllRouters(): boolean {
    return this.#topology.attached === undefined;
  }

  onReport(report: LinkNamespaceReport): void {
    for (const { reducer } of this.#groups.values()) {
      if (report.type === 'address') reducer.onAddress(report);
      else if (report.type === 'link') reducer.onLink(report);
    }
  }

  onFrame(frame: ControlFrame): void {
    const { body } = frame;
    if (body.protocol !== 'vrrp') return;
    this.getPriorities(body.vrid, body.source, frame.link).set(body.source, body.priority);
    for (const { reducer } of this.#groups.values()) reducer.onFrame(frame);
  }

  getPriorities(group: number, source: string, link: string): Map<string, number> {
    const key = `${String(this.#lans.get(link))} ${group} ${getIpFamily(source)}`;
    return getOrCreate(this.#prioritiesByGroup, key, () => new Map());
  }

  trackHolders({ group, source }: VrrpAdvert, link: string): VirtualAddressChanges {
    const family = getIpFamily(source);
    const key = `${link} ${group} ${family}`;
    const existing = this.#groups.get(key);
    if (existing !== undefined) return existing.addressChanges;
    const addressChanges: VirtualAddressChanges = [];
    const recordChange: SetSignal = (path, value, tNs) => {
      const [, node] = /^x\.holds\["(.*)"\]$/.exec(path) ?? [];
      if (node !== undefined && typeof value === 'boolean') addressChanges.push({ tNs, node, holds: value });
    };
    const reducer = new VrrpReducer('x', { group, family, on: link }, this.#topology, recordChange);
    this.#groups.set(key, { reducer, addressChanges });
    return addressChanges;
  }
}

/**
 * Verifies the `rogue-vrrp` fault. Counts the routers that were master when the fault started, and how many of them
 * released the virtual address. Both counts are 0 if no router of the group was ever seen. The result is null if no
 * master was expected to step down.
 * A pause in the master's advertisements would not be proof, because keepalived delays its next advertisement after
 * receiving one from another router, even one that it discards.
 */
export const verifyRogueVrrp: StartReactionCheck<VrrpAdvert> = (advert, { link }, getListener) => {
  const vrrpRouters = getListener(VrrpRouterTracker);
  const addressChanges = vrrpRouters.trackHolders(advert, link);
  return ({ fromNs, toNs }) => {
    if (toNs - fromNs < REACTION_TIME_NS) return null;
    const routers = vrrpRouters.getPriorities(advert.group, advert.source, link);
    const others = [...routers].filter(([router]) => router !== advert.source);
    if (others.length === 0) return vrrpRouters.hasObservedAllRouters ? { seen: 0, hit: 0 } : null;
    if (others.some(([, priority]) => priority >= advert.priority)) return null;
    const masters = new Set<string>();
    const formerMasters = new Set<string>();
    for (const { tNs, node, holds } of addressChanges) {
      if (tNs > toNs) break;
      if (tNs > fromNs) {
        if (!holds && masters.has(node)) formerMasters.add(node);
      } else if (holds) masters.add(node);
      else masters.delete(node);
    }
    return masters.size === 0 ? null : { seen: masters.size, hit: formerMasters.size };
  };
};
