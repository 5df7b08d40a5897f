/** The assumption "Margins around faults": a signal can show the effect of a fault slightly outside the fault. */
import { maxOf } from '../../../base/collections/lists.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { JITTER_RATIO } from '../../../model/events/sample-jitter.ts';
import type { Expression } from '../../../model/signal/expression.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import { listSeconds } from '../log/probe-log.ts';
import { listFaultChanges } from '../log/run-times.ts';
import { intersect } from '../time-spans.ts';
import { REACTION_NS, type ReadWindow } from './assumptions.ts';
import { getSampledPaths } from './earlier-terms.ts';
import { findNormalLatencyNs } from './outages.ts';
import { getSignalTiming, type Flow, type SignalLog } from './signal-log.ts';

/** A period without faults, less its margins. */
export interface InnerSpans {
  /** A violation in this span prevents a pass. */
  readonly checked: TimeSpan;
  /** A violation in this part of `checked` cannot be the effect of a fault. */
  readonly core: TimeSpan;
}

/** The time before the first fault in which a probe shows its normal latency. */
const HEALTHY_NS = 5 * NS_PER_S;
/** A probe that logs no latency is allowed this share of its timeout, in addition to the delay of the links. */
const UNLOGGED_LATENCY_RATIO = 0.1;

/** Returns the parts of a window that lie outside the margins of all signals of an expression. */
export function getInnerSpans(expression: Expression, window: ReadWindow, log: SignalLog): InnerSpans {
  const spans = getSampledPaths(expression).map((path) => withoutFaultMargins(path, window, log));
  const whole = { fromNs: window.fromNs, toNs: window.toNs };
  return {
    checked: spans.map(({ checked }) => checked).reduce(intersect, whole),
    core: spans.map(({ core }) => core).reduce(intersect, whole),
  };
}

export function withoutFaultMargins(path: string, window: ReadWindow, log: SignalLog): InnerSpans {
  const { faultEndNs, precedesFault = false } = window;
  const { resolutionNs, lagNs, average, probe } = getSignalTiming(path, log);
  const aftereffectNs = Math.round(resolutionNs * (1 + JITTER_RATIO)) + lagNs + (average?.loggedAfterNs ?? 0);
  const fromNs =
    faultEndNs === undefined ? window.fromNs : Math.max(window.fromNs + resolutionNs, faultEndNs + aftereffectNs);
  const toNs = precedesFault ? window.toNs - resolutionNs : window.toNs;
  const { usualNs, longestNs } =
    precedesFault && probe !== undefined ? getFlightTimes(probe, window, log) : { usualNs: 0, longestNs: 0 };
  return { checked: { fromNs, toNs: toNs - usualNs }, core: { fromNs, toNs: toNs - longestNs } };
}

/** Returns for how long a request can have been in flight when the fault after a window dropped it. */
function getFlightTimes(flow: Flow, window: TimeSpan, log: SignalLog): Record<'usualNs' | 'longestNs', number> {
  const { seconds, timeoutNs, sendsPackets } = flow;
  const { times, linkDelayNs } = log;
  const firstFaultNs = listFaultChanges(times)[0] ?? Infinity;
  const latencies = [{ fromNs: firstFaultNs - HEALTHY_NS, toNs: firstFaultNs }, window].flatMap((span) =>
    listSeconds(seconds, span)
      .filter(({ since }) => since >= span.fromNs && since + NS_PER_S <= span.toNs)
      .flatMap((second) => findNormalLatencyNs(second, flow, log) ?? []),
  );
  if (latencies.length === 0) {
    const assumedNs = Math.round(timeoutNs * UNLOGGED_LATENCY_RATIO) + 2 * linkDelayNs;
    return { usualNs: Math.min(timeoutNs, assumedNs), longestNs: timeoutNs };
  }
  const usualNs = Math.min(timeoutNs, 2 * maxOf(latencies) + REACTION_NS);
  // A single request can be much slower than the others, for example after a retransmission.
  return { usualNs, longestNs: sendsPackets ? usualNs : timeoutNs };
}
