import { joinFirst } from '../../../base/collections/lists.ts';
import { getOrCreate } from '../../../base/collections/maps.ts';
import type { InventoryEvent, InventoryRoute } from '../../../model/events/routing-events.ts';
import { isVendor } from '../vendor-nodes.ts';
import { listNodeInterfaces, type Topology } from '../../../model/topology/topology.ts';
import type { NetworkDevice } from '../../../base/net/node-network.ts';
import { ROUTE_TABLE, type RouteChange, type RoutesReport } from '../../../base/net/route.ts';
import type { ControlFrame } from '../decode/frame.ts';
import type { SetSignal } from '../observations.ts';
import { createLinkEndsLookup, getBridgeNames, listNodeNames, type LinkEndsLookup } from '../topology-queries.ts';
import { NodeInventory } from './node-inventory.ts';

/** Every interface has these addresses and routes, so they say nothing about a lab. */
const AUTOMATIC_PREFIX = /^(?:127\.|::1\/|fe80:|ff00:)/u;

const MAX_LISTED_DIFFERENCES = 3;

/** Turns route reports and VRRP advertisements into `inventory` events, and compares the lab with its initial state. */
export class InventoryReducer {
  readonly #id: string;
  readonly #set: SetSignal;
  readonly #emit: (tNs: number, event: InventoryEvent) => void;
  readonly #getLinkEnds: LinkEndsLookup;
  readonly #bridges: ReadonlySet<string>;
  readonly #topology: Topology;
  readonly #vendorNodes: ReadonlySet<string>;
  readonly #unreadNodes: Set<string>;
  readonly #devices = new Map<string, readonly NetworkDevice[]>();
  readonly #loggedAdverts = new Set<string>();
  readonly #nodes = new Map<string, NodeInventory>();

  constructor(id: string, topology: Topology, set: SetSignal, emit: (tNs: number, event: InventoryEvent) => void) {
    this.#id = id;
    this.#set = set;
    this.#emit = emit;
    this.#getLinkEnds = createLinkEndsLookup(topology);
    this.#bridges = new Set(getBridgeNames(topology));
    this.#topology = topology;
    this.#vendorNodes = new Set(listNodeNames(topology, isVendor));
    this.#unreadNodes = new Set(listNodeNames(topology, (node) => !isVendor(node)));
  }

  markReady(): void {
    for (const node of this.#nodes.values()) node.markReady();
  }

  /** Names the first addresses and routes that make `unchanged` or `restored` false. */
  explain(path: string): readonly string[] {
    if (path === `${this.#id}.known`) return [];
    const differences = [...this.#nodes]
      .filter(([, node]) => !(path === `${this.#id}.restored` ? node.isRestored : node.isUnchanged))
      .flatMap(([name, node]) => node.listDifferences().map((text) => `${name} ${text}`));
    return differences.length === 0 ? [] : [joinFirst(differences, MAX_LISTED_DIFFERENCES)];
  }

  onRoutes({ tNs, node, state, changes, network }: RoutesReport): void {
    if (this.#vendorNodes.has(node)) return;
    if (state === 'read') this.#unreadNodes.delete(node);
    else this.#unreadNodes.add(node);
    if (network !== undefined) this.#devices.set(node, this.#withoutManagement(node, network.devices));
    const devices = this.#devices.get(node) ?? [];
    const addresses = devices.flatMap(({ name, addresses }) =>
      addresses.filter((address) => !AUTOMATIC_PREFIX.test(address)).map((address) => ({ interface: name, address })),
    );
    const inventory = getOrCreate(this.#nodes, node, () => new NodeInventory());
    const addressTexts = addresses.map((each) => `${each.interface} ${each.address}`).sort();
    const hasNewAddresses = inventory.updateAddresses(addressTexts);
    const mtus = network && getMtus(devices);
    const hasNewMtus = mtus !== undefined && inventory.updateMtus(mtus);
    const lowerLayers = network && getLowerLayers(devices);
    const hasNewLayers = lowerLayers !== undefined && inventory.updateLowerLayers(lowerLayers);
    const routes = changes
      .flatMap((change) => toInventoryRoute(change, devices) ?? [])
      .filter(({ table, prefix, via }) => inventory.updateRoute(`${table} ${prefix}`, via));
    if (hasNewAddresses || hasNewMtus || hasNewLayers || routes.length > 0) {
      const changed = {
        ...(hasNewAddresses && { addresses }),
        ...(hasNewMtus && { mtus }),
        ...(hasNewLayers && { lowerLayers }),
        ...(routes.length > 0 && { routes }),
      };
      this.#emit(tNs, { type: 'inventory', observer: this.#id, node, ...changed });
    }
    const isKnown = this.#unreadNodes.size === 0;
    const nodes = [...this.#nodes.values()];
    const setAll = (name: string, isTrue: (inventory: NodeInventory) => boolean): void =>
      this.#set(`${this.#id}.${name}`, nodes.every(isTrue) && (isKnown || null), tNs);
    this.#set(`${this.#id}.known`, isKnown, tNs);
    setAll('unchanged', ({ isUnchanged }) => isUnchanged);
    setAll('restored', ({ isRestored }) => isRestored);
  }

  /** In an existing lab, Docker has chosen the management addresses, so the lab file does not identify them. */
  #withoutManagement(node: string, devices: readonly NetworkDevice[]): readonly NetworkDevice[] {
    const { attached, links } = this.#topology;
    if (attached === undefined || listNodeInterfaces(node, links).includes('eth0')) return devices;
    return devices.map((device) => (device.name === 'eth0' ? { ...device, addresses: [] } : device));
  }

  onFrame(frame: ControlFrame): void {
    const { body, stage, tNs } = frame;
    if (body.protocol !== 'vrrp' || stage !== 'in') return;
    const node = this.#getLinkEnds(frame)?.from.node;
    const vrrp = { group: body.vrid, addresses: body.addresses, intervalMs: body.advertIntervalMs };
    const key = JSON.stringify(this.#bridges.has(node ?? '') ? vrrp : [node, vrrp]);
    if (node === undefined || this.#loggedAdverts.has(key)) return;
    this.#loggedAdverts.add(key);
    this.#emit(tNs, { type: 'inventory', observer: this.#id, node, vrrp });
  }
}

function getMtus(devices: readonly NetworkDevice[]): Readonly<Record<string, number>> {
  const isLocal = ({ type }: NetworkDevice): boolean => ['loopback', 'dummy', 'vrf'].includes(type.kind);
  // The kernel gives each node unused tunnel interfaces, such as sit0. They are down.
  const isUnused = ({ type, isUp }: NetworkDevice): boolean => ['other', 'vxlan'].includes(type.kind) && !isUp;
  return Object.fromEntries(
    devices.flatMap((each) => (isLocal(each) || isUnused(each) ? [] : [[each.name, each.mtu]])),
  );
}

function getLowerLayers(devices: readonly NetworkDevice[]): NonNullable<InventoryEvent['lowerLayers']> {
  const active = devices.filter(({ isUp, bridgePort }) => isUp && bridgePort?.forwards !== false);
  const bonds = active.flatMap(({ name, index, type }) => {
    // MAC addresses are the same in every run, so a hash of them leaves nothing to chance.
    if (type.kind !== 'bond' || type.sharing !== 'spread') return [];
    const members = devices.filter(({ master, bondMember }) => master === index && bondMember?.sends === true);
    return members.length > 1 ? [[name, members.map((member) => member.name)] as const] : [];
  });
  const tunnels = active.flatMap(({ type }) =>
    type.kind === 'vxlan' && type.local !== null ? { vni: type.vni, local: type.local } : [],
  );
  return { bonds: Object.fromEntries(bonds), tunnels };
}

function toInventoryRoute(
  [table, prefix, route]: RouteChange,
  devices: readonly NetworkDevice[],
): InventoryRoute | undefined {
  if (table === ROUTE_TABLE.LOCAL || table === ROUTE_TABLE.RULES || AUTOMATIC_PREFIX.test(prefix)) return undefined;
  if (route === null) return { table, prefix, via: [] };
  const hops = route.hops.map(({ ifindex, gateway }) => {
    const name = devices.find(({ index }) => index === ifindex)?.name ?? `if${ifindex}`;
    return gateway === null ? name : `${name} ${gateway}`;
  });
  return { table, prefix, via: hops.length === 0 ? [route.action] : hops.sort() };
}
