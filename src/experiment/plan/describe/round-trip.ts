import { formatDuration, formatRatio } from '../../../input/scenario/quantity-format.ts';
import type { WireDirection } from '../../../model/desired-state/desired-effect.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { PluginKinds } from '../kinds.ts';
import type { PlannedStep } from '../plan.ts';

interface PathImpairment {
  delayNs: number;
  jitterNs: number;
  lossRatio: number;
}

/**
 * Describes a step's effect on a round trip, one line per link. Delay and loss apply per direction, and it is easy to
 * forget that a round trip passes both directions. Faults with a traffic filter are left out, because they do not apply
 * to general traffic.
 */
export function describeRoundTrips(step: PlannedStep, { links }: Topology, kinds: PluginKinds): readonly string[] {
  const byLink = new Map<string, Map<string, PathImpairment>>();
  for (const fault of step.faults) {
    for (const direction of fault.target.directions) {
      const impairment = getImpairment(fault, direction, kinds);
      if (impairment === undefined) continue;
      const link = byLink.getOrInsertComputed(direction.link, () => new Map());
      const before = link.get(direction.direction);
      link.set(direction.direction, before === undefined ? impairment : combineImpairments(before, impairment));
    }
  }
  return [...byLink].map(([link, directions]) => {
    const roundTrip = [...directions.values()].reduce(combineImpairments);
    const oneWayNote = directions.size === 1 ? ' (only one direction is affected)' : '';
    const properties = roundTrip.lossRatio < 1 ? links.find(({ id }) => id === link)?.properties : undefined;
    const own = { delayNs: 0, jitterNs: 0, lossRatio: 0, ...properties };
    const total = formatImpairment([own, own].reduce(combineImpairments, roundTrip));
    const totalNote = properties === undefined ? '' : `; together with the link's permanent properties: ${total}`;
    return `round trip over ${link}: ${formatImpairment(roundTrip)}${oneWayNote}${totalNote}`;
  });
}

function getImpairment(
  fault: PlannedStep['faults'][number],
  direction: WireDirection,
  kinds: PluginKinds,
): PathImpairment | undefined {
  const kind = kinds.faults[fault.kind];
  if (kind?.scope !== 'wire') return undefined;
  // No round trip uses the ports that a move leaves behind.
  if (fault.kind === 'move') return undefined;
  const impairment: PathImpairment = { delayNs: 0, jitterNs: 0, lossRatio: 0 };
  for (const desired of kind.getDesiredEffects(fault.params, direction, '')) {
    if (desired.kind === 'carrier' || desired.kind === 'send' || desired.kind === 'join' || desired.kind === 'redirect')
      return undefined;
    if (desired.kind === 'cut') impairment.lossRatio = 1;
    else if (Object.keys(desired.match).length > 0) return undefined;
    // A fault that replays a recorded trace has no single delay or loss value.
    else if (desired.kind === 'impair' && desired.changes === true) return undefined;
    else if (desired.kind === 'impair') {
      impairment.delayNs += desired.impairment.delayNs ?? 0;
      impairment.jitterNs += desired.impairment.jitterNs ?? 0;
    }
  }
  for (const configured of kind.getExpectedEffects(fault.params)) {
    if (configured.quantity === 'loss' || configured.quantity === 'impair') {
      impairment.lossRatio = combineLossRatios(impairment.lossRatio, configured.ratio ?? 0);
    }
  }
  return impairment.delayNs > 0 || impairment.lossRatio > 0 ? impairment : undefined;
}

function combineImpairments(a: PathImpairment, b: PathImpairment): PathImpairment {
  return {
    delayNs: a.delayNs + b.delayNs,
    // The jitters are independent, so their variances add.
    jitterNs: Math.hypot(a.jitterNs, b.jitterNs),
    lossRatio: combineLossRatios(a.lossRatio, b.lossRatio),
  };
}

function combineLossRatios(a: number, b: number): number {
  return 1 - (1 - a) * (1 - b);
}

function formatImpairment({ delayNs, jitterNs, lossRatio }: PathImpairment): string {
  const formatRounded = (ns: number): string => formatDuration(Math.round(ns / 1e5) * 1e5);
  const parts: string[] = [];
  if (delayNs > 0) parts.push(`+${formatRounded(delayNs)}${jitterNs > 0 ? ` ±${formatRounded(jitterNs)}` : ''}`);
  if (lossRatio >= 1) parts.push('100% lost');
  else if (lossRatio > 0) {
    const value = Number(lossRatio.toPrecision(3));
    parts.push(`${formatRatio(value)} lost`);
  }
  return parts.join(', ');
}
