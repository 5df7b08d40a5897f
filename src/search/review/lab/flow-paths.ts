import { unique } from '../../../base/collections/lists.ts';
import { endpointName, type TopologyEndpoint } from '../../../model/topology/topology.ts';
import { coveringPrefixes, isInPrefix, toHostAddress, toNetworkPrefix } from '../../../base/net/ip-prefix.ts';
import type { Side } from '../sides.ts';
import { listLinksBetween } from './cabling.ts';
import { toParentInterface } from './endpoints.ts';
import type { LabFailure } from './failures.ts';
import type { LabSurvey } from './survey.ts';

/** The nodes and links of a flow's equal-cost paths, as 'node NAME' and 'link ID'. */
interface PathElements {
  readonly onSome: ReadonlySet<string>;
  readonly onAll: ReadonlySet<string>;
}

interface Flow {
  readonly from: string;
  readonly address: string;
}

/** With 'by-chance', a hash decides whether the flow takes a path that crosses the failure. */
export type FlowExposure = 'always' | 'by-chance' | 'not-seen';

const NO_ELEMENTS: PathElements = { onSome: new Set(), onAll: new Set() };

/** Follows flows through the main routing tables of a lab without failures. Below them, it sees only bonds and VXLANs. */
export class FlowPaths {
  readonly #side: Side;
  readonly #survey: LabSurvey;
  readonly #owners = new Map<string, Pick<TopologyEndpoint, 'node' | 'interface'>>();
  readonly #peers = new Map<string, { readonly link: string; readonly node: string }>();
  readonly #paths = new Map<string, PathElements>();

  constructor(side: Side, survey: LabSurvey) {
    this.#side = side;
    this.#survey = survey;
    for (const [node, addresses] of survey.addresses) {
      for (const each of addresses) this.#owners.set(toHostAddress(each.address), { node, interface: each.interface });
    }
    for (const { id, a, b } of survey.topology.links) {
      this.#peers.set(endpointName(a), { link: id, node: b.node });
      this.#peers.set(endpointName(b), { link: id, node: a.node });
    }
  }

  getExposure(flow: Flow, { parts }: LabFailure): FlowExposure {
    const { onSome, onAll } = this.#trace(flow.from, flow.address);
    const failed = parts.map(({ element }) => `${element.type} ${element.names[this.#side]}`);
    if (failed.some((element) => onAll.has(element))) return 'always';
    return failed.some((element) => onSome.has(element)) ? 'by-chance' : 'not-seen';
  }

  /** Returns true if these flows can cross the same nodes and links with other addresses and routes. */
  arePathsEqual(flows: readonly Flow[], tables: Pick<LabSurvey, 'addresses' | 'routes'>): boolean {
    const other = new FlowPaths(this.#side, { ...this.#survey, ...tables });
    const describe = ({ onSome, onAll }: PathElements): string =>
      JSON.stringify([[...onSome].sort(), [...onAll].sort()]);
    return flows.every(
      ({ from, address }) => describe(this.#trace(from, address)) === describe(other.#trace(from, address)),
    );
  }

  /** Returns true if the failure takes down a link in the subnet of this interface address. */
  cutsSubnet(address: string, { parts }: LabFailure): boolean {
    const failed = parts.map(({ element }) => `${element.type} ${element.names[this.#side]}`);
    return [...this.#survey.addresses].some(([node, addresses]) =>
      addresses.some((each) => {
        const peer = this.#peers.get(`${node}:${toParentInterface(each.interface)}`);
        const isDown = peer && [`link ${peer.link}`, `node ${peer.node}`].some((name) => failed.includes(name));
        return isDown === true && isInPrefix(address, toNetworkPrefix(each.address));
      }),
    );
  }

  #trace(node: string, address: string): PathElements {
    const key = `${node} ${address}`;
    return this.#paths.getOrInsertComputed(key, () => {
      // This entry ends a routing loop.
      this.#paths.set(key, NO_ELEMENTS);
      if (this.#survey.addresses.get(node)?.some((each) => toHostAddress(each.address) === address)) return NO_ELEMENTS;
      const table = this.#survey.routes.get(node);
      const hops =
        coveringPrefixes(address)
          .map((prefix) => table?.get(prefix))
          .find((each) => each !== undefined) ?? [];
      const branches = hops.map((hop) => this.#traceHop(node, hop, address));
      const onSome = new Set(branches.flatMap((branch) => [...branch.onSome]));
      return {
        onSome,
        onAll: new Set([...onSome].filter((element) => branches.every(({ onAll }) => onAll.has(element)))),
      };
    });
  }

  #traceHop(node: string, hop: string, address: string): PathElements {
    const [device = '', gateway = address] = hop.split(' ');
    const peer = this.#peers.get(`${node}:${device}`);
    const owner = this.#owners.get(gateway);
    const [member] = this.#survey.lowerLayers.get(node)?.bonds[toParentInterface(device)] ?? [];
    const next = owner?.node ?? peer?.node ?? this.#peers.get(`${node}:${member ?? ''}`)?.node;
    if (next === undefined) return NO_ELEMENTS;
    // On a LAN, the links at both ends and their switches are known.
    const ends = [peer, ...(owner === undefined || peer?.node === next ? [] : [this.#peers.get(endpointName(owner))])];
    const own = [...ends.flatMap((end) => (end ? [`link ${end.link}`, `node ${end.node}`] : [])), `node ${next}`];
    const rest = this.#trace(next, address);
    const hashed = this.#listHashedElements(peer?.node ?? node, ends[1]?.node ?? next);
    return { onSome: new Set([...own, ...hashed, ...rest.onSome]), onAll: new Set([...own, ...rest.onAll]) };
  }

  /** Lists the members of bonds, and the equal-cost paths of tunnels, on the shortest way between two nodes of one hop. */
  #listHashedElements(from: string, to: string): readonly string[] {
    const { topology, lowerLayers, runsSpanningTree } = this.#survey;
    if (from === to || lowerLayers.size === 0) return [];
    const links = listLinksBetween(topology, from, to);
    const isMember = (end: TopologyEndpoint): boolean =>
      Object.values(lowerLayers.get(end.node)?.bonds ?? {}).some((members) => members.includes(end.interface));
    // Spanning tree blocks a bond at only one of its ends.
    const members = links.filter(({ a, b }) => (runsSpanningTree ? [a, b].every(isMember) : [a, b].some(isMember)));
    const nodes = unique(links.flatMap(({ a, b }) => [a.node, b.node]));
    const tunnels = nodes.flatMap((node) => (lowerLayers.get(node)?.tunnels ?? []).map((each) => ({ ...each, node })));
    const underlays = tunnels.flatMap(({ node, vni }) =>
      tunnels.flatMap((remote) => (remote.vni === vni ? this.#trace(node, remote.local) : [])),
    );
    return [
      ...members.map(({ id }) => `link ${id}`),
      ...underlays.flatMap(({ onSome, onAll }) => [...onSome].filter((element) => !onAll.has(element))),
    ];
  }
}
