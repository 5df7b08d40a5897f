import type { Plan } from '../../experiment/plan/plan.ts';
import { NS_PER_MS } from '../../input/scenario/units.ts';
import { getScheduleEndMs, type Schedule } from './schedule.ts';

/** The assumed length of a recovery that ends on a condition. */
const TYPICAL_RECOVERY_MS = 30_000;
/** Starting a run from a checkpoint and evaluating it take about as much CPU time as this much lab time. */
const START_COST_MS = 20_000;

/** Returns the cost of a run in lab time. Unlike CPU time, it is the same on every machine. */
export function estimateCostMs(schedule: Pick<Schedule, 'steps' | 'idleMs'>, plan: Plan): number {
  const recoveryMs = Math.max(estimateRecoveryMs(plan), (plan.recovery.extendedNs ?? 0) / NS_PER_MS);
  return START_COST_MS + getScheduleEndMs(schedule) + (schedule.idleMs ?? recoveryMs);
}

/** Returns the length of the scenario's recovery, without its extension. */
export function estimateRecoveryMs({ recovery }: Plan): number {
  return recovery.type === 'time'
    ? recovery.forNs / NS_PER_MS
    : Math.min(recovery.atMostNs / NS_PER_MS, TYPICAL_RECOVERY_MS);
}
