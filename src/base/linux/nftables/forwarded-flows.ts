import { Nftables } from './nftables.ts';

const MAX_FLOWS = 65_535;
const ADDRESS_TYPES = { ip: 'ipv4_addr', ip6: 'ipv6_addr' } as const;
let tableCount = 0;

/**
 * Records the address pairs of the packets that the calling thread's network namespace routes. The kernel removes the
 * table when it is closed, or when the process exits.
 */
export class ForwardedFlows {
  readonly #nft = new Nftables();
  readonly #table = `inet chaos-flows-${++tableCount}`;

  constructor() {
    const table = this.#table;
    const commands = [
      `add table ${table} { flags owner ; }`,
      // The last priority leaves out the packets that the node's firewall drops.
      `add chain ${table} routed { type filter hook forward priority 2147483647 ; }`,
      ...Object.entries(ADDRESS_TYPES).flatMap(([ip, type]) => [
        `add set ${table} ${ip}_flows { type ${type} . ${type} ; flags dynamic ; size ${MAX_FLOWS} ; }`,
        `add rule ${table} routed add @${ip}_flows { ${ip} saddr . ${ip} daddr }`,
      ]),
    ];
    this.#nft.run(commands.join('\n'));
  }

  /** @throws if there were too many flows to record them all */
  list(): readonly (readonly [source: string, destination: string])[] {
    const flows = Object.keys(ADDRESS_TYPES)
      .flatMap((ip) => this.#nft.list(`list set ${this.#table} ${ip}_flows`))
      .flatMap(({ set }) => set?.elem ?? []);
    if (flows.length >= MAX_FLOWS) throw new Error(`it routed ${MAX_FLOWS} flows or more`);
    return flows.map(({ concat }) => concat);
  }

  close(): void {
    this.#nft.close();
  }
}
