import type { SignalLog } from '../../../results/check/bounds/signal-log.ts';
import { getSignalValueAt } from '../../../results/check/log/signal-history.ts';
import { maxOf } from '../../../base/collections/lists.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { formatMs } from '../../../results/report/format-values.ts';
import { NS_PER_MS } from '../../../input/scenario/units.ts';
import { FLOW_SPREAD_KEY } from '../../../plugins/probe/flows/flows.ts';
import { isRepeated, listStoppedNodes, toStepFaults, type LabFailure } from '../lab/failures.ts';
import { FlowPaths, type FlowExposure } from '../lab/flow-paths.ts';
import { collectWatches, formatCondition, getIndicatorKey, type Indicator } from '../lab/indicators.ts';
import { replayInventory, STATE_OBSERVER, SURVEY_OBSERVERS, type LabSurvey } from '../lab/survey.ts';
import type { ReviewRun, ScenarioDraft, YamlSection } from '../review-runner.ts';
import type { Side } from '../sides.ts';
import type { FailureTrial } from './failure-trial.ts';
import { describeLostPaths } from './lost-paths.ts';
import { readOutage, toOutageValue } from './read-outage.ts';
import { createUnreadySample, readChecks, readUnusableRun } from './read-run.ts';
import {
  createEvent,
  getViolatedMs,
  toReadings,
  type ReviewedValue,
  type ValueReading,
  type SampleContent,
  type SampleOrigin,
  type ValueLimit,
} from './sample.ts';
import { draftSearch, FAILURE_STEP, readSearch } from './worst-moment.ts';

/** How long a lab is observed without failures. */
export const STEADY_MS = 20_000;
/** Before a failure, the lab must have been healthy and unchanged for this long. */
const QUIET_MS = 3000;
/** The pause keeps the failure from dropping a packet of the quiet time. */
const FAILURE_START_MS = QUIET_MS + 1500;
/** Probes need this time after the last window to learn the fate of their packets. It also shows whether an outage continues. */
const TAIL_MS = 3000;
/** The engine learns of a lost packet up to this much later, so an outage can start unnoticed before an early end. */
const RESULT_DELAY_MS = 4000;
/** The time until a booted router is reachable varies by one or two retransmission intervals of 5 s. */
const BOOT_RESOLUTION_MS = 4500;
/** After a long outage, a sender may wait for its next ARP request, which it sends once a second. */
const ARP_RESOLUTION_MS = 450;
/** These signals show state that the addresses and routes do not. */
const STATE_SIGNAL = /^(?:tree\.state\[|cluster\..*leader$|database\.(?:primary|in-sync)$)/u;

export const NOT_RESTORED = createEvent('the lab', 'left with other routes or roles', 'recovery');

/** Writes the scenarios for one side of a review, and reads their runs. */
export class LabExperiment {
  readonly #side: Side;
  readonly #topology: Topology;
  readonly #warmupMs: number;
  readonly #watches: Readonly<Record<'observe' | 'probes', YamlSection>>;
  readonly #indicators: readonly Indicator[];
  readonly #paths: FlowPaths;
  /** The condition that the lab has the addresses, routes and roles that it had in the survey. */
  readonly #initialState: string;

  constructor(side: Side, survey: LabSurvey, warmupMs: number, indicators: readonly Indicator[]) {
    const hasTree = survey.runsSpanningTree && survey.signals.has('tree.root');
    this.#side = side;
    this.#topology = survey.topology;
    this.#warmupMs = warmupMs;
    const { observe, probes } = collectWatches(indicators);
    this.#watches = {
      observe: { ...STATE_OBSERVER, ...(hasTree && { tree: SURVEY_OBSERVERS.tree }), ...observe },
      probes,
    };
    this.#indicators = indicators;
    this.#paths = new FlowPaths(side, survey);
    const observers = new Set(Object.keys(this.#watches.observe));
    // Chance decides the leader of a cluster, so the survey does not predict it.
    const roles = [...survey.signals].flatMap(([name, value]) =>
      STATE_SIGNAL.test(name) && !name.endsWith('leader') && value !== null && observers.has(name.split('.')[0] ?? '')
        ? `${name} == ${JSON.stringify(value)}`
        : [],
    );
    this.#initialState = ['state.restored', ...roles].join(' and ');
  }

  /** Lists the flows that cross a failure in this way, except those that do not decide the result. */
  listExposedFlows(failure: LabFailure, exposure: FlowExposure): readonly Indicator[] {
    return this.#indicators.filter(
      ({ flow, isBetweenRouters }) =>
        flow && isBetweenRouters !== true && this.#paths.getExposure(flow, failure) === exposure,
    );
  }

  /**
   * Without a failure, the scenario observes the steady state. Nothing before the timeline may depend on the failure,
   * not even the name, so that all runs with one origin can start from one checkpoint.
   */
  draft(trial: FailureTrial | undefined, { seed, moment }: SampleOrigin, limits: readonly ValueLimit[]): ScenarioDraft {
    const toStep = ({ failure, timing }: FailureTrial): YamlSection => ({
      id: FAILURE_STEP,
      at: moment === undefined ? toDuration(FAILURE_START_MS) : toExactDuration(moment.atNs),
      for: moment === undefined ? toDuration(timing.holdMs) : toExactDuration(moment.forNs),
      ...toStepFaults(failure, this.#side, this.#topology),
    });
    return {
      name: 'sample',
      sharedUntilMs: FAILURE_START_MS,
      ...this.#watches,
      ready: {
        that: ['state.known'],
        hold: toDuration(this.#warmupMs),
        within: toDuration(2 * this.#warmupMs + 120_000),
      },
      timeline: trial === undefined ? [] : [toStep(trial)],
      recovery: this.#draftRecovery(trial, limits.length === 0),
      settled: [],
      ...(trial && moment === undefined && draftSearch(trial, this.#side, this.#indicators)),
      expect: this.#draftChecks(limits, trial),
      sweep: { seeds: seed },
    };
  }

  #draftRecovery(trial: FailureTrial | undefined, mayEndEarly: boolean): string | YamlSection {
    const { recoveryMs = STEADY_MS, restoredMs = STEADY_MS } = trial?.timing ?? {};
    const longest = toDuration(recoveryMs + TAIL_MS);
    if (!mayEndEarly || restoredMs >= recoveryMs) return longest;
    const until = [this.#initialState, ...this.#indicators.map(formatCondition)];
    return { until, hold: toDuration(restoredMs + RESULT_DELAY_MS), 'at-most': longest };
  }

  #draftChecks(limits: readonly ValueLimit[], trial: FailureTrial | undefined): readonly YamlSection[] {
    const windows = listWindows(trial);
    return limits.flatMap(({ of, limit }): YamlSection[] => {
      if (of.key === NOT_RESTORED.key) {
        return [{ name: 'the lab returns to its initial state', that: this.#initialState, at: 'run.end' }];
      }
      const indicator = this.#indicators.find(
        (each) => of.indicator && getIndicatorKey(each) === getIndicatorKey(of.indicator),
      );
      if (indicator === undefined) return [];
      const limitMs = Math.ceil(limit);
      const when = { steady: '', failure: ' during the failure', recovery: ' after the failure', run: '' }[of.phase];
      const claim = of.phase === 'steady' ? `not ${of.problem}` : `${of.problem} for at most ${formatMs(limitMs)}`;
      const check = { name: `${of.subject} is ${claim}${when}`, always: formatCondition(indicator) };
      const budget = { [trial && readsLongest(trial, indicator) ? 'longest' : 'total']: toDuration(limitMs) };
      return [{ ...check, during: windows[of.phase], budget }];
    });
  }

  readSteady(run: ReviewRun): SampleContent {
    const { signals, events } = run;
    const window = { phase: 'steady', fromMs: 0, toMs: STEADY_MS, originMs: 0 } as const;
    const outages = this.#indicators.flatMap((indicator) => readOutage(signals, indicator, window) ?? []);
    const unspread = events.flatMap((each) =>
      each.type === 'notice' && each.key === FLOW_SPREAD_KEY ? each.message : [],
    );
    return readUnusableRun(run.report) ?? { readings: toReadings([...outages, ...readChecks(run.report)]), unspread };
  }

  /** Returns true if all flows have the paths of the survey at the end of a run without failures. */
  hasSurveyedPaths({ report, events }: ReviewRun): boolean {
    const flows = this.#indicators.flatMap(({ flow }) => flow ?? []);
    const tables = replayInventory(events.filter((event) => event.type === 'inventory'));
    return readUnusableRun(report) === undefined && this.#paths.arePathsEqual(flows, tables);
  }

  readFailure(run: ReviewRun, trial: FailureTrial): SampleContent {
    const { report, signals } = run;
    const unusable = readUnusableRun(report);
    if (unusable !== undefined) return unusable;
    const { start, end } = signals.times.steps.get(FAILURE_STEP)?.scheduled ?? {};
    const startMs = start === undefined ? FAILURE_START_MS : start / NS_PER_MS;
    // A flap can end in a pause.
    const endMs = end === undefined || isRepeated(trial.failure) ? startMs + trial.timing.holdMs : end / NS_PER_MS;
    const flaw = this.#findFlaw(signals, startMs);
    if (flaw !== undefined) return createUnreadySample(flaw);
    const hasEndedEarly = run.events.some(({ type }) => type === 'recovered');
    const lastMs = hasEndedEarly ? signals.times.endNs / NS_PER_MS - RESULT_DELAY_MS : Infinity;
    const recoveredMs = Math.min(endMs + trial.timing.recoveryMs, lastMs);
    const outages = this.#readOutages(signals, trial, startMs, endMs, recoveredMs);
    const detail = findStateChange(signals, recoveredMs);
    const leftovers = detail === undefined ? [] : [{ of: NOT_RESTORED, value: 1, detail }];
    return {
      readings: toReadings([...outages, ...leftovers, ...readChecks(report)]),
      ...readSearch(run),
      ...(trial.isAudit
        ? { lostPaths: describeLostPaths(run.events, startMs * NS_PER_MS, recoveredMs * NS_PER_MS) }
        : { estimates: toReadings(this.#estimateOutages(trial, outages)) }),
    };
  }

  #readOutages(
    signals: SignalLog,
    trial: FailureTrial,
    originMs: number,
    endMs: number,
    recoveredMs: number,
  ): readonly ValueReading[] {
    const { failure, timing } = trial;
    const stopped = listStoppedNodes(failure);
    return this.#indicators.flatMap((indicator) => {
      const common = { originMs, readsLongest: readsLongest(trial, indicator) };
      const during = { ...common, phase: 'failure', fromMs: originMs, toMs: endMs } as const;
      const after = { ...common, phase: 'recovery', fromMs: endMs, toMs: recoveredMs } as const;
      if (isRepeated(failure)) {
        // Each repetition has its own repair, so one window covers all of them.
        const longest = readOutage(signals, indicator, { ...after, fromMs: originMs });
        if (longest?.value === Infinity)
          return { ...(readOutage(signals, indicator, after) ?? longest), value: Infinity };
        return longest === undefined ? [] : { ...longest, of: toOutageValue(indicator, 'failure', timing.holdMs) };
      }
      // A node that is powered off is unreachable in any lab.
      const isStopped = indicator.nodes.some((node) => stopped.includes(node));
      const outage = isStopped ? undefined : readOutage(signals, indicator, during);
      const leastMs = isStopped ? BOOT_RESOLUTION_MS : outage?.value === Infinity ? ARP_RESOLUTION_MS : 0;
      const recovery = readOutage(
        signals,
        { ...indicator, resolutionMs: Math.max(indicator.resolutionMs, leastMs) },
        after,
      );
      const readings = [outage ?? [], recovery ?? []].flat();
      const address = indicator.linkAddresses?.find(
        (each) => outage?.value === Infinity && this.#paths.cutsSubnet(each, failure),
      );
      if (address === undefined) return readings;
      // The router may still be reachable at another address, and it may not. Only a missing recovery is certain.
      const detail = `the tested address ${address} depends on a failed link; give the routers loopback addresses, or choose hosts with --endpoint`;
      return readings.map((each) =>
        each === recovery && each.value === Infinity ? each : { ...each, value: null, detail },
      );
    });
  }

  /** A flow that could have crossed the failure would have been lost for about as long as the others. */
  #estimateOutages({ failure, timing }: FailureTrial, outages: readonly ValueReading[]): readonly ValueReading[] {
    const stopped = listStoppedNodes(failure);
    const isBystander = ({ nodes }: Indicator): boolean => !nodes.some((node) => stopped.includes(node));
    const flows = this.listExposedFlows(failure, 'by-chance').filter(isBystander);
    return (['failure', 'recovery'] as const).flatMap((phase) => {
      const others = outages.filter(({ of }) => of.phase === phase && of.indicator?.flow && isBystander(of.indicator));
      const value = maxOf(others.flatMap((reading) => (Number.isFinite(reading.value) ? (reading.value ?? 0) : [])));
      return value > 0
        ? flows.map((flow) => ({
            of: toOutageValue(flow, phase, phase === 'failure' ? timing.holdMs : timing.recoveryMs),
            value,
          }))
        : [];
    });
  }

  #findFlaw(signals: SignalLog, startMs: number): string | undefined {
    const window = { phase: 'steady', fromMs: 0, toMs: QUIET_MS, originMs: 0 } as const;
    const reading = this.#indicators
      .flatMap((indicator) => readOutage(signals, indicator, window) ?? [])
      .find((each) => !isBackgroundLoss(each));
    if (reading !== undefined) {
      return `${reading.of.subject} was ${reading.value === null ? 'unknown' : reading.of.problem} before the failure`;
    }
    const isQuiet = [0, startMs - 1].every((atMs) => findStateChange(signals, atMs) === undefined);
    return isQuiet ? undefined : 'routes or roles still changed before the failure';
  }
}

/** Returns the time window of each phase, in the scenario language. */
function listWindows(trial: FailureTrial | undefined): Readonly<Record<ReviewedValue['phase'], string>> {
  const recoveryEnd = `${FAILURE_STEP}.end + ${toDuration(trial?.timing.recoveryMs ?? 0)}`;
  return {
    steady: `run.start .. run.start + ${toDuration(STEADY_MS)}`,
    failure: trial && isRepeated(trial.failure) ? `${FAILURE_STEP}.start .. ${recoveryEnd}` : FAILURE_STEP,
    recovery: `${FAILURE_STEP}.end .. ${recoveryEnd}`,
    run: 'run',
  };
}

/** An audit must not add up the normal loss of a lossy path, or the repetitions of a failure. */
function readsLongest({ failure, isAudit }: FailureTrial, { backgroundRatio }: Indicator): boolean {
  return isRepeated(failure) || (isAudit && backgroundRatio !== undefined);
}

/** A lossy path can drop all of the few large packets of the quiet time, because each one has several fragments. */
function isBackgroundLoss(reading: ValueReading): boolean {
  const { backgroundRatio, packetBytes } = reading.of.indicator ?? {};
  if (backgroundRatio === undefined || reading.value === null) return false;
  return packetBytes !== undefined || getViolatedMs(reading) < QUIET_MS;
}

/** Describes how the lab differs from its initial state. Returns undefined if it does not. */
function findStateChange({ histories }: SignalLog, atMs: number): string | undefined {
  const atNs = atMs * NS_PER_MS;
  const [role] = [...histories.values()].flatMap((history) => {
    if (!STATE_SIGNAL.test(history.name)) return [];
    const [initial, current] = [0, atNs].map((tNs) => String(getSignalValueAt(history, tNs) ?? 'unknown'));
    return initial === current ? [] : `${history.name} is ${current} instead of ${initial}`;
  });
  const hasInitialRoutes = getSignalValueAt(histories.get('state.restored'), atNs) === true;
  return role ?? (hasInitialRoutes ? undefined : 'an address or a route differs');
}

export function toDuration(ms: number): string {
  return ms % 1000 === 0 ? `${ms / 1000}s` : `${Math.round(ms)}ms`;
}

/** The worst moment can be a millisecond after a packet, so it must not be rounded. */
function toExactDuration(ns: number): string {
  return `${ns / NS_PER_MS}ms`;
}
