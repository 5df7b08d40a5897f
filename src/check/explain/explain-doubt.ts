import type { TimeSpan } from '../../collections/time-span.ts';
import type { Expression } from '../../scenario/expression/ast.ts';
import { getSignalPaths } from '../../scenario/expression/evaluate.ts';
import { NS_PER_S } from '../../scenario/units.ts';
import type { Bounds } from '../bounds/quantities.ts';
import { getSignalTiming, getSlowestNs, getStalenessNs } from '../bounds/signal-log.ts';
import { listSlowRequests } from '../bounds/slow-requests.ts';
import type { Doubt, Truth } from '../bounds/truth.ts';
import type { CheckContext } from '../check-context.ts';
import { explainSilence } from './explain-silence.ts';
import { formatList, formatNs } from '../format.ts';
import { findLatencySignals } from '../measures/latency-measures.ts';
import { getSignalFlow, getSignalValueAt } from '../log/signal-history.ts';
import { overlapsAny, totalNs } from '../time-spans.ts';

/** Explains that data is missing in these doubts. Returns undefined if they only concern the timing of changes. */
export function explainMissingTime(
  doubts: readonly Doubt[],
  { unknown }: Truth,
  expression: Expression,
  context: CheckContext,
  where: string = 'of the window',
): string | undefined {
  const short = doubts.find(({ cause }) => cause === 'short-window');
  if (short !== undefined) {
    const [length, resolution] = [totalNs([short]), getStalenessNs(expression, context)].map(formatNs);
    return `the window (${length}) is shorter than the signal's resolution (${resolution}), so it may contain no sample`;
  }
  const gaps = doubts.filter(({ cause }) => cause === 'no-data');
  if (gaps.length === 0) return undefined;
  const logged = unknown.filter((span) => overlapsAny(gaps, span));
  const spans = logged.length > 0 ? logged : gaps;
  const amount = Number.isFinite(totalNs(spans)) ? formatNs(totalNs(spans)) : 'the rest';
  const { fromNs = 0, toNs = 0 } = spans[0] ?? {};
  const unanswered = findLatencySignals({ expression }, context)
    .map(({ path }) => path)
    .filter((path) => {
      const answered = context.histories.get(`${getSignalFlow(path)}.answered`);
      return getSignalValueAt(answered, (fromNs + toNs) / 2) === false;
    });
  if (unanswered.length > 0) {
    return `${formatList(unanswered)} could not be measured for ${amount} ${where}: no packet or request sent in that time succeeded`;
  }
  const advice = fromNs === 0 ? "; to start the timeline after the first value, add a condition under 'ready'" : '';
  return `no data for ${amount} ${where}${explainSilence(expression, gaps, context)}${advice}`;
}

/** Explains that the samples do not show whether the condition had a value in this span. */
export function explainTiming({ fromNs, toNs, signals }: Doubt, expression: Expression, context: CheckContext): string {
  const resolution = formatNs(getSlowestNs(expression, context));
  const slow = explainSlowRequest(expression, { fromNs, toNs: toNs + 1 }, context);
  if (slow !== undefined) return slow;
  if (toNs - fromNs === 1 && signals.some((path) => getSignalTiming(path, context).average !== undefined)) {
    return `the result depends on where a second begins: the reported seconds before and after ${formatNs(toNs)} do not decide it for a second that spans both`;
  }
  if (signals.length > 1) {
    return `${formatList(signals.slice(0, 4))} changed too close together at about ${formatNs(fromNs)} to know their order (resolution ${resolution})`;
  }
  return `${signals[0] ?? 'the condition'} changed too close to the start or end of the window: at its resolution (${resolution}), its value is not known from ${formatNs(fromNs)} to ${formatNs(toNs)}`;
}

/** Explains that the bounds of a time lie on both sides of its limit. */
export function explainTooClose({ low, high }: Bounds, limitNs: number, resolutionNs: number): string {
  return `too close to the limit (${formatNs(limitNs)}): at the signal's resolution (${formatNs(resolutionNs)}), the true value lies between ${formatNs(low)} and ${formatNs(high)}`;
}

/** Explains an inconclusive latency by the first request in or just before the window that exceeded the timeout. */
export function explainSlowRequest(
  expression: Expression,
  window: TimeSpan,
  context: CheckContext,
): string | undefined {
  const span = window.toNs > window.fromNs ? window : { ...window, fromNs: window.fromNs - NS_PER_S };
  for (const path of getSignalPaths(expression)) {
    const [first] = listSlowRequests(path, span, context, expression);
    if (first === undefined) continue;
    return `${path} is not known for a request at ${formatNs(first.sentNs)}, which had no answer within the probe's timeout. Raise 'timeout' to measure it`;
  }
  return undefined;
}

/** A run ends soon after its `ready` conditions are true again, even if a check still waits for something else. */
export const LONGER_RUN_ADVICE = "Add the healthy state to 'ready', or make 'recovery' longer";
