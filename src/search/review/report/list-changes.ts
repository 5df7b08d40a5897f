import { formatCount, formatList } from '../../../base/text/format.ts';
import { maxOf, unique } from '../../../base/collections/lists.ts';
import type { TopologyLink } from '../../../model/topology/topology.ts';
import { toHostAddress } from '../../../base/net/ip-prefix.ts';
import { formatLinkProperties } from '../../../experiment/plan/describe/describe-links.ts';
import { formatBitRate } from '../../../input/scenario/quantity-format.ts';
import { listOwnAddresses, type LabElement, type LabMatch } from '../lab/match-labs.ts';
import type { LabNotice } from '../lab/survey.ts';
import type { ScheduledCase } from '../sampling/scheduled-case.ts';
import type { ReviewSetup } from '../review.ts';
import { mapSides } from '../sides.ts';
import { formatOutage } from './sentences.ts';

const MAX_NAMED = 4;

/** Describes how the two labs differ before any failure. */
export function listChanges(setup: ReviewSetup, cases: readonly ScheduledCase[]): readonly string[] {
  const { match, surveys, routeDifferences } = setup;
  const { old: before, new: after } = surveys;
  if (before === undefined || after === undefined) return [];
  const singles = Map.groupBy(cases, ({ failure }) =>
    failure?.parts.length === 1 ? failure.parts[0]?.element : undefined,
  );
  const describeElement = (element: LabElement): string | readonly string[] => {
    const { type, name, names, nodes, isMoved } = element;
    const title = type === 'node' ? 'Node' : 'Link';
    if (names.old === undefined) return `${title} ${name} was added.${describeOutage(singles.get(element) ?? [])}`;
    if (names.new === undefined) return `${title} ${name} was removed.`;
    if (isMoved) return `Link ${names.old} now joins ${formatList(nodes)}.`;
    // The default name of a link follows its nodes, and the other links between them.
    const hasDefaultNames = type === 'link' && name.includes('~') && names.old.includes('~');
    return names.old === name || hasDefaultNames ? [] : `${title} ${names.old} was renamed to ${name}.`;
  };
  const routes = Map.groupBy(routeDifferences, (route) => JSON.stringify([route.node.name, route.old, route.new]));
  return [
    ...[...match.nodes, ...match.links].flatMap(describeElement),
    ...listAddressChanges(setup),
    ...listMtuChanges(setup),
    ...listLinkChanges(setup),
    ...(before.runsSpanningTree === after.runsSpanningTree
      ? []
      : [`Spanning tree ${after.runsSpanningTree ? 'now runs' : 'no longer runs'}.`]),
    ...unique([...Object.keys(before.versions), ...Object.keys(after.versions)])
      .filter((name) => before.versions[name] !== after.versions[name])
      .map(
        (name) =>
          `The version of ${name} changed from ${before.versions[name] ?? 'none'} to ${after.versions[name] ?? 'none'}.`,
      ),
    ...listNewNotices(before.notices, after.notices, match),
    ...[...routes.values()].flatMap((group) =>
      group.slice(0, 1).map(({ node, old: oldExits, new: newExits }) => {
        const prefixes = abbreviate(group.map(({ prefix }) => prefix));
        if (newExits.length === 0) return `Node ${node.name} no longer has a route for ${prefixes}.`;
        const earlier = oldExits.length === 0 ? ', which is new' : ` instead of ${formatList(oldExits)}`;
        return `Node ${node.name} now routes ${prefixes} over ${formatList(newExits)}${earlier}.`;
      }),
    ),
  ];
}

/** A notice is not new if the old lab has it too, even for another node. */
function listNewNotices(before: readonly LabNotice[], after: readonly LabNotice[], match: LabMatch): readonly string[] {
  const withNewNames = (text: string): string => text.replace(/[\w-]+/gu, (word) => match.getNodeName('old', word));
  const known = new Set(before.flatMap(({ message }) => [message, withNewNames(message)]));
  const added = after.filter(({ message }) => !known.has(message));
  return [...Map.groupBy(added, ({ message }) => message)].map(([message, group]) => {
    const location = `${abbreviate(unique(group.flatMap(({ node }) => node ?? [])))} ${group[0]!.key ?? ''}`.trim();
    return `New note: ${location === '' ? '' : `${location}: `}${message.trim().replaceAll(/\r?\n/gu, '; ')}`;
  });
}

function listAddressChanges({ match, surveys, traffic }: ReviewSetup): readonly string[] {
  const byNode = mapSides(
    surveys,
    (survey) => new Map(survey.topology.nodes.map((node) => [node.name, listOwnAddresses(survey, node)])),
  );
  return match.nodes.flatMap(({ name, names }) => {
    const [before, after] = (['old', 'new'] as const).map((side) =>
      byNode[side]
        ?.get(names[side] ?? '')
        ?.filter((address) => !traffic.virtualAddresses.includes(toHostAddress(address))),
    );
    if (before === undefined || after === undefined) return [];
    const [lost, gained] = [
      before.filter((each) => !after.includes(each)),
      after.filter((each) => !before.includes(each)),
    ];
    const parts = [
      ...(lost.length > 0 ? [`no longer has ${abbreviate(lost)}`] : []),
      ...(gained.length > 0 ? [`now has ${abbreviate(gained)}`] : []),
    ];
    return parts.length === 0 ? [] : `Node ${name} ${parts.join(', and ')}.`;
  });
}

function listMtuChanges({ match, surveys }: ReviewSetup): readonly string[] {
  const changes = match.nodes.flatMap(({ name, names }) =>
    [...(surveys.new?.mtus.get(names.new ?? '') ?? [])].flatMap(([device, mtu]) => {
      const oldMtu = surveys.old?.mtus.get(names.old ?? '')?.get(device) ?? mtu;
      return oldMtu === mtu ? [] : { device: `${name}:${device}`, change: `from ${oldMtu} to ${mtu}` };
    }),
  );
  return [...Map.groupBy(changes, ({ change }) => change)].map(
    ([change, list]) => `The MTU of ${abbreviate(list.map(({ device }) => device))} changed ${change}.`,
  );
}

function listLinkChanges({ match, surveys }: ReviewSetup): readonly string[] {
  const textById = mapSides(
    surveys,
    ({ topology }) => new Map(topology.links.map((link) => [link.id, describeLink(link)])),
  );
  const changes = match.links.flatMap(({ name, names }) => {
    const [before, after] = (['old', 'new'] as const).map((side) => textById[side]?.get(names[side] ?? ''));
    return before === undefined || after === undefined || before === after
      ? []
      : { name, change: `from ${before} to ${after}` };
  });
  return [...Map.groupBy(changes, ({ change }) => change)].map(
    ([change, list]) =>
      `${list.length === 1 ? 'Link' : 'Links'} ${abbreviate(list.map(({ name }) => name))} changed ${change}.`,
  );
}

function describeLink({ rateBitPerSec, properties }: TopologyLink): string {
  const rate = formatBitRate(rateBitPerSec);
  return properties === undefined ? rate : `${rate} (${formatLinkProperties(properties)})`;
}

/** Returns 'a, b and c', or 'a, b, c and 7 more'. */
export function abbreviate(items: readonly string[]): string {
  return formatList(items, items.length > MAX_NAMED ? MAX_NAMED - 1 : MAX_NAMED);
}

function describeOutage(cases: readonly ScheduledCase[]): string {
  const samples = cases.flatMap(({ reviewCase }) => reviewCase.samples.new);
  if (samples.length === 0 || samples.some(({ problem }) => problem !== undefined)) return '';
  const readings = samples
    .flatMap((sample) => [...sample.readings.values()])
    .filter(({ of }) => of.phase === 'failure' && of.indicator?.type === 'traffic');
  const worstMs = maxOf(readings.map(({ value }) => value ?? 0));
  if (readings.length === 0) return ' Its failure affected none of the compared traffic.';
  const flows = formatCount(unique(readings.map(({ of }) => of.key)).length, 'flow');
  return ` Its failure interrupts ${flows} ${worstMs === Infinity ? 'until it recovers' : `for up to ${formatOutage(worstMs)}`}.`;
}
