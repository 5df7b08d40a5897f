import type { DnsAddress } from '../../../base/net/dns-message.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import type { DnsProbeParams } from './dns.ts';

export interface ClientCache {
  /** Undefined if the client's last lookup failed. */
  readonly address: string | undefined;
  readonly firstAddress: string | undefined;
  readonly expiresNs: number;
  /** Set if the client's last lookup was inconclusive: it neither succeeded nor failed. */
  readonly isUnknown?: true;
}

/** Tracks the cached address of each simulated DNS client. Clients are numbered from 0. */
export class ClientCaches {
  readonly #cachePolicy: DnsProbeParams['cache'];
  /** An entry is undefined until the client's first lookup ends. */
  readonly #caches: (ClientCache | undefined)[];

  constructor({ clients, cache }: Pick<DnsProbeParams, 'clients' | 'cache'>) {
    this.#cachePolicy = cache;
    this.#caches = Array.from({ length: clients }, () => undefined);
  }

  /** Returns the clients that need a new lookup. */
  findExpiredClients(nowNs: number): readonly number[] {
    return [...this.#caches.keys()].filter((client) => (this.#caches[client]?.expiresNs ?? nowNs) <= nowNs);
  }

  /** Records a finished lookup. An undefined `answer` means that the lookup failed. */
  store(client: number, queriedNs: number, answer: DnsAddress | undefined): void {
    const previous = this.#caches[client];
    // Lookups overlap when answers are slow. If another lookup has filled the cache since this one began, keep that
    // entry.
    const isStillCached = previous !== undefined && queriedNs < previous.expiresNs;
    if (isStillCached && (previous.address !== undefined || answer === undefined)) return;
    // Real clients do not start at the same time. Each client therefore keeps its first answer for a different fraction
    // of the cache lifetime.
    const remainingRatio = previous?.firstAddress === undefined ? (client + 1) / this.#caches.length : 1;
    this.#caches[client] = {
      address: answer?.address,
      firstAddress: previous?.firstAddress ?? answer?.address,
      expiresNs: queriedNs + (answer === undefined ? 0 : remainingRatio * this.#lifetimeNs(answer)),
    };
  }

  /** Records an inconclusive lookup. The client's address is unknown until its next lookup ends. */
  storeUnknown(client: number, queriedNs: number): void {
    const previous = this.#caches[client];
    if (previous !== undefined && queriedNs < previous.expiresNs) return;
    const firstAddress = previous?.firstAddress;
    this.#caches[client] = { address: undefined, firstAddress, expiresNs: queriedNs, isUnknown: true };
  }

  /** Returns the fraction of clients that match, or null while the address of any client is unknown. */
  ratioWhere(predicate: (cache: ClientCache) => boolean): number | null {
    const known = this.#caches.filter((cache) => cache !== undefined).filter(({ isUnknown }) => isUnknown !== true);
    return known.length < this.#caches.length ? null : known.filter(predicate).length / known.length;
  }

  #lifetimeNs({ ttlS }: DnsAddress): number {
    if (typeof this.#cachePolicy === 'number') return this.#cachePolicy;
    return { none: 0, ttl: ttlS * NS_PER_S, forever: Infinity }[this.#cachePolicy];
  }
}
