import { groupLinksByNode, type Topology } from '../../../model/topology/topology.ts';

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
