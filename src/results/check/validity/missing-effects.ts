import { sumBy } from '../../../base/collections/lists.ts';
import type { FaultVerificationEvent } from '../../../model/events/events.ts';
import type { PlannedFault } from '../../../plugins/fault/planned-fault.ts';
import { faultKinds } from '../../../plugins/fault/registry.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { PlannedStep } from '../../../experiment/plan/plan.ts';
import { formatLinkDirection } from '../explain/format-verification.ts';

const NO_PACKETS = { seen: 0, hit: 0, near: 0 };

/**
 * Returns the reasons why the packet counts do not show that a link fault took effect. A kept fault must take effect
 * before its step ends, because checks refer to the step, and its final counts include packets that no check observed.
 */
export function findMissingEffects(
  { keep }: Pick<PlannedStep, 'keep'>,
  { kind: name, params }: Pick<PlannedFault, 'kind' | 'params'>,
  measurements: readonly FaultVerificationEvent[],
): readonly string[] {
  const kind = faultKinds[name];
  if (kind?.scope !== 'wire' || measurements.length === 0) return [];
  const missing = kind.explainMissingEffect?.(params, measurements) ?? [];
  if (!keep || missing.length > 0) return missing;
  const stepCounts = measurements.map(({ quantity, atStepEnd = NO_PACKETS }) => ({ quantity, ...atStepEnd }));
  const isLate =
    (kind.explainMissingEffect?.(params, stepCounts) ?? []).length > 0 ||
    (kind.hasTrafficFilter?.(params) === true && hasPackets(measurements) && !hasPackets(stepCounts));
  return isLate
    ? ['the packets that verify the kept fault came only after the step had ended; make the step longer']
    : [];
}

/**
 * Returns a reason if other faults may have lost all the large packets that verify a `larger-than` fault. These packets
 * are counted before netem, which does not count its drops by size. Any of its drops may have been a large packet.
 * @param isConcurrent whether a step was active at the same time as the fault
 */
export function findHiddenSizeLimit(
  measurements: readonly FaultVerificationEvent[],
  allMeasurements: readonly FaultVerificationEvent[],
  isConcurrent: (step: string) => boolean,
): readonly string[] {
  const withLargePackets = measurements.filter(({ near = 0 }) => near > 0);
  // A drop rule acts before netem.
  const hasDropped = measurements.some(({ quantity, hit }) => quantity === 'loss' && hit > 0);
  if (hasDropped || withLargePackets.length === 0) return [];
  const hasSurvivors = withLargePackets.some(({ link, direction, near = 0 }) => {
    const netems = allMeasurements
      .filter((other) => other.quantity === 'impair' && other.link === link && other.direction === direction)
      .filter((other) => !measurements.includes(other) && isConcurrent(other.step));
    return near > sumBy(netems, ({ hit }) => hit);
  });
  return hasSurvivors ? [] : ['another fault on the link may have lost all large packets; test this fault alone'];
}

/** Returns the reasons why frames may have escaped a link fault. One frame is enough to change what a lab does. */
export function findEscapedFrames(
  kind: string,
  measurements: readonly FaultVerificationEvent[],
  topology: Topology,
): readonly string[] {
  const explain = (quantity: string): string => {
    if (quantity === 'refused')
      return 'were dropped without a reply, because chaos cannot answer in their encapsulation; drop them without a reply, or use another link';
    if (kind !== 'partition')
      return 'passed with headers that the filter cannot parse, such as a pseudowire or MACsec; remove the filter, or use another link';
    return topology.attached === undefined
      ? 'may have crossed the partition, because chaos could not tell which node sent them; put the switches on the sides too'
      : 'may have crossed the partition, because their source MAC address is not that of the interface; put the switches on the sides too';
  };
  const reasons = new Set<string>();
  for (const measurement of measurements) {
    const { link, direction, quantity, undecided = 0, routed = 0, misdirected = 0, bypassed = 0, relay } = measurement;
    const path = formatLinkDirection(link, direction, topology);
    if (undecided > 0) {
      reasons.add(`frames on ${path} (n = ${undecided}) ${explain(quantity)}`);
    }
    if (routed > 0) {
      reasons.add(`packets on ${path} (n = ${routed}) were routed across the partition; add the router to one side`);
    }
    if (misdirected > 0) {
      reasons.add(
        `frames on ${path} (n = ${misdirected}) were sent to a shared MAC address that the switch had learned from the other side; put the switch on one side, or use black holes`,
      );
    }
    if (bypassed > 0) {
      reasons.add(
        `frames on ${path} (n = ${bypassed}) may have bypassed the fault; the node can send frames around nftables or qdiscs, as XDP, tc redirects and some raw sockets do; use a black hole, or the other direction`,
      );
    }
    if (measurement.raised === true) {
      reasons.add(
        `link ${link} regained its carrier before the fault ended, because a node brought its port up; use a black hole`,
      );
    }
    if (relay !== undefined) {
      reasons.add(`${relay}, so packets may have crossed the partition; add the node to one side`);
    }
  }
  return [...reasons];
}

function hasPackets(counts: readonly Pick<FaultVerificationEvent, 'seen' | 'near'>[]): boolean {
  return counts.some(({ seen, near = 0 }) => seen + near > 0);
}
