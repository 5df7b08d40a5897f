import { unique } from '../../../base/collections/lists.ts';
import { appendTo } from '../../../base/collections/maps.ts';
import { addressBytes } from '../../../base/net/ip-address.ts';
import type { Topology, TopologyNode } from '../topology.ts';

/** A node's addresses on one network. */
export interface NameOwner {
  readonly node: string;
  readonly addresses: readonly string[];
}

/** The names on a lab's container networks. A node sees only the names on its own networks. */
export class ContainerNames {
  /** The keys of both maps are a switch, a space and a name in lower case. */
  readonly #owners = new Map<string, NameOwner[]>();
  readonly #pointers = new Map<string, { readonly node: string; readonly name: string }>();
  readonly #domains: ReadonlyMap<string, string>;

  constructor({ nodes, networks = [] }: Topology) {
    this.#domains = new Map(networks.map(({ node, domain }) => [node, domain]));
    for (const { name: node, networking, settings } of nodes) {
      for (const { network, addresses, names } of networking?.attachments ?? []) {
        if (names[0] === undefined) continue;
        const all = [...names, settings?.hostname ?? node].map((name) => name.toLowerCase().replace(/\.$/u, ''));
        for (const name of unique(all)) appendTo(this.#owners, `${network} ${name}`, { node, addresses });
        const name = `${names[0]}.${this.#domains.get(network) ?? ''}`;
        for (const address of addresses) this.#pointers.set(`${network} ${toReverseName(address)}`, { node, name });
      }
    }
  }

  /** Returns the owners of a name on the first of the node's networks that has one. It may end with the network's domain. */
  lookUp({ networking }: TopologyNode, name: string, isRunning: (node: string) => boolean): readonly NameOwner[] {
    const asked = name.toLowerCase();
    const networks = networking?.attachments.map(({ network }) => network) ?? [];
    const candidates = [
      ...networks.map((network) => ({ network, name: asked })),
      ...networks.flatMap((network) => {
        const suffix = `.${this.#domains.get(network)?.toLowerCase() ?? ''}`;
        return asked.endsWith(suffix) ? { network, name: asked.slice(0, -suffix.length) } : [];
      }),
    ];
    const aliased = candidates.flatMap((candidate) => {
      const [, target] = networking?.resolver?.aliases.find(([alias]) => alias.toLowerCase() === candidate.name) ?? [];
      return target === undefined ? [] : { ...candidate, name: target.toLowerCase() };
    });
    for (const candidate of [...aliased, ...candidates]) {
      const owners = this.#owners.get(`${candidate.network} ${candidate.name}`)?.filter(({ node }) => isRunning(node));
      if (owners !== undefined && owners.length > 0) return owners;
    }
    return [];
  }

  /** Returns the name for a reverse name in lower case, such as 2.0.18.172.in-addr.arpa. */
  lookUpReverse({ networking }: TopologyNode, name: string, isRunning: (node: string) => boolean): string | undefined {
    const pointers = networking?.attachments.flatMap(({ network }) => this.#pointers.get(`${network} ${name}`) ?? []);
    return pointers?.find(({ node }) => isRunning(node))?.name;
  }
}

function toReverseName(address: string): string {
  const bytes = addressBytes(address);
  if (bytes.length === 4) return `${bytes.reverse().join('.')}.in-addr.arpa`;
  return `${bytes.toString('hex').split('').reverse().join('.')}.ip6.arpa`;
}
