import { getIpFamily, type IpFamily } from './ip-address.ts';
import { addressToInteger, countAddresses, integerToAddress, hasHostBits, isValidPrefix } from './ip-prefix.ts';

/** The default prefixes fill 198.18.0.0/15, which is reserved for benchmarks and not routed on the Internet. */
export const MAX_PREFIX_COUNT = 131_072;
export const DEFAULT_FIRST_PREFIX = '198.18.0.0/32';

const ADDRESS_BITS = { ipv4: 32, ipv6: 128 } as const;
/** The first multicast address. */
const UNICAST_END = { ipv4: addressToInteger('224.0.0.0'), ipv6: addressToInteger('ff00::') } as const;

/** Returns what was expected instead, if `count` prefixes cannot start with this one. */
export function checkFirstPrefix(first: string, count: number): string | undefined {
  if (!isValidPrefix(first) || hasHostBits(first)) return 'a prefix without host bits, such as 10.128.0.0/24';
  const family = getIpFamily(first);
  const end = addressToInteger(first) + BigInt(count) * countAddresses(first);
  return end <= UNICAST_END[family] ? undefined : `a prefix from which ${count} fit below the multicast addresses`;
}

/** Consecutive prefixes of one length, numbered from 0. */
export class PrefixRange {
  readonly family: IpFamily;
  readonly count: number;
  readonly #start: bigint;
  readonly #step: bigint;
  /** The address that stands for the first prefix: its first host. */
  readonly #firstHost: bigint;

  constructor(first: string, count: number) {
    this.family = getIpFamily(first);
    this.count = count;
    this.#start = addressToInteger(first);
    this.#step = countAddresses(first);
    this.#firstHost = this.#start + (this.#step > 1n ? 1n : 0n);
  }

  getPrefix(index: number): string {
    return this.#formatPrefix(this.#start + BigInt(index) * this.#step, this.#step);
  }

  /** Returns the first host address of a prefix. */
  getHost(index: number): string {
    return integerToAddress(this.#firstHost + BigInt(index) * this.#step, this.family);
  }

  /** Returns the indexes [from, to) of the prefixes whose first host lies in this network. */
  findHostsIn(network: string): readonly [from: number, to: number] {
    if (getIpFamily(network) !== this.family) return [0, 0];
    const countBelow = (address: bigint): number =>
      address <= this.#firstHost ? 0 : Math.min(this.count, Number((address - this.#firstHost - 1n) / this.#step) + 1);
    const start = addressToInteger(network);
    return [countBelow(start), countBelow(start + countAddresses(network))];
  }

  /** Returns the fewest prefixes that contain exactly the addresses of the range. */
  listAggregates(): readonly string[] {
    const aggregates: string[] = [];
    const end = this.#start + BigInt(this.count) * this.#step;
    for (let start = this.#start; start < end;) {
      let size = this.#step;
      while (start % (2n * size) === 0n && start + 2n * size <= end) size *= 2n;
      aggregates.push(this.#formatPrefix(start, size));
      start += size;
    }
    return aggregates;
  }

  #formatPrefix(start: bigint, size: bigint): string {
    return `${integerToAddress(start, this.family)}/${ADDRESS_BITS[this.family] + 1 - size.toString(2).length}`;
  }
}
