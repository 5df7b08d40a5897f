import { groupLinksByNode, type Topology } from '../../../model/topology/topology.ts';
import type { Side } from '../sides.ts';
import type { LabFailure } from './failures.ts';

type Link = Topology['links'][number];

/** Lists the links of all shortest paths between two nodes. */
export function listLinksBetween({ links }: Topology, from: string, to: string): readonly Link[] {
  const linksByNode = groupLinksByNode(links);
  const measureFrom = (start: string): ((node: string) => number) => {
    const distances = new Map([[start, 0]]);
    for (const [node, distance] of distances) {
      for (const { a, b } of linksByNode.get(node) ?? []) {
        for (const end of [a, b]) if (!distances.has(end.node)) distances.set(end.node, distance + 1);
      }
    }
    return (node) => distances.get(node) ?? NaN;
  };
  const [before, after] = [measureFrom(from), measureFrom(to)];
  return links.filter(
    ({ a, b }) => Math.min(before(a.node) + after(b.node), before(b.node) + after(a.node)) + 1 === before(to),
  );
}

/** Lists the sets of nodes that still have cables to each other during a failure, by their names on one side. */
export function listIslands(
  { nodes, links }: Topology,
  { parts }: LabFailure,
  side: Side,
): readonly ReadonlySet<string>[] {
  const stopped = parts.flatMap(({ element }) => (element.type === 'node' ? element.names[side] : []));
  const isDown = ({ id, a, b }: Link): boolean =>
    stopped.includes(a.node) ||
    stopped.includes(b.node) ||
    parts.some(({ element }) => element.type === 'link' && element.names[side] === id);
  const linksByNode = groupLinksByNode(links.filter((link) => !isDown(link)));
  const islands: Set<string>[] = [];
  for (const { name } of nodes) {
    if (stopped.includes(name) || islands.some((island) => island.has(name))) continue;
    const island = new Set([name]);
    for (const node of island) for (const { a, b } of linksByNode.get(node) ?? []) island.add(a.node).add(b.node);
    islands.push(island);
  }
  return islands;
}
