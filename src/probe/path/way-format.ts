import { groupBy } from '../../group-by.ts';
import { linksNamed, type Topology, type TopologyLink } from '../../lab/topology.ts';
import type { TextFormat } from '../../scenario/expression/scope.ts';
import { nearName } from '../../scenario/near-name.ts';

const SEPARATOR = ' > ';
const ABOUT = `link names joined by '${SEPARATOR}'`;

/** The value of the signal `way` for these link ids. */
export function wayText(ids: readonly string[]): string {
  return ids.join(SEPARATOR);
}

/** A way is an unbroken sequence of links from the sender to a receiver. It may pass a link more than once. */
export function wayFormat(
  sender: string,
  receivers: readonly string[],
  topology: Topology,
): TextFormat {
  return {
    about: ABOUT,
    problemOf(text) {
      const reason = whyImpossible(text, sender, receivers, topology);
      if (reason === undefined) return undefined;
      return {
        message: `'${text}' is not a possible path: ${reason}`,
        expected: `${ABOUT}, from ${sender} to ${receivers.join(' or ')}`,
        near: nearestWay(text, sender, receivers, topology),
      };
    },
  };
}

function whyImpossible(
  text: string,
  sender: string,
  receivers: readonly string[],
  topology: Topology,
): string | undefined {
  const names = namesIn(text);
  let node = sender;
  for (const name of names) {
    const link = topology.links.find(({ id }) => id === name);
    if (link === undefined) {
      const [aliased, other] = linksNamed(name, topology);
      return aliased === undefined || other !== undefined
        ? `there is no link '${name}' in the lab`
        : `the signal uses the link name '${aliased.id}' instead of '${name}'`;
    }
    if (!touches(link, node)) return `the link '${name}' is not connected to ${node}`;
    node = farNode(link, node);
  }
  if (names.length === 0 || !receivers.includes(node)) return `it ends at ${node}`;
  return wayText(names) === text ? undefined : `link names must be joined by '${SEPARATOR}'`;
}

function namesIn(text: string): readonly string[] {
  return text
    .split('>')
    .map((name) => name.trim())
    .filter((name) => name !== '');
}

/** The shortest way over the links that the text most likely means, in its order or in reverse. */
function nearestWay(
  text: string,
  sender: string,
  receivers: readonly string[],
  topology: Topology,
): string | undefined {
  const ids = topology.links.map(({ id }) => id);
  const meant = namesIn(text).flatMap((name) => {
    const near = nearName(name, ids);
    return linksNamed(name, topology)[0] ?? topology.links.find(({ id }) => id === near) ?? [];
  });
  const [shortest] = [meant, meant.toReversed()]
    .map((links) => wayOver(links, sender, receivers, topology))
    .filter((way) => way !== undefined)
    .sort((a, b) => a.length - b.length);
  return shortest && wayText(shortest.map(({ id }) => id));
}

function wayOver(
  links: readonly TopologyLink[],
  sender: string,
  receivers: readonly string[],
  topology: Topology,
): readonly TopologyLink[] | undefined {
  const way: TopologyLink[] = [];
  let node = sender;
  for (const link of links) {
    const approach = shortestPath(node, [link.a.node, link.b.node], topology);
    if (approach === undefined) return undefined;
    way.push(...approach.links, link);
    node = farNode(link, approach.end);
  }
  const rest = shortestPath(node, receivers, topology);
  return rest && [...way, ...rest.links];
}

/** Searches breadth first for the nearest of `targets`. */
function shortestPath(
  from: string,
  targets: readonly string[],
  topology: Topology,
): { readonly end: string; readonly links: readonly TopologyLink[] } | undefined {
  const ends = topology.links.flatMap((link) =>
    [link.a, link.b].map(({ node }) => ({ node, link })),
  );
  const linksAt = groupBy(ends, ({ node }) => node);
  const paths = new Map<string, readonly TopologyLink[]>([[from, []]]);
  for (const [node, links] of paths) {
    if (targets.includes(node)) return { end: node, links };
    for (const { link } of linksAt.get(node) ?? []) {
      const far = farNode(link, node);
      if (!paths.has(far)) paths.set(far, [...links, link]);
    }
  }
  return undefined;
}

function touches({ a, b }: TopologyLink, node: string): boolean {
  return a.node === node || b.node === node;
}

function farNode({ a, b }: TopologyLink, node: string): string {
  return a.node === node ? b.node : a.node;
}
