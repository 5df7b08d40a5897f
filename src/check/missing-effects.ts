import type { FaultVerificationEvent } from '../events/events.ts';
import type { PlannedFault } from '../fault/planned-fault.ts';
import { faultKinds } from '../fault/registry.ts';
import type { PlannedStep } from '../plan/plan.ts';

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

function hasPackets(counts: readonly Pick<FaultVerificationEvent, 'seen' | 'near'>[]): boolean {
  return counts.some(({ seen, near = 0 }) => seen + near > 0);
}
