import type { PlacedStep } from './place-steps.ts';
import type { PlannedFault } from '../../fault/planned-fault.ts';
import type { PlannedStep } from '../../plan/plan.ts';
import type { SignalBoard } from '../signal-board.ts';

export type ResolvedFaults = Pick<PlacedStep, 'faults' | 'skipReason'>;

/**
 * Resolves a step's live targets from the current signal values. If one fault has no target, none of them is injected.
 */
export function resolveFaults({ faults }: PlannedStep, board: SignalBoard): ResolvedFaults {
  const resolved: PlannedFault[] = [];
  for (const fault of faults) {
    const { live } = fault;
    if (live === undefined) {
      resolved.push(fault);
      continue;
    }
    const value = board.get(live.signal);
    const target = typeof value === 'string' ? live.choices[value] : undefined;
    if (target === undefined) {
      const valueLabel = value === null ? 'unknown' : String(value);
      return {
        faults,
        skipReason: `${live.signal} was ${valueLabel}, which does not name a target in the lab`,
      };
    }
    resolved.push({ ...fault, target });
  }
  return { faults: resolved };
}

export function hasLiveTarget({ faults }: PlannedStep): boolean {
  return faults.some(({ live }) => live !== undefined);
}
