import { joinFirst } from '../../../base/collections/lists.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { BlastRadius, LinkEffect, AffectedDirection } from './blast-radius.ts';
import type { DisconnectedGroup } from './reachability.ts';
import { formatNodeDirection } from './describe-fault.ts';
import { formatCount } from '../../../base/text/format.ts';

/** Longer lists do not help the reader. */
const MAX_NAMES = 6;
const MAX_LINKS = 6;
const MAX_DISCONNECTED_GROUPS = 4;

const EFFECT_LABELS: Readonly<Record<LinkEffect, string>> = {
  cut: 'cut',
  impaired: 'impaired',
  'sent into': 'packets injected',
  joined: 'joined to another link',
  moved: 'redirected',
};

/**
 * Describes the blast radius, which is the links and nodes that the faults affect, as lines of text. Returns no lines
 * if there are no faults.
 */
export function describeBlastRadius(radius: BlastRadius, topology: Topology): readonly string[] {
  const { directions, nodes, concurrentSteps, worst } = radius;
  if (directions.length === 0 && nodes.length === 0) return [];
  const links = new Set(directions.map(({ link }) => link));
  const affected: string[] = [];
  if (links.size > 0) {
    const linkCount = formatFraction(links.size, topology.links.length, 'link');
    affected.push(`${linkCount} (${formatFraction(directions.length, 2 * topology.links.length, 'direction')})`);
  }
  if (nodes.length > 0) {
    affected.push(`${formatFraction(nodes.length, topology.nodes.length, 'node')}: ${formatTruncatedList(nodes)}`);
  }
  return [
    `faults affect ${affected.join(' and ')}`,
    ...describeLinks([...links], directions, topology),
    ...(concurrentSteps.length > 1
      ? [`at most ${concurrentSteps.length} steps are active at the same time: ${formatTruncatedList(concurrentSteps)}`]
      : []),
    ...(worst === null
      ? ['link faults never disconnect two nodes completely']
      : describeDisconnectedGroups(worst.steps, worst.severed)),
    'chaos keeps control of the lab during faults, because it does not use the links of the lab',
  ];
}

function describeLinks(
  links: readonly string[],
  directions: readonly AffectedDirection[],
  topology: Topology,
): readonly string[] {
  const lines = links.slice(0, MAX_LINKS).map((id) => {
    const link = topology.links.find((one) => one.id === id);
    const [first, second] = directions.filter((one) => one.link === id);
    if (link === undefined || first === undefined) return id;
    if (second !== undefined && formatEffects(first) === formatEffects(second)) {
      return `${id} (${link.a.node} ↔ ${link.b.node}): ${formatEffects(first)}`;
    }
    const affected = second === undefined ? [first] : [first, second];
    return `${id}: ${affected.map((direction) => `${formatNodeDirection(link, direction)} ${formatEffects(direction)}`).join('; ')}`;
  });
  const omittedCount = links.length - MAX_LINKS;
  return omittedCount > 0 ? [...lines, formatMore(omittedCount, 'link')] : lines;
}

/** Formats 'cut or impaired by steps ...'. */
function formatEffects({ effects, steps }: AffectedDirection): string {
  return `${effects.map((effect) => EFFECT_LABELS[effect]).join(' or ')} by ${formatSteps(steps)}`;
}

function describeDisconnectedGroups(
  steps: readonly string[],
  severed: readonly DisconnectedGroup[],
): readonly string[] {
  const lines = severed
    .slice(0, MAX_DISCONNECTED_GROUPS)
    .map(({ from, to, isMutual }) =>
      isMutual
        ? `${formatGroup(from)} and ${formatGroup(to)} cannot reach each other`
        : `${formatGroup(from)} cannot reach ${formatGroup(to)}`,
    );
  const omittedCount = severed.length - MAX_DISCONNECTED_GROUPS;
  return [
    `worst case, during ${formatSteps(steps)}:`,
    ...lines.map((line) => `  ${line}`),
    ...(omittedCount > 0 ? [`  ${formatMore(omittedCount, 'group')}`] : []),
  ];
}

function formatFraction(count: number, total: number, noun: string): string {
  if (count !== total) return `${count} of ${total} ${noun}s`;
  if (total === 1) return `the only ${noun}`;
  return total === 2 ? `both ${noun}s` : `all ${total} ${noun}s`;
}

function formatSteps(steps: readonly string[]): string {
  return `${steps.length === 1 ? 'step' : 'steps'} ${formatTruncatedList(steps.map((id) => `'${id}'`))}`;
}

function formatGroup(nodes: readonly string[]): string {
  return nodes.length === 1 ? formatTruncatedList(nodes) : `[${formatTruncatedList(nodes)}]`;
}

function formatMore(count: number, noun: string): string {
  return `and ${formatCount(count, `more ${noun}`)}`;
}

function formatTruncatedList(names: readonly string[]): string {
  return joinFirst(names, MAX_NAMES);
}
