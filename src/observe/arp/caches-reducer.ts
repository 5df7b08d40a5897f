import { inOrder, type AddressSeen, type LinkSeen, type SetSignal } from '../seen.ts';
import { instance } from '../signal-path.ts';
import type { TableReducer } from '../tables/table-mirror.ts';
import { soleName, type NeighborSeen } from './neighbor-seen.ts';
import { Owners } from './owners.ts';

interface Cache {
  readonly host: string;
  /** the MAC address that it has for the address, by interface */
  readonly macs: Map<string, string>;
  /** the same with those that it has forgotten: a move may come by way of no answer */
  readonly lastMacs: Map<string, string>;
  /** null: some may have been missed */
  moves: number | null;
}

/** What the neighbour caches of hosts say of one address, held against who has it. */
export class CachesReducer implements TableReducer<NeighborSeen> {
  readonly #id: string;
  readonly #address: string;
  readonly #set: SetSignal;
  readonly #owners: Owners;
  readonly #caches: ReadonlyMap<string, Cache>;
  readonly #known = new Set<Cache>();
  readonly #misled = new Set<Cache>();
  #holders: ReadonlySet<string> = new Set();
  #moves: number | null = 0;

  constructor(id: string, address: string, hosts: readonly string[], set: SetSignal) {
    this.#id = id;
    this.#address = address;
    this.#set = inOrder(set);
    this.#owners = new Owners(address);
    this.#caches = new Map(
      hosts.map((host) => [host, { host, macs: new Map(), lastMacs: new Map(), moves: 0 }]),
    );
  }

  onLink(seen: LinkSeen): void {
    this.#owners.onLink(seen);
    this.#ownersChanged(seen.tNs);
  }

  onAddress(seen: AddressSeen): void {
    this.#owners.onAddress(seen);
    this.#ownersChanged(seen.tNs);
  }

  onEntry(host: string, { key, address, mac, present }: NeighborSeen, tNs: number): void {
    const cache = this.#caches.get(host);
    if (cache === undefined || address !== this.#address) return;
    if (present) {
      if ((cache.lastMacs.get(key) ?? mac) !== mac) this.#countMove(cache);
      cache.macs.set(key, mac);
      cache.lastMacs.set(key, mac);
    } else cache.macs.delete(key);
    if (this.#known.has(cache)) this.#tell([cache], tNs);
  }

  onKnown(host: string, tNs: number): void {
    const cache = this.#caches.get(host);
    if (cache === undefined) return;
    this.#known.add(cache);
    this.#tell([cache], tNs);
  }

  onLost(host: string, tNs: number): void {
    const cache = this.#caches.get(host);
    if (cache === undefined) return;
    this.#known.delete(cache);
    cache.moves = null;
    this.#moves = null;
    const names = ['conflict', 'misled', 'moves', instance('owner', host), instance('moves', host)];
    for (const name of names) this.#set(`${this.#id}.${name}`, null, tNs);
  }

  #countMove(cache: Cache): void {
    if (cache.moves !== null) cache.moves += 1;
    if (this.#moves !== null) this.#moves += 1;
  }

  #ownersChanged(tNs: number): void {
    this.#holders = this.#owners.holders();
    this.#tell(this.#known, tNs);
  }

  #tell(changed: Iterable<Cache>, tNs: number): void {
    for (const cache of changed) {
      const macs = [...cache.macs.values()];
      // a holder sends nothing by what its cache still says
      const isMisled =
        !this.#holders.has(cache.host) && macs.some((mac) => this.#holdersAt(mac).length === 0);
      if (isMisled) this.#misled.add(cache);
      else this.#misled.delete(cache);
      const owner = soleName(macs.flatMap((mac) => this.#ownersOf(mac)));
      this.#set(instance(`${this.#id}.owner`, cache.host), owner, tNs);
      this.#set(instance(`${this.#id}.moves`, cache.host), cache.moves, tNs);
    }
    if (this.#known.size < this.#caches.size) return;
    this.#set(`${this.#id}.conflict`, this.#isConflict(), tNs);
    this.#set(`${this.#id}.misled`, this.#misled.size, tNs);
    this.#set(`${this.#id}.moves`, this.#moves, tNs);
  }

  #holdersAt(mac: string): readonly string[] {
    return this.#owners.having(mac).filter((node) => this.#holders.has(node));
  }

  /** Of nodes that share a virtual MAC address, those that have the address answer. */
  #ownersOf(mac: string): readonly string[] {
    const ranks = [this.#holdersAt(mac), this.#owners.having(mac), this.#owners.everHaving(mac)];
    return ranks.find(({ length }) => length > 0) ?? ['other'];
  }

  #isConflict(): boolean {
    if (this.#holders.size > 0) return this.#holders.size > 1 || this.#misled.size > 0;
    return new Set([...this.#misled].flatMap(({ macs }) => [...macs.values()])).size > 1;
  }
}
