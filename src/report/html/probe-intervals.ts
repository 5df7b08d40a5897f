import { lastStepAt, type SignalHistory } from '../../check/signal-history.ts';
import type { Span } from '../../check/value-intervals.ts';
import type { ProbeSecond } from '../../events/events.ts';

/** One second of a probe, or the part of it up to the start or end of a fault. */
interface ProbeInterval<T> extends Span {
  readonly value: T | null;
}

const NS_PER_S = 1e9;

/**
 * Returns the loss in one second. If a fault starts or ends within it, the second is split, so that no loss appears
 * before its cause. The send times of lost packets come from the history of `answered`.
 */
export function lossIntervals(
  second: ProbeSecond,
  activeSpans: readonly Span[],
  answered: SignalHistory | undefined,
): readonly ProbeInterval<number>[] {
  const { since, sent, received } = second;
  const parts = splitAtFaultBoundaries(second, activeSpans);
  if (parts.length === 1 || answered === undefined || sent === 0) {
    const loss = sent === 0 ? null : 1 - Math.min(received, sent) / sent;
    return [{ fromNs: since, toNs: since + NS_PER_S, value: loss }];
  }
  const intervalNs = NS_PER_S / sent;
  const lost = lostPacketTimes(answered, { fromNs: since, toNs: since + NS_PER_S }, intervalNs);
  const sentBefore = (ns: number): number => Math.ceil((ns - since) / intervalNs);
  return parts.map(({ fromNs, toNs }) => {
    const count = sentBefore(toNs) - sentBefore(fromNs);
    const missing = lost.filter((ns) => ns >= fromNs && ns < toNs).length;
    return { fromNs, toNs, value: count === 0 ? null : Math.min(1, missing / count) };
  });
}

/** Returns the send times of unanswered packets: one per `intervalNs` while `answered` is false. */
function lostPacketTimes(
  { fromNs, values }: SignalHistory,
  span: Span,
  intervalNs: number,
): readonly number[] {
  const lost: number[] = [];
  for (let i = Math.max(0, lastStepAt(fromNs, span.fromNs)); i < fromNs.length; i += 1) {
    const [from = 0, to = span.toNs] = [fromNs[i], fromNs[i + 1]];
    if (from >= span.toNs) break;
    if (values[i] !== false) continue;
    // The next answered packet may have been sent slightly early.
    for (let ns = from; ns < Math.min(to - intervalNs / 2, span.toNs); ns += intervalNs) {
      if (ns >= span.fromNs) lost.push(ns);
    }
  }
  return lost;
}

/** The normal variation of the maximum delay per second on a link without faults. */
const NOISE = { ratio: 1.2, ns: 1e6 } as const;

/**
 * Returns the intervals of the delay plot. Delays are only known per second. If a second contains a fault boundary and
 * its delay is higher than in an adjacent second, the delay is assigned to the part with the most active faults. The
 * rest of that second is unknown.
 */
export function delayIntervals(
  seconds: readonly ProbeSecond[],
  activeSpans: readonly Span[],
): readonly ProbeInterval<ProbeSecond>[] {
  return seconds.flatMap((second, i) => {
    const whole = { fromNs: second.since, toNs: second.since + NS_PER_S, value: second };
    const parts = splitAtFaultBoundaries(second, activeSpans);
    const adjacentMaxNs = [seconds[i - 1], seconds[i + 1]].flatMap(
      (neighbor) => neighbor?.delayMaxNs ?? [],
    );
    const baselineNs = Math.min(...adjacentMaxNs) * NOISE.ratio + NOISE.ns;
    if (parts.length === 1 || (second.delayMaxNs ?? 0) <= baselineNs) return [whole];
    const counts = parts.map(({ fromNs: at }) => {
      return activeSpans.filter(({ fromNs, toNs }) => fromNs <= at && at < toNs).length;
    });
    const maxCount = Math.max(...counts);
    return parts.map((part, k) => ({ ...part, value: counts[k] === maxCount ? second : null }));
  });
}

function splitAtFaultBoundaries(
  { since }: ProbeSecond,
  activeSpans: readonly Span[],
): readonly Span[] {
  const boundaries = activeSpans
    .flatMap(({ fromNs, toNs }) => [fromNs, toNs])
    .filter((ns) => ns > since && ns < since + NS_PER_S);
  const starts = [since, ...[...new Set(boundaries)].sort((a, b) => a - b)];
  return starts.map((fromNs, i) => ({ fromNs, toNs: starts[i + 1] ?? since + NS_PER_S }));
}
