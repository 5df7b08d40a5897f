import { summarizeNames } from '../aggregate-signal.ts';
import { withMonotonicTime, type AddressObservation, type LinkObservation, type SetSignal } from '../observations.ts';
import { setMembership } from '../set-membership.ts';
import { instancePath, splitSignalPath } from '../signal-path.ts';
import type { NeighborEntry } from '../tables/neighbor-entries.ts';
import type { TableReducer } from '../tables/table-mirror.ts';
import { AddressOwners } from './address-owners.ts';

interface HostNeighborCache {
  readonly host: string;
  /** The MAC address that the host has cached for the IP address, by interface. */
  readonly macs: Map<string, string>;
  /** Like `macs`, but including deleted entries. An entry may fail or expire before it moves to a new MAC address. */
  readonly lastMacs: Map<string, string>;
  /** The number of times that the host learned a different MAC address. Null if some changes may have been missed. */
  moves: number | null;
}

/**
 * Compares the hosts' neighbor cache entries for one IP address with the holders, which are the nodes that really have
 * the address. A host is "misled" if its entry points to a node that is not a holder.
 */
export class NeighborCacheReducer implements TableReducer<NeighborEntry> {
  readonly #id: string;
  readonly #address: string;
  readonly #setSignal: SetSignal;
  readonly #owners: AddressOwners;
  readonly #caches: ReadonlyMap<string, HostNeighborCache>;
  readonly #knownCaches = new Set<HostNeighborCache>();
  readonly #misledCaches = new Set<HostNeighborCache>();
  #holders: ReadonlySet<string> = new Set();
  #wasHeld = false;
  #totalMoveCount: number | null = 0;

  constructor(id: string, address: string, hosts: readonly string[], set: SetSignal) {
    this.#id = id;
    this.#address = address;
    this.#setSignal = withMonotonicTime(set);
    this.#owners = new AddressOwners(address);
    this.#caches = new Map(hosts.map((host) => [host, { host, macs: new Map(), lastMacs: new Map(), moves: 0 }]));
  }

  onLink(report: LinkObservation): void {
    this.#owners.onLink(report);
    this.#onOwnersChanged(report.tNs);
  }

  onAddress(report: AddressObservation): void {
    this.#owners.onAddress(report);
    this.#onOwnersChanged(report.tNs);
  }

  onEntry(host: string, { key, address, mac, present }: NeighborEntry, tNs: number): void {
    const cache = this.#caches.get(host);
    if (cache === undefined || address !== this.#address) return;
    if (present) {
      if ((cache.lastMacs.get(key) ?? mac) !== mac) this.#countMove(cache);
      cache.macs.set(key, mac);
      cache.lastMacs.set(key, mac);
    } else cache.macs.delete(key);
    if (this.#knownCaches.has(cache)) this.#publish([cache], tNs);
  }

  onSynced(host: string, tNs: number): void {
    const cache = this.#caches.get(host);
    if (cache === undefined) return;
    this.#knownCaches.add(cache);
    this.#publish([cache], tNs);
  }

  onOutOfSync(host: string, tNs: number): void {
    const cache = this.#caches.get(host);
    if (cache === undefined) return;
    this.#knownCaches.delete(cache);
    cache.moves = null;
    this.#totalMoveCount = null;
    const names = ['conflict', 'misled', 'moves', instancePath('owner', host), instancePath('moves', host)];
    for (const name of names) this.#setSignal(`${this.#id}.${name}`, null, tNs);
  }

  explainAbsence(path: string): string | undefined {
    const [name, host] = splitSignalPath(path);
    if (!['conflict', 'owner', 'misled', 'moves'].includes(name)) return undefined;
    const resolvers = [...this.#caches.values()].filter(({ lastMacs }) => lastMacs.size > 0).map((cache) => cache.host);
    if (!this.#wasHeld && resolvers.length === 0) return `no node ever had the address ${this.#address}`;
    if (name === 'conflict' || name === 'owner') return undefined;
    if (host !== undefined) return resolvers.includes(host) ? undefined : `${host} never resolved ${this.#address}`;
    return resolvers.length > 0 ? undefined : `no observed host ever resolved ${this.#address}`;
  }

  #countMove(cache: HostNeighborCache): void {
    if (cache.moves !== null) cache.moves += 1;
    if (this.#totalMoveCount !== null) this.#totalMoveCount += 1;
  }

  #onOwnersChanged(tNs: number): void {
    this.#holders = this.#owners.getHolders();
    this.#wasHeld ||= this.#holders.size > 0;
    this.#publish(this.#knownCaches, tNs);
  }

  #publish(changed: Iterable<HostNeighborCache>, tNs: number): void {
    for (const cache of changed) {
      const macs = [...cache.macs.values()];
      // A node that has the address itself does not use its outdated cache entry to send packets.
      const isMisled = !this.#holders.has(cache.host) && macs.some((mac) => this.#findHoldersWithMac(mac).length === 0);
      setMembership(this.#misledCaches, cache, isMisled);
      const owner = summarizeNames(macs.flatMap((mac) => this.#findOwners(mac)));
      this.#setSignal(instancePath(`${this.#id}.owner`, cache.host), owner, tNs);
      this.#setSignal(instancePath(`${this.#id}.moves`, cache.host), cache.moves, tNs);
    }
    if (this.#knownCaches.size < this.#caches.size) return;
    this.#setSignal(`${this.#id}.conflict`, this.#isConflict(), tNs);
    this.#setSignal(`${this.#id}.misled`, this.#misledCaches.size, tNs);
    this.#setSignal(`${this.#id}.moves`, this.#totalMoveCount, tNs);
  }

  #findHoldersWithMac(mac: string): readonly string[] {
    return this.#owners.getNodesWithMac(mac).filter((node) => this.#holders.has(node));
  }

  /**
   * Returns the nodes that own a MAC address. If several share a virtual MAC address, those with the IP address take
   * precedence.
   */
  #findOwners(mac: string): readonly string[] {
    const candidateLists = [
      this.#findHoldersWithMac(mac),
      this.#owners.getNodesWithMac(mac),
      this.#owners.getNodesThatHadMac(mac),
    ];
    return candidateLists.find(({ length }) => length > 0) ?? ['other'];
  }

  #isConflict(): boolean {
    if (this.#holders.size > 0) return this.#holders.size > 1 || this.#misledCaches.size > 0;
    return new Set([...this.#misledCaches].flatMap(({ macs }) => [...macs.values()])).size > 1;
  }
}
