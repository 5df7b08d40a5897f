import { appendTo } from '../../../base/collections/maps.ts';
import { isBridge, type Topology } from '../../../model/topology/topology.ts';
import { collectReachable } from '../../../base/collections/reachable.ts';
import type { PartitionParams } from './partition.ts';

/** A node on no side of a partition that both sides can reach. */
export interface PossibleRelay {
  readonly name: string;
  readonly isSwitch: boolean;
  readonly hasOneLink: boolean;
}

/** The nodes that could carry packets around a partition through a switch. */
export interface PartitionRelays {
  readonly relays: readonly PossibleRelay[];
  /** The nodes on the sides, without switches. */
  readonly hosts: readonly string[];
  /** Returns whether the partition blocks at least one direction between two nodes. */
  readonly areSeparated: (first: string, second: string) => boolean;
}

export function findPossibleRelays({ inLab: resolved }: PartitionParams, topology: Topology): PartitionRelays {
  const { deaf: pairs = [], silences: cuts = [] } = resolved ?? {};
  const blocked = new Map(pairs.map(([receiver, senders]) => [receiver, new Set(senders)]));
  const members = new Set(pairs.flat(2));
  const cutDirections = new Set(cuts.flatMap(({ link, direction, from }) => (from ? [] : `${link} ${direction}`)));
  const neighbors = new Map<string, string[]>();
  const linksByNode = new Map<string, string[]>();
  for (const { id, a, b } of topology.links) {
    for (const { node } of [a, b]) appendTo(linksByNode, node, id);
    if (cutDirections.has(`${id} a>b`) && cutDirections.has(`${id} b>a`)) continue;
    appendTo(neighbors, a.node, b.node);
    appendTo(neighbors, b.node, a.node);
  }
  const hasOneLink = (name: string): boolean => linksByNode.get(name)?.length === 1;
  const switches = new Set(topology.nodes.flatMap((node) => (isBridge(node) && !hasOneLink(node.name) ? node.name : []))); // prettier-ignore

  const listForwardedPeers = (node: string): readonly string[] =>
    members.has(node) && !switches.has(node) ? [] : (neighbors.get(node) ?? []);
  const relays: PossibleRelay[] = [];
  const visited = new Set(members);
  for (const { name: start } of cuts.some(({ from }) => from !== null) ? topology.nodes : []) {
    if (visited.has(start)) continue;
    const reached = collectReachable([start], listForwardedPeers);
    const joinsSides = pairs.some(([to, senders]) => reached.has(to) && senders.some((from) => reached.has(from)));
    for (const name of reached) {
      if (joinsSides && !visited.has(name)) {
        relays.push({ name, isSwitch: switches.has(name), hasOneLink: hasOneLink(name) });
      }
      visited.add(name);
    }
  }
  return {
    relays,
    hosts: [...members].filter((name) => !switches.has(name)),
    areSeparated: (first, second) =>
      blocked.get(first)?.has(second) === true || blocked.get(second)?.has(first) === true,
  };
}
