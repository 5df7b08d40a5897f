/**
 * Every leniency in reading signals. Without these assumptions, samples would prove nothing about the time between
 * them. The thresholds that classify a convergence are here too. docs/reference/assumptions.md lists all of them under
 * the same names. No other code may tolerate missing data.
 */
import { maxOf, minOf } from '../../../base/collections/lists.ts';
import { partitionPoint } from '../../../base/collections/partition-point.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { JITTER_RATIO } from '../../../model/events/sample-jitter.ts';
import type { SignalValue } from '../../../model/signal/expression.ts';
import { isIncomplete, toPartialValue } from '../../../input/scenario/expression/incomplete-value.ts';
import { areEqual, type PartialValue } from '../../../input/scenario/expression/partial-value.ts';
import { listTimesWithFaults, type FaultBoundary } from '../log/run-times.ts';
import { getSignalValueAt, listLoggedValues } from '../log/signal-history.ts';
import { getSignalTiming, listPolls, type SignalLog, type SignalTiming } from './signal-log.ts';

/** A change of one signal. The new value began at some time from `earliestNs` to `latestNs`. */
export interface SignalChange {
  readonly path: string;
  readonly value: SignalValue;
  /** The possible values, if `value` is an estimate, or is null only because some nodes gave no data. */
  readonly range?: PartialValue;
  /** The time at which reports show the change. */
  readonly atNs: number;
  /** The end of the sample that showed the change. Only an average ends later than `atNs`. */
  readonly sampledNs: number;
  readonly earliestNs: number;
  readonly latestNs: number;
}

/** The changes that one sample showed. */
export interface Sample extends Pick<SignalChange, 'atNs' | 'earliestNs' | 'latestNs'> {
  readonly changes: readonly SignalChange[];
}

/** A period in which signals are read. The flags are set only for `while no fault is active`. */
export interface ReadWindow extends TimeSpan {
  /** The end of the fault before the window. The time from there to `fromNs` is the grace period. */
  readonly faultEndNs?: number | undefined;
  readonly precedesFault?: boolean | undefined;
}

/** The time that chaos needs to apply or clear a link fault, and that the kernel needs to report the result. */
export const REACTION_NS = 10e6;

/**
 * "One change per sample": a change that a sample shows is the only one since the previous sample. Returns the earliest time of a change
 * that a sample showed at `atNs`.
 */
export function getEarliestChangeNs(atNs: number, resolutionNs: number): number {
  return atNs - Math.round(resolutionNs) + 1;
}

/** "One sample, one state": signals of one observer or probe that change in the same sample have changed together. */
export function isSameSample(apartNs: number, resolutionNs: number): boolean {
  return apartNs <= resolutionNs * JITTER_RATIO;
}

/**
 * "Requests of a window": the last request of a period stands for the time until the next request.
 * Returns how far its latency reaches into a neighboring period that has none.
 */
export function getLatencyOverlapNs(intervalNs: number, periodNs: number): number {
  return Math.min(intervalNs, periodNs / 2 - 1);
}

/** "Usual latency": a shorter wait is never certain to be an outage. */
const MIN_OUTAGE_WAIT_NS = 100e6;

/** "Usual latency": returns the length from which a wait is an outage. One or two slow requests in a row are none. */
export function getMinOutageWaitNs(intervalNs: number): number {
  return Math.min(Math.max(2.5 * intervalNs, MIN_OUTAGE_WAIT_NS), 1.5e9);
}

/** "Usual latency": returns the increase of the latency that its recent changes can explain, however slow the path is. */
export function getJitterNs(latencies: readonly number[]): number {
  const slowestNs = maxOf(latencies);
  return Math.max(MIN_OUTAGE_WAIT_NS, slowestNs / 4, 2 * (slowestNs - minOf(latencies)));
}

/** "Requests in flight": returns how long a request can take without having waited, given the latencies before it. */
export function getUsualLatencyNs(latencies: readonly number[]): number {
  return Math.min(maxOf(latencies), 2 * minOf(latencies));
}

/** TCP waits at least this long before it retransmits after a timeout. */
const MIN_RETRANSMISSION_NS = 200e6;

/** "Retransmissions": returns how long one retransmission can delay an answer. The timer grows with the latency. */
export function getLongestRetransmissionNs(latencyNs: number): number {
  return Math.min(1.75 * MIN_RETRANSMISSION_NS + 3 * latencyNs, BRIEF_LOSS_NS);
}

/** "Retransmissions": a request through a proxy needs two handshakes, two exchanges and their acknowledgments. */
export const ROUND_TRIPS_PER_REQUEST = 5;

/** "Stray loss": returns whether chance explains this many rare events, within four standard deviations. */
export function isPlausibleCount(count: number, expectedCount: number): boolean {
  return count <= expectedCount + 4 * Math.sqrt(expectedCount) + 2;
}

/** "Slow answers": a wait that spans at most this many samples can be a few slow answers in a row. */
export const NOTABLE_WAIT_INTERVALS = 3;

/** "Slow answers": returns the greatest length of a short wait. It is smaller for a stall, in which no request overtook the slow ones. */
export function getLongestShortWaitNs(intervalNs: number, isStall: boolean): number {
  return isStall ? Math.min(intervalNs, MIN_RETRANSMISSION_NS) : NOTABLE_WAIT_INTERVALS * intervalNs;
}

/** "Retransmissions" and "Stray loss": a link that loses at most a tenth of its packets still works. */
export function isLightLoss(lossRatio: number): boolean {
  return lossRatio <= 0.1;
}

/** "Recurring episodes" needs this many earlier ones. */
export const MIN_RECURRENCES = 3;

/** An older sample counts as the value before a step only if the next sample agrees with it. */
const MAX_SAMPLE_AGE_NS = 1e9;

/** "Cause before effect": the last samples before a fault starts or ends show the state that it found. */
export function getLastTimeBeforeNs({ beganNs }: FaultBoundary): number {
  return beganNs - 1;
}

/**
 * "Cause before effect": a signal that loses its healthy value just as a fault starts has not lost it earlier. Any other
 * change can have an older cause, such as a recovery from the previous fault.
 */
export function dateByCause(
  changes: readonly SignalChange[],
  { histories, times }: SignalLog,
): readonly SignalChange[] {
  const faults = listTimesWithFaults(times);
  return changes.map((change) => {
    const { path, earliestNs, atNs } = change;
    const startNs = faults[partitionPoint(faults, ({ toNs }) => toNs >= earliestNs)]?.fromNs ?? Infinity;
    if (startNs < earliestNs || startNs > Math.min(atNs, earliestNs + MAX_SAMPLE_AGE_NS)) return change;
    const [healthy, before] = [0, earliestNs - 1].map((ns) => getSignalValueAt(histories.get(path), ns));
    return healthy !== null && before === healthy ? { ...change, earliestNs: startNs } : change;
  });
}

/** "Outages of the next fault": an outage that the first sample after the start of a fault shows belongs to that fault. */
export function belongsToNextFault(outage: TimeSpan, faultStartNs: number, resolutionNs: number): boolean {
  return outage.fromNs <= faultStartNs + resolutionNs;
}

/** "Sustained convergence": a converged network stays stable for this long. It is the validation time of RFC 6413. */
export const MIN_SUSTAINED_CONVERGENCE_NS = 5e9;

/** "Sustained convergence": a slow flow must also stay stable for this many packets. */
export const MIN_SUSTAINED_PACKETS = 5;

/** "Oscillation": changes that continue for longer than this without a pause of 5 s do not settle. */
export const MAX_SETTLING_NS: number = 3 * MIN_SUSTAINED_CONVERGENCE_NS;

/**
 * "Late recovery": how long the network must be stable before the next event to count as recovered. Packets that are
 * queued during a fault arrive when it is cleared. They are dated by send time, so they can look like a short recovery
 * before that event. A flow's latency can rule that out.
 */
export const MIN_STABLE_BEFORE_EVENT_NS = 2e9;

/** "Mostly down": a flow that loses more than this counts as down. */
export const MAX_SCATTERED_LOSS_RATIO = 0.9;

/** "Stray loss": the length of two lost packets plus a margin, measured in gaps between packets. */
export const STRAY_LOSS_PACKETS = 2.5;

/** "Stray loss": a longer loss is stray too, if random loss has at least this chance to cause one in the window. */
export const MIN_STRAY_LOSS_CHANCE = 0.001;

/** "Brief loss": a longer loss that ends in a lasting recovery is an outage, even on the same route. */
export const BRIEF_LOSS_NS = 1e9;

/** How many samples show whether a number was already rising or falling. */
const TREND_SAMPLES = 10;

/**
 * "The value before a step": returns the value that a step found when it started. Returns undefined if no step started
 * at this time, if the value is an estimate, if a later partial answer excludes it, or if the next sample only continues a trend.
 * A busy counter has moved on since its last sample.
 */
export function findValueBeforeStep(path: string, atNs: number, log: SignalLog): SignalValue | undefined {
  const steps = [...log.times.steps.values()].filter(({ startNs }) => startNs === atNs);
  if (steps.length === 0) return undefined;
  if (steps.some(({ triggerSignals }) => triggerSignals?.includes(path)))
    return getSignalValueAt(log.histories.get(path), atNs);
  const { resolutionNs, average, probe } = getSignalTiming(path, log);
  const history = log.histories.get(path);
  if (average !== undefined) return getSignalValueAt(history, atNs - 1 - average.overNs + average.loggedAfterNs);
  const reported = getSignalValueAt(history?.reported, atNs - 1);
  if (isIncomplete(reported) && reported.estimate !== undefined) return undefined;
  const reachNs = Math.round(resolutionNs * (1 + JITTER_RATIO));
  // The step can cut off a request or a poll that began before it.
  const inFlight = { fromNs: atNs - (probe?.timeoutNs ?? 0), toNs: atNs };
  const [lostNs = atNs, isAnswered] = listLoggedValues(probe?.answered, inFlight).at(-1) ?? [];
  const toNs = isAnswered === false && lostNs > inFlight.fromNs ? lostNs : atNs;
  const recent = listLoggedValues(history, { fromNs: toNs - reachNs - 1, toNs });
  const value = recent.findLast(([, each]) => each !== null)?.[1] ?? null;
  if (isIncomplete(reported) && areEqual(value, toPartialValue(reported)) === false) return undefined;
  const next = listLoggedValues(history, { fromNs: atNs - 1, toNs: atNs + reachNs + 1 })[1]?.[1];
  const isFresh =
    resolutionNs <= MAX_SAMPLE_AGE_NS ||
    listPolls(path, log).some(({ since, t }) => since >= atNs - MAX_SAMPLE_AGE_NS && t <= atNs);
  if (!isFresh && (next ?? value) !== value) return undefined;
  if (typeof value !== 'number' || typeof next !== 'number') return value;
  const past = listLoggedValues(history, { fromNs: atNs - TREND_SAMPLES * reachNs, toNs });
  const isTrend = past.some(([, each]) => typeof each === 'number' && (value - each) * (next - value) > 0);
  return isTrend ? undefined : value;
}

/** The values that `previous` remembers. `last` is undefined before the first value. Null means unknown. */
export interface ValueMemory {
  readonly last: SignalValue | undefined;
  readonly previous: SignalValue;
}

/** "Changes across a gap": after missing data, `previous` is the last value that was known. */
export function remember(memory: ValueMemory, value: SignalValue): ValueMemory {
  if (value === null || value === memory.last) return memory;
  return { last: value, previous: memory.last === undefined ? value : memory.last };
}

/**
 * Returns the changes of a signal without the states that only touch an edge of the window. Such a state is excused. A
 * state that also occurs further inside counts with its full possible length. `inner` is the window without its fault margins.
 */
export function excuseEdges(
  changes: readonly SignalChange[],
  timing: SignalTiming,
  { window, inner }: Record<'window' | 'inner', TimeSpan>,
  faults: Readonly<Record<'first' | 'last', FaultBoundary | undefined>>,
): readonly SignalChange[] {
  // "Requests of a window": only the requests that were sent in a window describe it.
  const intervalNs = timing.average === undefined ? timing.probe?.intervalNs : undefined;
  // "Immediate reactions": a state that ends or begins this close to a fault boundary lies on its other side.
  const isEventTimed = timing.probe === undefined && timing.resolutionNs <= REACTION_NS;
  const reactionNs = faults.first === undefined ? 0 : Math.min(timing.resolutionNs, REACTION_NS);
  const firstChange = changes.find(({ atNs }) => atNs > inner.fromNs);
  const endsEarlierState = (change: SignalChange): boolean =>
    change.atNs === firstChange?.atNs &&
    change.latestNs < Math.min(inner.fromNs + (intervalNs ?? reactionNs), window.toNs);
  // "Cause before effect": a change that was first seen after a fault started did not happen before it.
  const ignoresLaterSamples = faults.last?.edge === 'start' || intervalNs !== undefined;
  let laterFromNs = Infinity;
  if (faults.last !== undefined && isEventTimed) laterFromNs = Math.max(faults.last.beganNs, window.toNs - REACTION_NS);
  else if (ignoresLaterSamples) laterFromNs = window.toNs;
  const inWindow = changes.filter(({ earliestNs, sampledNs }) => earliestNs < inner.toNs && sampledNs < laterFromNs);
  return inWindow.map((change) => {
    const isInitial = change.latestNs <= inner.fromNs || endsEarlierState(change);
    return isInitial && change.atNs > window.fromNs
      ? { ...change, ...toExactChange(change.path, change.value, window.fromNs) }
      : change;
  });
}

/** Returns changes that make `values` possible for the nanosecond before `atNs`. From then on, the value is `after`. */
export function toBriefChanges(
  path: string,
  values: readonly SignalValue[],
  after: SignalValue,
  atNs: number,
): readonly SignalChange[] {
  return [...values, after].map((value) => ({ ...toExactChange(path, value, atNs), earliestNs: atNs - 1 }));
}

export function toExactChange(path: string, value: SignalChange['value'], atNs: number): SignalChange {
  return { path, value, atNs, sampledNs: atNs, earliestNs: atNs, latestNs: atNs };
}
