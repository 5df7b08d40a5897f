import { isMap } from '../../../base/collections/is-map.ts';
import type { FaultKind } from '../../../plugins/fault/fault.ts';
import { getMovePorts } from '../../../plugins/fault/move/move.ts';
import type { PlannedFault } from '../../../plugins/fault/planned-fault.ts';
import { endpointName, type Topology, type TopologyLink } from '../../../model/topology/topology.ts';
import { formatBitRate } from '../../../input/scenario/units.ts';
import type { WireDirection } from '../../../model/desired-state/desired-effect.ts';
import type { PlannedAction } from '../plan.ts';
import { toPlaceholder } from '../target/dynamic-target.ts';

/** Describes a fault, for example 'impair dci (sw-a ↔ sw-b): delay 20ms ±5ms'. */
export function describeFault(
  fault: PlannedFault,
  topology: Topology,
  kinds: Readonly<Record<string, FaultKind<unknown>>>,
): string {
  const details = kinds[fault.kind]?.describe(fault.params) ?? '';
  const target = describeTarget(fault, topology, kinds);
  const text = `${fault.kind} ${target}${formatSelections(fault)}${details === '' ? '' : `: ${details}`}`;
  return `${text}${formatSlowerLinkNote(fault, topology, kinds[fault.kind])}`;
}

/** Describes a fault without its parameters, for example 'impair dci' or 'kill bgpd on r2'. */
export function summarizeFault(
  fault: PlannedFault,
  topology: Topology,
  kinds: Readonly<Record<string, FaultKind<unknown>>>,
): string {
  const service = isMap(fault.params) ? fault.params['service'] : undefined;
  // Without the service, "kill r2" would read as if the whole node was killed.
  const subject = typeof service === 'string' ? `${service} on ` : '';
  return `${fault.kind} ${subject}${describeTarget(fault, topology, kinds, { isBrief: true })}`;
}

export function describeAction({ node, argv, rc }: PlannedAction): string {
  const expected = rc === 0 ? '' : `, expecting exit code ${rc}`;
  return `run on ${node}: ${argv.join(' ')}${expected}`;
}

/**
 * Returns a note if the fault's rate limit is above the link's own rate, because the limit then has no effect. Links
 * have a rate even if the lab file sets none.
 */
function formatSlowerLinkNote(
  { params, target }: PlannedFault,
  { links }: Topology,
  kind: FaultKind<unknown> | undefined,
): string {
  const [first] = target.directions;
  const desiredEffects = (first === undefined ? undefined : kind?.getDesiredEffects?.(params, first, '')) ?? [];
  const rates = desiredEffects.flatMap((desired) =>
    desired.kind === 'impair' ? (desired.impairment.rateBitPerSec ?? []) : [],
  );
  const linkIds = new Set(target.directions.map(({ link }) => link));
  const slowerLink = links.find(
    ({ id, rateBitPerSec }) => linkIds.has(id) && rates.some((rate) => rate > rateBitPerSec),
  );
  if (slowerLink === undefined) return '';
  const value = formatBitRate(slowerLink.rateBitPerSec);
  return ` (${slowerLink.id} is already limited to ${value} by vars.chaos.rate in the lab)`;
}

function formatSelections({ picked = [], roles }: PlannedFault): string {
  const picks = picked.map(({ key, names, of }) => `${key} ${names.join(', ')} picked from ${of}`);
  if (roles?.selected !== undefined) picks.push(`${roles.selected.join(', ')} selected by role`);
  return picks.length === 0 ? '' : ` (${picks.join('; ')})`;
}

/** Describes where a fault acts: on nodes, on endpoints, or on links and their directions. */
export function describeTarget(
  { kind, params, target, roles }: PlannedFault,
  topology: Topology,
  kinds: Readonly<Record<string, FaultKind<unknown>>>,
  { isBrief = false }: { readonly isBrief?: boolean } = {},
): string {
  if (roles !== undefined && roles.selected === undefined) {
    if (kinds[kind]?.selectsOwnTarget === true) return 'selected when the step starts';
    const targetKeys = roles.keys.filter(({ key }) => !(key in (kinds[kind]?.targetParams ?? {})));
    return [...targetKeys.map((each) => [each.key, toPlaceholder(each)] as const), ...Object.entries(roles.written)]
      .map(([key, value]) => `${key} ${[value].flat().join(', ')}`)
      .join(' ');
  }
  const ports = getMovePorts({ kind, params });
  if (ports !== undefined) return `from ${ports.node.link} to ${ports.newPort.link}`;
  if (target.nodes !== undefined) return target.nodes.join(', ');
  if (target.directions.length === 0) return target.endpoints.join(', ');
  const faultKind = kinds[kind];
  const isCarrierFault =
    faultKind?.scope === 'wire' &&
    target.directions.every((direction) =>
      faultKind.getDesiredEffects(params, direction, '').some((desired) => desired.kind === 'carrier'),
    );
  const links = Map.groupBy(target.directions, ({ link }) => link);
  const parts = [...links].map(([id, directions]) => {
    const link = topology.links.find((item) => item.id === id);
    if (link === undefined) return id;
    const [first] = directions;
    if (isCarrierFault) return `${id} at ${directions.map((item) => getIngressEndpoint(link, item)).join(' and ')}`;
    if (directions.length > 1 || first === undefined) return isBrief ? id : `${id} (${link.a.node} ↔ ${link.b.node})`;
    return `${id} (${formatNodeDirection(link, first)})`;
  });
  return parts.join(', ');
}

/** Formats a direction as 'sw-a → sw-b'. */
export function formatNodeDirection(link: TopologyLink, { direction }: WireDirection): string {
  const [from, to] = direction === 'a>b' ? [link.a, link.b] : [link.b, link.a];
  return `${from.node} → ${to.node}`;
}

function getIngressEndpoint(link: TopologyLink, { direction }: WireDirection): string {
  return endpointName(direction === 'a>b' ? link.a : link.b);
}
