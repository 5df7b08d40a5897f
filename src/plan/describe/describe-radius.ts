import type { Topology } from '../../lab/topology.ts';
import { EFFECTS, type BlastRadius, type Effect, type ReachedDirection } from './blast-radius.ts';
import type { Severed } from './reachability.ts';
import { arrow } from './describe-fault.ts';

/** more names and lines than this tell a reader nothing */
const MOST_NAMES = 6;
const MOST_LINKS = 6;
const MOST_SEVERED = 4;

const EFFECT_WORDS: Readonly<Record<Effect, string>> = {
  cut: 'cut',
  impaired: 'impaired',
  'sent into': 'packets injected',
  joined: 'joined to another link',
};

/** How far the faults reach, as lines for people; none without faults. */
export function radiusLines(radius: BlastRadius, topology: Topology): readonly string[] {
  const { directions, nodes, atOnce, worst } = radius;
  if (directions.length === 0 && nodes.length === 0) return [];
  const links = new Set(directions.map(({ link }) => link));
  const affected = [
    ...(links.size === 0
      ? []
      : [
          `${shareText(links.size, topology.links.length, 'link')} (${shareText(directions.length, 2 * topology.links.length, 'direction')})`,
        ]),
    ...(nodes.length === 0
      ? []
      : [`${shareText(nodes.length, topology.nodes.length, 'node')}: ${list(nodes)}`]),
  ];
  return [
    `faults affect ${affected.join(' and ')}`,
    ...linkLines([...links], directions, topology),
    ...(atOnce.length > 1
      ? [`at most ${String(atOnce.length)} steps are active at the same time: ${list(atOnce)}`]
      : []),
    ...(worst === null
      ? ['link faults never disconnect two nodes completely']
      : severedLines(worst.steps, worst.severed)),
    'chaos keeps control of the lab during faults, because it does not use the links of the lab',
  ];
}

function linkLines(
  links: readonly string[],
  directions: readonly ReachedDirection[],
  topology: Topology,
): readonly string[] {
  const lines = links.slice(0, MOST_LINKS).map((id) => {
    const link = topology.links.find((one) => one.id === id);
    const [first, second] = directions.filter((one) => one.link === id);
    if (link === undefined || first === undefined) return id;
    const [one, other] = [whatText(first), second === undefined ? '' : whatText(second)];
    if (one === other) return `${id} (${link.a.node} ↔ ${link.b.node}): ${one}`;
    const each = second === undefined ? [first] : [first, second];
    return `${id}: ${each.map((way) => `${arrow(link, way)} ${whatText(way)}`).join('; ')}`;
  });
  const rest = links.length - MOST_LINKS;
  return rest > 0 ? [...lines, moreText(rest, 'link')] : lines;
}

/** 'cut or impaired by steps …' */
function whatText({ effects, steps }: ReachedDirection): string {
  return `${EFFECTS.filter((effect) => effects.includes(effect))
    .map((effect) => EFFECT_WORDS[effect])
    .join(' or ')} by ${stepsText(steps)}`;
}

function severedLines(steps: readonly string[], severed: readonly Severed[]): readonly string[] {
  const lines = severed
    .slice(0, MOST_SEVERED)
    .map(({ from, to, bothWays }) =>
      bothWays
        ? `${groupText(from)} and ${groupText(to)} cannot reach each other`
        : `${groupText(from)} cannot reach ${groupText(to)}`,
    );
  const rest = severed.length - MOST_SEVERED;
  return [
    `worst case, during ${stepsText(steps)}:`,
    ...lines.map((line) => `  ${line}`),
    ...(rest > 0 ? [`  ${moreText(rest, 'group')}`] : []),
  ];
}

function shareText(count: number, total: number, noun: string): string {
  if (count !== total) return `${String(count)} of ${String(total)} ${noun}s`;
  if (total === 1) return `the only ${noun}`;
  return total === 2 ? `both ${noun}s` : `all ${String(total)} ${noun}s`;
}

function stepsText(steps: readonly string[]): string {
  return `${steps.length === 1 ? 'step' : 'steps'} ${list(steps.map((id) => `'${id}'`))}`;
}

function groupText(nodes: readonly string[]): string {
  return nodes.length === 1 ? list(nodes) : `[${list(nodes)}]`;
}

function moreText(count: number, noun: string): string {
  return `and ${String(count)} more ${noun}${count === 1 ? '' : 's'}`;
}

function list(names: readonly string[]): string {
  const rest = names.length - MOST_NAMES;
  const shown = names.slice(0, MOST_NAMES).join(', ');
  return rest > 0 ? `${shown} and ${String(rest)} more` : shown;
}
