/** Asks the search for the worst moments of one failure, and reads its result. */
import { maxOf, minOf } from '../../../base/collections/lists.ts';
import { summarizeCurve } from '../../../results/check/worst-case.ts';
import { NS_PER_MS, NS_PER_S } from '../../../input/scenario/units.ts';
import { isHardKind, isRepeated, type LabFailure } from '../lab/failures.ts';
import { formatCondition, isJudged, type Indicator } from '../lab/indicators.ts';
import type { ReviewRun, ScenarioDraft } from '../review-runner.ts';
import type { Side } from '../sides.ts';
import type { FailureTrial } from './failure-trial.ts';
import { getToleratedOutageMs, type ValueDifference } from './judge.ts';
import { getOutageKey, getSideKey, type MomentFinding, type ReviewCase, type SampleContent } from './sample.ts';

export const FAILURE_STEP = 'failure';

/** Each measure is named after its phase. */
type Phase = 'failure' | 'recovery';

/** The search can shorten the recovery of a trial, so no window has a fixed end. */
const WINDOWS: Readonly<Record<Phase, string>> = { failure: FAILURE_STEP, recovery: `${FAILURE_STEP}.end .. run.end` };

/**
 * Lists the phases whose moment is searched. Chance decides the result of a repeated failure, and pairs are too
 * many. A link has two one-way losses, so their repair is left to the search of its silent failure.
 */
export function listSearchedPhases(failure: LabFailure): readonly Phase[] {
  if (failure.parts.length > 1 || isRepeated(failure)) return [];
  return failure.parts.every(({ kind }) => isHardKind(kind)) ? ['failure', 'recovery'] : ['failure'];
}

/**
 * Each measure costs runs, so all indicators share one for each phase: the time for which any of them is violated.
 */
export function draftSearch(
  trial: FailureTrial,
  side: Side,
  indicators: readonly Indicator[],
): Pick<ScenarioDraft, 'searchesWorstCase'> & { readonly measure?: object } {
  const measures = listSearchedPhases(trial.failure).flatMap((phase) => {
    const measured = indicators.filter(
      (each) => isMeasured(each, trial) && !trial.unsearchedKeys.includes(getSideKey(side, getOutageKey(each, phase))),
    );
    const form = measured.some(({ backgroundRatio }) => backgroundRatio !== undefined) ? 'longest' : 'time';
    const condition = `not (${measured.map(formatCondition).join(' and ')})`;
    return measured.length === 0
      ? []
      : [[phase, { [form]: condition, during: WINDOWS[phase], better: 'lower' }] as const];
  });
  return measures.length === 0 ? {} : { searchesWorstCase: true, measure: Object.fromEntries(measures) };
}

/** The slow flows of large packets would make the measure coarse. */
function isMeasured(indicator: Indicator, { excusedNodes }: FailureTrial): boolean {
  return isJudged(indicator, excusedNodes) && indicator.packetBytes === undefined;
}

/**
 * A permanent outage hides the others from the search. That is enough for an audit, which then fails, but a comparison
 * needs their worst moments too. Lists the permanent outages that it must also leave out for that.
 */
export function listHidingKeys(trial: FailureTrial, { sides, samples }: ReviewCase): readonly string[] {
  if (trial.isAudit || listSearchedPhases(trial.failure).length === 0) return [];
  return sides.flatMap((side) =>
    samples[side].flatMap(({ readings }) => {
      const outages = [...readings.values()].flatMap(({ of: { key, phase, indicator, resolution }, value }) => {
        const isLong = phase === 'failure' && (value ?? 0) > getToleratedOutageMs(resolution);
        return isLong && indicator && isMeasured(indicator, trial) ? { key: getSideKey(side, key), value } : [];
      });
      const searched = outages.filter(({ key }) => !trial.unsearchedKeys.includes(key));
      const permanent = searched.filter(({ value }) => value === Infinity);
      return permanent.length < searched.length ? permanent.map(({ key }) => key) : [];
    }),
  );
}

/** Returns true if a difference is so large that further seeds can confirm it at any moment, without a search. */
export function exceedsMoments({ of, lowWorst, exceeding }: ValueDifference, { samples }: ReviewCase): boolean {
  const rangesMs = [...samples.old, ...samples.new].map(({ search }) => search?.[of.phase]?.rangeMs ?? 0);
  return of.type === 'outage' && minOf(exceeding) - lowWorst > 2 * maxOf(rangesMs);
}

/** Returns nothing for a run without a search. */
export function readSearch({ report, signals }: ReviewRun): Pick<SampleContent, 'moment' | 'search'> {
  const { start, end } = signals.times.steps.get(FAILURE_STEP)?.scheduled ?? {};
  if (report.worstCase === undefined || start === undefined || end === undefined) return {};
  // A measure can depend on both the start and the end of the failure, and then has a curve for each.
  const byPhase = Map.groupBy(report.worstCase.curves, ({ name }) => name);
  const findings = [...byPhase].map(([phase, curves]): [string, MomentFinding] => {
    const ownNs = Number(report.measures.find(({ name }) => name === phase)?.value) * NS_PER_S;
    const summaries = curves.map(summarizeCurve);
    const possibleNs = maxOf(summaries.map((each) => each.possibleNs));
    const rangeMs = maxOf(summaries.map(({ lowNs, highNs }) => highNs - lowNs)) / NS_PER_MS;
    const reason = curves.findLast((curve) => curve.reason !== undefined)?.reason;
    return [phase, { marginMs: Math.max(0, possibleNs - ownNs) / NS_PER_MS, rangeMs, reason }];
  });
  return { moment: { atNs: start, forNs: end - start }, search: Object.fromEntries(findings) };
}
