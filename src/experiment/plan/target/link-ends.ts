import { endpointName, isEndpoint, findNodesBehind, type TopologyLink } from '../../../model/topology/topology.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import type { ProblemCollector } from '../../../input/scenario/problem-collector.ts';
import { formatChoices } from '../../../input/scenario/rejection.ts';
import type { YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import type { Direction, WireDirection } from '../../../model/desired-state/desired-effect.ts';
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
  if (exact !== undefined) return exact;
  const nodeEnds = ends.filter(({ end }) => end.node === text);
  const [first, second] = nodeEnds;
  if (first !== undefined && second === undefined) return first;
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
  { topology, problems, groups }: Pick<PlanContext, 'topology' | 'problems' | 'groups'>,
  path: YamlPath,
  link: TopologyLink,
  names: readonly string[],
): WireDirection | undefined {
  const toDirection = (value: Direction): WireDirection => ({ link: link.id, direction: value });
  const text = names.join(', ');
  const [isEndA, isEndB] = [link.a, link.b].map((end) => names.some((name) => isEndpoint(name, end)));
  if (isEndA !== isEndB) return toDirection(isEndA === true ? 'b>a' : 'a>b');
  const found = groups.findAll(names, problems, path);
  if (found === undefined) return undefined;
  const nodes = [...found];
  const [atA, atB] = [nodes.includes(link.a.node), nodes.includes(link.b.node)];
  if (atA !== atB) return toDirection(atA ? 'b>a' : 'a>b');
  const expected = `${link.a.node} or ${link.b.node}`;
  if (atA) {
    problems.add(path, `the direction is ambiguous: both ends of ${link.id} are in '${text}'`, { expected });
    return undefined;
  }
  const sideA = findNodesBehind(link.a, link, topology.links);
  const sideB = findNodesBehind(link.b, link, topology.links);
  const behindA = nodes.every((node) => sideA.has(node) && !sideB.has(node));
  const behindB = nodes.every((node) => sideB.has(node) && !sideA.has(node));
  if (behindA || behindB) return toDirection(behindA ? 'b>a' : 'a>b');
  problems.add(path, `the direction is ambiguous: '${text}' is not on exactly one side of ${link.id}`, { expected });
  return undefined;
}
