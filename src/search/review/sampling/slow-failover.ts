/** An outage that lasts until the repair may be a failover that needs more time. One long failure shows whether it is. */
import { maxOf } from '../../../base/collections/lists.ts';
import { NS_PER_MS } from '../../../input/scenario/units.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { listIslands } from '../lab/cabling.ts';
import { isJudged } from '../lab/indicators.ts';
import type { LabMatch } from '../lab/match-labs.ts';
import type { ReviewRunner } from '../review-runner.ts';
import type { PerSide, Side } from '../sides.ts';
import type { FailureTrial } from './failure-trial.ts';
import { describeUnknownValue, getToleratedLimit } from './judge.ts';
import type { LabExperiment } from './lab-experiment.ts';
import {
  getSideKey,
  getValue,
  type CaseSample,
  type ReviewCase,
  type ReviewedValue,
  type ValueReading,
} from './sample.ts';

/** This covers the MAC aging time of a bridge, which is 300 s by default. */
const MIN_LONG_HOLD_MS = 330_000;
const LONG_HOLD_FACTOR = 3;

export interface LongFailureSetup {
  readonly runner: ReviewRunner;
  readonly experiments: PerSide<LabExperiment>;
  readonly topologies: PerSide<Topology>;
  readonly match: LabMatch;
  readonly tolerance: number;
}

export interface LongFailureResult {
  readonly holdMs: number;
  /** When the last of the outages ended by itself. It is undefined if the failure needs no longer hold. */
  readonly failoverMs?: number | undefined;
  /** The outages that have not ended in a long failure, as `getSideKey` names them. */
  readonly permanentKeys: readonly string[];
  /** The reason why the long failure does not show whether the outages end. */
  readonly problem?: string;
}

/**
 * Repeats the first sample of each side that has an outage which may be a slow failover. Returns undefined if no sample
 * has one.
 * @param earlier the result of the previous call for this case
 */
export async function tryLongFailure(
  setup: LongFailureSetup,
  trial: FailureTrial,
  reviewCase: ReviewCase,
  earlier: LongFailureResult | undefined,
): Promise<LongFailureResult | undefined> {
  const known = earlier?.permanentKeys ?? [];
  const { isAudit } = trial;
  // One permanent outage decides an audit, so the others need no longer hold.
  if (earlier?.problem !== undefined || (isAudit && known.length > 0)) return undefined;
  const holdMs = Math.max(MIN_LONG_HOLD_MS, LONG_HOLD_FACTOR * trial.timing.holdMs);
  const long = { ...trial, timing: { ...trial.timing, holdMs, recoveryMs: 0 } };
  const pending = reviewCase.sides.flatMap((side) => {
    const listOpen = (sample: CaseSample): readonly ReviewedValue[] =>
      listOpenOutages(sample, side, setup, trial, reviewCase).filter(
        ({ key }) => !known.includes(getSideKey(side, key)),
      );
    const sample = reviewCase.samples[side].find((each) => listOpen(each).length > 0);
    if (sample === undefined) return [];
    const { round, seed, moment } = sample;
    const origin = { round, seed, moment: moment && { ...moment, forNs: holdMs * NS_PER_MS } };
    const experiment = setup.experiments[side]!;
    return setup.runner
      .run(side, experiment.draft(long, origin, []), (run) => experiment.readFailure(run, long))
      .then((result) => listOpen(sample).map((of) => ({ side, of, result, value: getValue(result, of) })));
  });
  const outages = (await Promise.all(pending)).flat();
  if (outages.length === 0) return undefined;
  const unknown = outages.find(({ value }) => value === null);
  if (unknown !== undefined) {
    const { of, result } = unknown;
    return { holdMs, permanentKeys: known, problem: result.problem ?? describeUnknownValue(of, result, '') };
  }
  const permanentKeys = outages.flatMap(({ side, of, value }) => (value === Infinity ? getSideKey(side, of.key) : []));
  const endsMs = outages.flatMap(({ of, result, value }) =>
    value === Infinity ? [] : findEndMs(result.readings.get(of.key), trial.timing.holdMs),
  );
  const needsLongerHold = endsMs.length > 0 && !(isAudit && permanentKeys.length > 0);
  return {
    holdMs,
    permanentKeys: [...known, ...permanentKeys],
    failoverMs: needsLongerHold ? maxOf(endsMs) : undefined,
  };
}

/** Returns the end of the episode that the short failure has cut off. It can be a brief one that started late. */
function findEndMs(reading: ValueReading | undefined, shortHoldMs: number): number {
  return reading?.spans?.find(([fromMs, toMs]) => fromMs < shortHoldMs && toMs > shortHoldMs)?.[1] ?? shortHoldMs;
}

/** An outage cannot end if no cable leads around the failure. Its end does not matter if the other side is clearly faster. */
function listOpenOutages(
  { readings }: CaseSample,
  side: Side,
  { topologies, match, tolerance }: LongFailureSetup,
  { failure, timing, excusedNodes }: FailureTrial,
  { sides, samples }: ReviewCase,
): readonly ReviewedValue[] {
  const permanent = [...readings.values()].flatMap(({ of, value }) =>
    of.phase === 'failure' && value === Infinity ? of : [],
  );
  if (permanent.length === 0) return [];
  const topology = topologies[side]!;
  const islands = listIslands(topology, failure, side);
  const toOwnName = (node: string): string => match.nodes.find(({ name }) => name === node)?.names[side] ?? node;
  // A service can move only within the majority of the lab.
  const canRecover = (nodes: readonly string[]): boolean =>
    islands.some(
      (island) =>
        nodes.every((node) => island.has(toOwnName(node))) &&
        (nodes.length > 1 || 2 * island.size > topology.nodes.length),
    );
  const isSlow = (ms: number, of: ReviewedValue): boolean =>
    ms === Infinity || getToleratedLimit(ms, of, tolerance) >= timing.holdMs;
  const isSlowOnAllSides = (of: ReviewedValue): boolean =>
    sides.every((each) => samples[each].some((sample) => isSlow(getValue(sample, of) ?? 0, of)));
  return permanent.filter(
    (of) =>
      of.indicator && isJudged(of.indicator, excusedNodes) && canRecover(of.indicator.nodes) && isSlowOnAllSides(of),
  );
}
