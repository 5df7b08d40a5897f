/** Tells when the faults of a run only made its links slower. */
import { isMap } from '../../../base/collections/is-map.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import type { PlannedStep } from '../../../experiment/plan/plan.ts';
import type { Impairment } from '../../../model/desired-state/desired-effect.ts';
import type { ImpairParams } from '../../../plugins/fault/impair/impair-schema.ts';
import { meanLoss } from '../../../plugins/fault/impair/loss.ts';
import type { PlannedFault } from '../../../plugins/fault/planned-fault.ts';
import { listFaultPeriods, type RunTimes } from '../log/run-times.ts';
import { mergeSpans, overlapsAny } from '../time-spans.ts';
import { isLightLoss } from './assumptions.ts';

/** Returns a test for whether a delay or a rate limit was active in a period, and no other fault. */
export function createSlowLinksTest(steps: readonly PlannedStep[], times: RunTimes): (period: TimeSpan) => boolean {
  const slowSteps = new Set(steps.filter(({ faults }) => faults.every(onlySlowsLinks)).map(({ id }) => id));
  const periods = listFaultPeriods(times).toSorted((a, b) => a.fromNs - b.fromNs);
  const slow = mergeSpans(periods.filter(({ step }) => slowSteps.has(step)));
  const others = mergeSpans(periods.filter(({ step }) => !slowSteps.has(step)));
  return (period) => overlapsAny(slow, period) && !overlapsAny(others, period);
}

/** With heavy loss, a slow answer is likely to be a retransmission. */
function onlySlowsLinks({ kind, params }: PlannedFault): boolean {
  if (kind !== 'impair' || !isMap(params)) return false;
  const { impairment = {}, loss, trace } = params as Partial<ImpairParams>;
  const settings: readonly Impairment[] = trace?.rows ?? [
    { ...impairment, lossRatio: loss === undefined ? 0 : meanLoss(loss) },
  ];
  return settings.every(
    ({ delayNs, rateBitPerSec, slotMaxNs, lossRatio = 0, corruptRatio = 0 }) =>
      (delayNs ?? rateBitPerSec ?? slotMaxNs) !== undefined && isLightLoss(lossRatio + corruptRatio),
  );
}
