import { endpointName, type Topology } from '../../../model/topology/topology.ts';
import { formatBitRate } from '../../../input/scenario/quantity-format.ts';
import type { Direction, WireDirection } from '../../../model/desired-state/desired-effect.ts';
import { formatPercent, formatDecimal } from '../../../base/text/format.ts';

/** Formats a configured or measured fault effect in its unit: ratios in %, delays in ms. */
export function formatVerificationValue(quantity: string, value: number | null): string {
  if (value === null) return '-';
  if (quantity === 'delay' || quantity === 'jitter') return `${formatDecimal(value / 1e6, 3)} ms`;
  if (quantity === 'rate') return formatBitRate(Number(value.toPrecision(4)));
  if (quantity === 'sent') return `${Number(value.toPrecision(4))}/s`;
  return value >= 0 && value <= 1 ? formatPercent(value) : String(value);
}

/** Formats one direction of a link, for example 'fw-a:eth1 -> fw-b:eth1'. */
export function formatLinkDirection(link: string, direction: Direction, topology: Topology): string {
  return formatFramePath({ link, direction }, { link, direction }, topology);
}

/** Formats the sender of `entry` and the receiver of `exit`. They are on different links if a node has moved. */
export function formatFramePath(entry: WireDirection, exit: WireDirection, topology: Topology): string {
  const [entryLink, exitLink] = [entry, exit].map(({ link }) => topology.links.find(({ id }) => id === link));
  if (entryLink === undefined || exitLink === undefined) return `${entry.link} ${entry.direction}`;
  const sender = entry.direction === 'a>b' ? entryLink.a : entryLink.b;
  const receiver = exit.direction === 'a>b' ? exitLink.b : exitLink.a;
  return `${endpointName(sender)} -> ${endpointName(receiver)}`;
}
