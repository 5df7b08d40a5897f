import type { FaultKind } from '../../fault/fault.ts';
import type { PlannedFault } from '../../fault/planned-fault.ts';
import { endpointName } from '../../lab/topology.ts';
import type { Topology, TopologyLink } from '../../lab/topology.ts';
import { formatQuantity } from '../../scenario/units.ts';
import type { WireDirection } from '../../want/want.ts';

/** 'impair dci (sw-a ↔ sw-b): delay 20ms ±5ms' */
export function describeFault(
  fault: PlannedFault,
  topology: Topology,
  kinds: Readonly<Record<string, FaultKind<unknown>>>,
): string {
  const what = kinds[fault.kind]?.describe(fault.params) ?? '';
  const where = describeTarget(fault, topology, kinds);
  const text = `${fault.kind} ${where}${pickedText(fault)}${what === '' ? '' : `: ${what}`}`;
  return `${text}${slowerLinkText(fault, topology, kinds[fault.kind])}`;
}

/** A rate above that of the link itself changes nothing, and links have one even where the lab file says nothing. */
function slowerLinkText(
  { params, target }: PlannedFault,
  { links }: Topology,
  kind: FaultKind<unknown> | undefined,
): string {
  const [first] = target.directions;
  const asked = (first === undefined ? undefined : kind?.wants?.(params, first, '')) ?? [];
  const rates = asked.flatMap((want) =>
    want.kind === 'impair' ? (want.impairment.rateBitPerSec ?? []) : [],
  );
  const named = new Set(target.directions.map(({ link }) => link));
  const slower = links.find(
    ({ id, rateBitPerSec }) => named.has(id) && rates.some((rate) => rate > rateBitPerSec),
  );
  if (slower === undefined) return '';
  const value = formatQuantity({ dimension: 'bit-rate', value: slower.rateBitPerSec });
  return ` (${slower.id} is already limited to ${value} by vars.chaos.rate in the lab)`;
}

function pickedText({ picked = [] }: PlannedFault): string {
  const each = picked.map(({ key, names, of }) => {
    return `${key} ${names.join(', ')} picked from ${String(of)}`;
  });
  return each.length === 0 ? '' : ` (${each.join('; ')})`;
}

/** Where a fault acts: links with the ways that it hits, or ends. */
export function describeTarget(
  { kind, params, target, live }: PlannedFault,
  topology: Topology,
  kinds: Readonly<Record<string, FaultKind<unknown>>>,
): string {
  if (live !== undefined) {
    const names = Object.keys(live.choices).join(' or ');
    return `${live.key} named by ${live.signal} (${names})`;
  }
  if (target.nodes !== undefined) return target.nodes.join(', ');
  if (target.directions.length === 0) return target.endpoints.join(', ');
  const found = kinds[kind];
  const carrier =
    found?.acts === 'wire' &&
    target.directions.every((direction) =>
      found.wants(params, direction, '').some((want) => want.kind === 'carrier'),
    );
  const links = new Map<string, WireDirection[]>();
  for (const direction of target.directions) {
    links.set(direction.link, [...(links.get(direction.link) ?? []), direction]);
  }
  const parts = [...links].map(([id, directions]) => {
    const link = topology.links.find((one) => one.id === id);
    if (link === undefined) return id;
    const [first] = directions;
    if (carrier) return `${id} at ${directions.map((one) => entering(link, one)).join(' and ')}`;
    if (directions.length > 1 || first === undefined)
      return `${id} (${link.a.node} ↔ ${link.b.node})`;
    return `${id} (${arrow(link, first)})`;
  });
  return parts.join(', ');
}

/** 'sw-a → sw-b' */
export function arrow(link: TopologyLink, { direction }: WireDirection): string {
  const [from, to] = direction === 'a>b' ? [link.a, link.b] : [link.b, link.a];
  return `${from.node} → ${to.node}`;
}

function entering(link: TopologyLink, { direction }: WireDirection): string {
  return endpointName(direction === 'a>b' ? link.a : link.b);
}
