import type { DnsAddress } from '../../observe/decode/dns-message.ts';
import { NS_PER_S } from '../../scenario/units.ts';
import type { DnsProbeParams } from './dns.ts';

export interface ClientCache {
  /** undefined: its last lookup failed */
  readonly address: string | undefined;
  readonly firstAddress: string | undefined;
  readonly expiresNs: number;
  /** Its last lookup has no result. */
  readonly isUnknown?: true;
}

/** What each client of a class believes the address to be. Clients are numbered from 0. */
export class ClientCaches {
  readonly #policy: DnsProbeParams['cache'];
  /** undefined: none of its lookups has ended yet */
  readonly #caches: (ClientCache | undefined)[];

  constructor({ clients, cache }: Pick<DnsProbeParams, 'clients' | 'cache'>) {
    this.#policy = cache;
    this.#caches = Array.from({ length: clients }, () => undefined);
  }

  /** The clients that have to ask. */
  findExpired(nowNs: number): readonly number[] {
    return [...this.#caches.keys()].filter(
      (client) => (this.#caches[client]?.expiresNs ?? nowNs) <= nowNs,
    );
  }

  /** A lookup has ended; without an answer it has failed. */
  store(client: number, queriedNs: number, answer: DnsAddress | undefined): void {
    const previous = this.#caches[client];
    // lookups overlap where answers are slow: what the client has got meanwhile stands
    if (
      previous !== undefined &&
      (previous.address !== undefined || answer === undefined) &&
      queriedNs < previous.expiresNs
    )
      return;
    // real clients did not all start at once: first answers are of all ages, evenly
    const remainingRatio =
      previous?.firstAddress === undefined ? (client + 1) / this.#caches.length : 1;
    this.#caches[client] = {
      address: answer?.address,
      firstAddress: previous?.firstAddress ?? answer?.address,
      expiresNs: queriedNs + (answer === undefined ? 0 : remainingRatio * this.#lifetimeNs(answer)),
    };
  }

  /** A lookup has ended without a result. The client's address is unknown until its next lookup ends. */
  storeUnknown(client: number, queriedNs: number): void {
    const previous = this.#caches[client];
    if (previous !== undefined && queriedNs < previous.expiresNs) return;
    const firstAddress = previous?.firstAddress;
    this.#caches[client] = {
      address: undefined,
      firstAddress,
      expiresNs: queriedNs,
      isUnknown: true,
    };
  }

  /** The share of all clients. It is null while the address of any client is unknown. */
  ratioWhere(predicate: (cache: ClientCache) => boolean): number | null {
    const known = this.#caches
      .filter((cache) => cache !== undefined)
      .filter(({ isUnknown }) => isUnknown !== true);
    return known.length < this.#caches.length
      ? null
      : known.filter(predicate).length / known.length;
  }

  #lifetimeNs({ ttlS }: DnsAddress): number {
    if (typeof this.#policy === 'number') return this.#policy;
    return { none: 0, ttl: ttlS * NS_PER_S, forever: Infinity }[this.#policy];
  }
}
