import { formatFailureSentence } from '../../check/explain/failure-sentence.ts';
import { explainUnusable, isUsable } from '../../check/is-usable.ts';
import type { SignalLog } from '../../check/bounds/signal-log.ts';
import { readTruth } from '../../check/bounds/truth.ts';
import { parseExpression } from '../../scenario/expression/parse.ts';
import { sumBy } from '../../collections/lists.ts';
import { getClaims } from '../../report/report-claims.ts';
import type { Report } from '../../report/report.ts';
import { NS_PER_MS } from '../../scenario/units.ts';
import { formatCondition, getIndicatorKey, type Indicator } from '../lab/indicators.ts';
import {
  createEvent,
  toReadings,
  type ReviewedValue,
  type ValueReading,
  type RelativeSpan,
  type SampleContent,
} from './sample.ts';

export interface ReadingWindow {
  readonly phase: ReviewedValue['phase'];
  readonly fromMs: number;
  readonly toMs: number;
  /** The time from which spans are counted. */
  readonly originMs: number;
}

/** A packet from the last second of a failure can still be delivered after the failure has ended. */
export const IN_FLIGHT_MS = 1500;
/** A violation at the end of a window counts as permanent if it has lasted this long. */
const MIN_PERMANENT_MS = 3000;
const MAX_SPANS = 40;

const NOT_READY = createEvent('the lab', 'not ready');

/**
 * Measures how long the samples show an indicator as violated. Returns undefined if it was met all the time. The value
 * is unknown if missing data could hide a violation.
 */
export function readOutage(log: SignalLog, indicator: Indicator, window: ReadingWindow): ValueReading | undefined {
  const { phase, toMs, originMs } = window;
  const { violated, hasGap } = findViolations(log, indicator, window);
  const totalMs = sumBy(violated, ([from, to]) => to - from);
  if (totalMs < 1 && !hasGap) return undefined;
  const isPermanent = violated.some(([from, to]) => to >= toMs - IN_FLIGHT_MS && to - from >= MIN_PERMANENT_MS);
  return {
    of: toOutageValue(indicator, phase, toMs - window.fromMs),
    value: isPermanent ? Infinity : hasGap ? null : totalMs,
    spans: violated.slice(0, MAX_SPANS).map(([from, to]) => [Math.round(from - originMs), Math.round(to - originMs)]),
  };
}

export function toOutageValue(indicator: Indicator, phase: ReviewedValue['phase'], windowMs: number): ReviewedValue {
  const { subject, problem, resolutionMs, backgroundRatio = 0, type } = indicator;
  const resolution = Math.max(resolutionMs, backgroundRatio * windowMs);
  const key = `${phase} ${getIndicatorKey(indicator)}`;
  return {
    key,
    type: 'outage',
    phase,
    subject,
    problem,
    better: type === 'role' ? 'role' : 'lower',
    resolution,
    // Samples are stored, and the definition of a probe is large.
    indicator: { ...indicator, observe: undefined, probes: undefined },
  };
}

function findViolations(
  log: SignalLog,
  indicator: Indicator,
  { fromMs, toMs }: ReadingWindow,
): { readonly violated: readonly RelativeSpan[]; readonly hasGap: boolean } {
  // A probe has no value if it could never send.
  const values = indicator.type === 'traffic' ? log.histories.get(indicator.signal)?.values : undefined;
  if (values?.every((value) => value === null) === true) return { violated: [[fromMs, toMs]], hasGap: false };
  const window = { fromNs: fromMs * NS_PER_MS, toNs: toMs * NS_PER_MS };
  const { seen, doubts } = readTruth(parseExpression(formatCondition(indicator)), false, window, log);
  const violated = seen.map(({ fromNs, toNs }): RelativeSpan => [fromNs / NS_PER_MS, toNs / NS_PER_MS]);
  return { violated, hasGap: doubts.some(({ cause }) => cause !== 'timing') };
}

/** Returns a sample for a lab that was not in working order before its failure. */
export function createUnreadySample(reason: string): SampleContent {
  return {
    readings: toReadings([{ of: NOT_READY, value: 1, detail: reason.replace(/^the lab never became ready: /u, '') }]),
    problem: reason,
  };
}

/** Returns a sample without values if the run has none that can be trusted. A failed check may still count. */
export function readUnusableRun(report: Report): SampleContent | undefined {
  const { run, verdict } = report;
  if (run.endReason === 'never-ready' || run.endReason === 'lab-failed') return createUnreadySample(verdict.judgement);
  const claims = getClaims(report);
  const problem = explainUnusable(claims, 'pass');
  if (problem === undefined) return undefined;
  const failures = isUsable(claims, 'failure') ? readChecks(report).filter(({ value }) => value === 1) : [];
  return { readings: toReadings(failures), problem };
}

/** Reads the checks that did not pass. They include the built-in checks for crashes and restarts. */
export function readChecks({ checks }: Report): readonly ValueReading[] {
  return checks
    .filter(({ outcome }) => outcome !== 'pass')
    .map((check) => ({
      of: createEvent(`the check "${check.name}"`, 'failing'),
      value: check.outcome === 'inconclusive' ? null : 1,
      detail: check.outcome === 'inconclusive' ? check.observed : formatFailureSentence(check),
    }));
}
