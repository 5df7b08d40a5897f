import {
  endpointName,
  isBridge,
  linkNames,
  linksNamed,
  type Topology,
  type TopologyEndpoint,
  type TopologyLink,
  type TopologyNode,
} from '../lab/topology.ts';
import { notInLab, type Refusal } from '../scenario/refusal.ts';
import type { YamlPath } from '../scenario/yaml.ts';
import type { WireDirection } from '../want/want.ts';
import { groupsOf, joined } from './joined.ts';

/** Questions that observers and probes ask about a lab before anything runs. */

export { isBridge };

export function bridgeNames(topology: Topology): readonly string[] {
  return topology.nodes.filter(isBridge).map((node) => node.name);
}

export function endpointsOf(topology: Topology, node: string): readonly TopologyEndpoint[] {
  return topology.links.flatMap((link) => [link.a, link.b]).filter((end) => end.node === node);
}

/** Tells of a frame at which endpoint it enters its wire, and at which it leaves. */
export type WireEnds = (
  frame: WireDirection,
) => { readonly from: TopologyEndpoint; readonly to: TopologyEndpoint } | undefined;

export function wireEnds({ links }: Topology): WireEnds {
  const ends = new Map(links.map((link) => [link.id, link]));
  return ({ link, direction }) => {
    const { a, b } = ends.get(link) ?? {};
    if (a === undefined || b === undefined) return undefined;
    return direction === 'a>b' ? { from: a, to: b } : { from: b, to: a };
  };
}

/**
 * What is wrong with the node that the parameter at `path` names, or with one of a list; undefined when they all will do.
 * `whyNot`: why one that exists is not possible there
 */
export function refuseNodes(
  named: string | readonly string[] | undefined,
  topology: Topology,
  path: YamlPath,
  whyNot: (node: TopologyNode) => string | undefined = () => undefined,
): Refusal | undefined {
  const known = topology.nodes.map(({ name }) => name);
  return refuseFirst(named, path, (name) => {
    const node = topology.nodes.find((each) => each.name === name);
    if (node === undefined) return notInLab('node', name, known);
    const message = whyNot(node);
    return message === undefined ? undefined : { message };
  });
}

/** The same of links: `linksNamed` gives one for each that is not refused. */
export function refuseLinks(
  named: string | readonly string[] | undefined,
  topology: Topology,
  path: YamlPath,
): Refusal | undefined {
  const { links } = topology;
  return refuseFirst(named, path, (name) => {
    const found = linksNamed(name, topology);
    if (found.length === 1) return undefined;
    const ids = links.map(({ id }) => id);
    if (found.length === 0) return notInLab('link', name, links.flatMap(linkNames), ids);
    const message = `'${name}' is ambiguous: it matches ${String(found.length)} links`;
    return { message, expected: `one of ${found.map(bothEnds).join(', ')}` };
  });
}

function refuseFirst(
  named: string | readonly string[] | undefined,
  path: YamlPath,
  refuse: (name: string) => Refusal | undefined,
): Refusal | undefined {
  for (const [index, name] of [named ?? []].flat().entries()) {
    const refusal = refuse(name);
    if (refusal !== undefined) {
      return { ...refusal, path: typeof named === 'string' ? path : [...path, index] };
    }
  }
  return undefined;
}

function bothEnds({ id, a, b }: TopologyLink): string {
  const ends = `${endpointName(a)}~${endpointName(b)}`;
  return id === ends ? id : `${id} (${ends})`;
}

/**
 * The layer-2 segments of a lab, without its bridges: endpoints of two nodes are in one segment when a frame can go
 * from one to the other through bridges alone. In the order of the lab file.
 */
export function segments(topology: Topology): readonly (readonly TopologyEndpoint[])[] {
  const bridges = new Set(bridgeNames(topology));
  const lanOf = lans(topology);
  const ends = topology.links.flatMap((link) => [link.a, link.b]);
  return groupsOf(
    ends.filter(({ node }) => !bridges.has(node)),
    (end) => [lanOf(end)],
  );
}

/** Each of these nodes with each other one that a segment joins it to. */
export function joinedPairs(
  nodes: readonly string[],
  topology: Topology,
): readonly (readonly [string, string])[] {
  // of each node its own segments: a fabric has thousands
  const joined = new Map<string, ReadonlySet<string>[]>();
  for (const ends of segments(topology)) {
    const members = new Set(ends.map((end) => end.node));
    for (const node of members) joined.set(node, [...(joined.get(node) ?? []), members]);
  }
  return nodes.flatMap((from) =>
    nodes
      .filter((to) => to !== from && joined.get(from)?.some((members) => members.has(to)))
      .map((to) => [from, to] as const),
  );
}

/** The LAN of each link, by its id: links that bridges join are in one. Numbered in the order of the lab file. */
export function lansOfLinks(topology: Topology): ReadonlyMap<string, number> {
  const lanOf = lans(topology);
  const numbers = new Map<string, number>();
  return new Map(
    topology.links.map(({ id, a }) => {
      const lan = lanOf(a);
      const number = numbers.get(lan) ?? numbers.size;
      numbers.set(lan, number);
      return [id, number];
    }),
  );
}

/** Tells the LAN of an endpoint, by a name that its other endpoints share. */
function lans(topology: Topology): (end: TopologyEndpoint) => string {
  const bridges = new Set(bridgeNames(topology));
  const keyOf = (end: TopologyEndpoint): string =>
    bridges.has(end.node) ? end.node : endpointName(end);
  const rootOf = joined(topology.links.map(({ a, b }) => [keyOf(a), keyOf(b)]));
  return (end) => rootOf(keyOf(end));
}
