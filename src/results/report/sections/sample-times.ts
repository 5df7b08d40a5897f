import { isTotal } from '../../../model/signal/signal-timing.ts';
import { findLastIndexAtOrBefore } from '../../../base/collections/partition-point.ts';
import { REACTION_NS } from '../../check/bounds/assumptions.ts';
import { getSignalTiming, listPolls, type SignalLog } from '../../check/bounds/signal-log.ts';
import { toMs, withChangePeriod } from '../format-values.ts';

/**
 * An observer that polls sees a change only at its next sample. Returns the time of the sample before the one that
 * showed a change at `atNs`, or undefined if `atNs` is the time of the change itself.
 */
export function findPreviousSampleNs(signal: string, atNs: number, log: SignalLog): number | undefined {
  const { fromNs = [], declared } = log.histories.get(signal) ?? {};
  if ((declared?.resolutionNs ?? 0) <= REACTION_NS) return undefined;
  const { resolutionNs, probe, average, kind } = getSignalTiming(signal, log);
  const index = findLastIndexAtOrBefore(fromNs, atNs);
  if (probe !== undefined || average !== undefined || isTotal(kind) || index < 1 || fromNs[index] !== atNs) {
    return undefined;
  }
  const previousNs = Math.max(
    atNs - resolutionNs,
    fromNs[index - 1] ?? -Infinity,
    listPolls(signal, log).findLast(({ t }) => t < atNs)?.since ?? -Infinity,
  );
  return atNs - previousNs > REACTION_NS ? previousNs : undefined;
}

/** Appends the period in which a signal changed, unless `atNs` is exact. */
export function withSamplePeriod(text: string, signal: string, atNs: number, log: SignalLog): string {
  const previousNs = findPreviousSampleNs(signal, atNs, log);
  return previousNs === undefined ? text : withChangePeriod(text, toMs(previousNs), toMs(atNs));
}
