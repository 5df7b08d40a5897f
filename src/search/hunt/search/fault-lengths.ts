import type { HuntLimits } from '../../../experiment/plan/plan-hunt.ts';
import type { LabTimers } from './lab-timers.ts';
import { faultKinds } from '../../../plugins/fault/registry.ts';
import type { FaultLength } from '../../../plugins/fault/fault-traits.ts';

const BLIP_MS = 200;
/** The shrinker leaves this time as it is, and runs that start their faults at the same time share a checkpoint. */
const START_MS = 1000;

/** Returns the lengths that suit a kind of fault, with their priorities. */
export function listLengths(kind: string): readonly (readonly [FaultLength, number])[] {
  return Object.entries(faultKinds[kind]!.hunt.lengths) as [FaultLength, number][];
}

export function isSlow(length: FaultLength): length is 'refresh' | 'expiry' {
  return length === 'refresh' || length === 'expiry';
}

export function isSilent(kind: string): boolean {
  return faultKinds[kind]!.traits.isSilent;
}

/** Returns the times of a single fault, or undefined if the limits do not allow this length. */
export function getFaultTimes(
  kind: string,
  length: FaultLength,
  { failoverMs, refreshMs }: LabTimers,
  limits: HuntLimits,
): { readonly atMs: number; readonly forMs: number } | undefined {
  const atMs = length === 'refresh' ? refreshMs : Math.min(START_MS, Math.floor(limits.longestScheduleMs / 4));
  const longestMs = Math.min(limits.longestFaultMs, limits.longestScheduleMs - atMs);
  if (!isSlow(length)) {
    const wantedMs = { instant: 1, short: isSilent(kind) ? failoverMs / 8 : BLIP_MS, long: failoverMs }[length];
    return { atMs, forMs: Math.min(clampDuration(kind, wantedMs, limits), longestMs) };
  }
  const forMs = length === 'refresh' ? refreshMs : 2 * refreshMs;
  return forMs > longestMs ? undefined : { atMs, forMs };
}

export function clampDuration(kind: string, ms: number, { longestFaultMs }: HuntLimits): number {
  const { minMs, maxMs = Infinity } = faultKinds[kind]!.hunt;
  return Math.min(Math.max(Math.round(ms), minMs), maxMs, longestFaultMs);
}
