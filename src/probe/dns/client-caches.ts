import type { DnsAddress } from '../../observe/decode/dns-message.ts';
import { NS_PER_S } from '../../scenario/units.ts';
import type { DnsParams } from './dns.ts';

export interface ClientCache {
  /** undefined: its last lookup failed */
  readonly address: string | undefined;
  readonly firstAddress: string | undefined;
  readonly expiresNs: number;
}

/** What each client of a class believes the address to be. Clients are numbered from 0. */
export class ClientCaches {
  readonly #policy: DnsParams['cache'];
  /** undefined: none of its lookups has ended yet */
  readonly #caches: (ClientCache | undefined)[];

  constructor({ clients, cache }: Pick<DnsParams, 'clients' | 'cache'>) {
    this.#policy = cache;
    this.#caches = Array.from({ length: clients }, () => undefined);
  }

  /** The clients that have to ask. */
  expiredAt(nowNs: number): readonly number[] {
    return [...this.#caches.keys()].filter(
      (client) => (this.#caches[client]?.expiresNs ?? nowNs) <= nowNs,
    );
  }

  /** A lookup has ended; without an answer it has failed. */
  store(client: number, askedNs: number, answer: DnsAddress | undefined): void {
    const before = this.#caches[client];
    // lookups overlap where answers are slow: what the client has got meanwhile stands
    if (
      before !== undefined &&
      (before.address !== undefined || answer === undefined) &&
      askedNs < before.expiresNs
    )
      return;
    // real clients did not all start at once: first answers are of all ages, evenly
    const left = before?.firstAddress === undefined ? (client + 1) / this.#caches.length : 1;
    this.#caches[client] = {
      address: answer?.address,
      firstAddress: before?.firstAddress ?? answer?.address,
      expiresNs: askedNs + (answer === undefined ? 0 : left * this.#lifetimeNs(answer)),
    };
  }

  /** Of all clients; null until each has been answered or has failed. */
  shareOf(counts: (cache: ClientCache) => boolean): number | null {
    const known = this.#caches.filter((cache) => cache !== undefined);
    return known.length < this.#caches.length ? null : known.filter(counts).length / known.length;
  }

  #lifetimeNs({ ttlS }: DnsAddress): number {
    if (typeof this.#policy === 'number') return this.#policy;
    return { none: 0, ttl: ttlS * NS_PER_S, forever: Infinity }[this.#policy];
  }
}
