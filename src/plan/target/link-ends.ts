import { endpointName, isEndpoint } from '../../lab/topology.ts';
import type { Topology, TopologyEndpoint, TopologyLink } from '../../lab/topology.ts';
import { suggestName } from '../../scenario/suggest-name.ts';
import type { ProblemCollector } from '../../scenario/problem-collector.ts';
import { formatChoices } from '../../scenario/rejection.ts';
import type { YamlPath } from '../../scenario/yaml.ts';
import type { Direction, WireDirection } from '../../desired-state/desired-effect.ts';
import type { PlanContext } from '../plan-context.ts';

/**
 * Finds one end of a link by its endpoint name, such as 'leaf1:eth1', or by its node name if that is unique among
 * `links`. Returns undefined after reporting a problem.
 */
export function findLinkEnd(
  text: string,
  links: readonly TopologyLink[],
  problems: ProblemCollector,
  path: YamlPath,
): { readonly link: TopologyLink; readonly side: 'a' | 'b' } | undefined {
  const ends = links.flatMap((link) => [
    { link, side: 'a' as const, end: link.a },
    { link, side: 'b' as const, end: link.b },
  ]);
  const exact = ends.find(({ end }) => isEndpoint(text, end));
  if (exact !== undefined) return { link: exact.link, side: exact.side };
  const nodeEnds = ends.filter(({ end }) => end.node === text);
  const [first, second] = nodeEnds;
  if (first !== undefined && second === undefined) return { link: first.link, side: first.side };
  const names = (second === undefined ? ends : nodeEnds).map(({ end }) => endpointName(end));
  const expected = formatChoices(names);
  if (second === undefined) {
    problems.add(path, `unknown link end '${text}'`, { near: suggestName(text, names), expected });
  } else {
    const message = `'${text}' is ambiguous: the node has ${nodeEnds.length} link ends`;
    problems.add(path, message, { expected });
  }
  return undefined;
}

/**
 * Returns the direction of a link that leads to a node, a group or an endpoint. It tries the link's two ends first,
 * then the nodes that are reachable from each end.
 */
export function resolveDirectionToward(
  { topology, problems, groups }: PlanContext,
  path: YamlPath,
  link: TopologyLink,
  text: string,
): WireDirection | undefined {
  const toDirection = (value: Direction): WireDirection => ({ link: link.id, direction: value });
  if (isEndpoint(text, link.a)) return toDirection('b>a');
  if (isEndpoint(text, link.b)) return toDirection('a>b');
  const nodes = groups.find(text, problems, path);
  if (nodes === undefined) return undefined;
  const [atA, atB] = [nodes.includes(link.a.node), nodes.includes(link.b.node)];
  if (atA !== atB) return toDirection(atA ? 'b>a' : 'a>b');
  if (atA) {
    problems.add(path, `the direction is ambiguous: both ends of ${link.id} are in '${text}'`, {
      expected: `${link.a.node} or ${link.b.node}`,
    });
    return undefined;
  }
  const [sideA, sideB] = [link.a, link.b].map((end) => findNodesBehind(end, link, topology));
  const behindA = nodes.every((node) => sideA?.has(node) === true && sideB?.has(node) !== true);
  const behindB = nodes.every((node) => sideB?.has(node) === true && sideA?.has(node) !== true);
  if (behindA || behindB) return toDirection(behindA ? 'b>a' : 'a>b');
  problems.add(path, `the direction is ambiguous: '${text}' is not on exactly one side of ${link.id}`, {
    expected: `${link.a.node} or ${link.b.node}`,
  });
  return undefined;
}

/** Returns the nodes that are reachable from one end of a link without using that link. */
function findNodesBehind(end: TopologyEndpoint, excluded: TopologyLink, topology: Topology): ReadonlySet<string> {
  const reached = new Set([end.node]);
  const pending = [end.node];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    for (const link of topology.links) {
      if (link === excluded) continue;
      const other = link.a.node === node ? link.b.node : link.b.node === node ? link.a.node : node;
      if (reached.has(other)) continue;
      reached.add(other);
      pending.push(other);
    }
  }
  return reached;
}
