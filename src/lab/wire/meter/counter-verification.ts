import { unique } from '../../../base/collections/lists.ts';
import { increment, memoizeByIdentity } from '../../../base/collections/maps.ts';
import { omitUndefined } from '../../../base/collections/omit-undefined.ts';
import { readNftCounters } from '../../../base/linux/nftables/counters.ts';
import { faultDirectionKey } from '../../../model/desired-state/direction-state.ts';
import { counterName, flattenCounterNames, listFaultCounters } from '../rules/fault-counters.ts';
import type { LinkDirectionState } from '../../../model/desired-state/steering.ts';
import type { DirectionQueue } from '../queue/direction-queue.ts';
import { sumCounts, type NetemCounts, type NetemDrops } from '../queue/netem-drops.ts';
import { getIngressEnd } from '../links/wire.ts';
import type { DirectCarrier } from '../links/direct-carrier.ts';
import type { WireSet } from '../links/wire-set.ts';
import type { VerificationReport } from '../link-namespace.ts';
import { frameClassKey } from '../../../model/desired-state/frame-class-key.ts';
import type { BypassDetector } from './bypass-detector.ts';

/** The counts of a netem qdisc while a fault was active on it. */
interface NetemDropTally {
  total: NetemCounts;
  /** The netem's counters at the last read. */
  last: NetemCounts;
  /** The changes of the netem's faults. Each can restart its loss model. */
  starts: number;
}

/** The totals of a drop rule whose ratio varies. */
interface VaryingLossTally {
  /** The rule's counters at the last read. */
  seen: number;
  hit: number;
  expectedHits: number;
  /** When the rule got its current ratio. */
  sinceNs: number;
  activeNs: number;
  /** The integral of the ratio over the time. */
  lossNs: number;
}

/**
 * Measures the effect of faults from the counters of nftables rules and netem qdiscs. Each fault has its own rule
 * counters. Several faults can share a netem qdisc, so each of them is credited with all drops that occurred while it
 * was active.
 */
export class CounterVerification {
  readonly #wires: WireSet;
  readonly #bypasses: BypassDetector;
  readonly #carrier: DirectCarrier;
  /** Keyed by direction and fault. */
  readonly #netemDropTallies = new Map<string, NetemDropTally>();
  readonly #varyingLossTallies = new Map<string, VaryingLossTally>();
  /** The number of frames discarded on carrier loss, by direction and fault. */
  readonly #flushedFrameCounts = new Map<string, number>();
  /** The directions and faults whose link had carrier during a carrier loss. */
  readonly #raised = new Set<string>();

  constructor(wires: WireSet, bypasses: BypassDetector, carrier: DirectCarrier) {
    this.#carrier = carrier;
    this.#bypasses = bypasses;
    this.#wires = wires;
  }

  /** Call this before the rules of a direction change. The frames so far have met the ratios of `state`. */
  beforeStateChange(state: LinkDirectionState): void {
    this.#readVaryingLoss(state, ({ seen }, ratio) => seen * ratio);
  }

  /** Call this when a direction has changed state. It records the drops that belong to the old state. */
  onStateChange(
    direction: DirectionQueue,
    before: LinkDirectionState | undefined,
    after: LinkDirectionState | undefined,
    nowNs: number,
  ): void {
    // A frame that came during the change may have met either ratio.
    if (before !== undefined) this.#readVaryingLoss(before, ({ hit }) => hit);
    for (const { tally, ratio } of this.#listVaryingLosses(before)) {
      tally.activeNs += nowNs - tally.sinceNs;
      tally.lossNs += (nowNs - tally.sinceNs) * ratio;
    }
    for (const { tally } of this.#listVaryingLosses(after)) tally.sinceNs = nowNs;
    // Loss bursts change the state thousands of times, but not the faults to which netem's drops belong.
    const hasSameNetemFaults = before && after && describeNetemFaults(before) === describeNetemFaults(after);
    if (!hasSameNetemFaults) this.readNetemDrops(direction, before, after);
  }

  /** Credits the drops since the last call to the faults of `before`, and starts counting for those of `after`. */
  readNetemDrops(
    direction: DirectionQueue,
    before: LinkDirectionState | undefined,
    after: LinkDirectionState | undefined,
  ): void {
    if ((before?.impairRules.length ?? 0) + (after?.impairRules.length ?? 0) === 0) return;
    const drops = direction.netemDrops();
    if (before !== undefined) this.#updateNetemDrops(before, drops);
    for (const { fault, match } of after?.impairRules ?? []) {
      const tally = this.#getTally(faultDirectionKey(direction, fault));
      tally.last = dropsForClass(drops, after, frameClassKey(match));
      tally.starts++;
    }
  }

  #listVaryingLosses(
    state: LinkDirectionState | undefined,
  ): readonly { readonly fault: string; readonly ratio: number; readonly tally: VaryingLossTally }[] {
    if (state === undefined) return [];
    const create = (): VaryingLossTally => ({ seen: 0, hit: 0, expectedHits: 0, sinceNs: 0, activeNs: 0, lossNs: 0 });
    return state.drops
      .filter(({ changes }) => changes === true)
      .map(({ fault, ratio }) => {
        return {
          fault,
          ratio,
          tally: this.#varyingLossTallies.getOrInsertComputed(faultDirectionKey(state, fault), create),
        };
      });
  }

  /** @param expectHits returns the expected drops among the frames since the last read */
  #readVaryingLoss(
    state: LinkDirectionState,
    expectHits: (added: Pick<VaryingLossTally, 'seen' | 'hit'>, ratio: number) => number,
  ): void {
    for (const { fault, ratio, tally } of this.#listVaryingLosses(state)) {
      const { device, netns } = getIngressEnd(this.#wires.get(state.link), state.direction);
      const names = [counterName('drop-matched', fault, device), counterName('dropped', fault, device)];
      const counters = readNftCounters(netns.netfilter, netns.ruleLocation.table, names);
      const [seen = 0, hit = 0] = names.map((name) => counters.get(name));
      tally.expectedHits += expectHits({ seen: seen - tally.seen, hit: hit - tally.hit }, ratio);
      Object.assign(tally, { seen, hit });
    }
  }

  #updateNetemDrops(state: LinkDirectionState, drops: NetemDrops): void {
    for (const { fault, match } of state.impairRules) {
      const tally = this.#getTally(faultDirectionKey(state, fault));
      const now = dropsForClass(drops, state, frameClassKey(match));
      // A recreated device counts from 0.
      const last = now.drops < tally.last.drops ? sumCounts([]) : tally.last;
      const added = { drops: now.drops - last.drops, frames: Math.max(0, now.frames - last.frames) };
      tally.total = sumCounts([tally.total, added]);
      tally.last = now;
    }
  }

  #getTally(key: string): NetemDropTally {
    return this.#netemDropTallies.getOrInsertComputed(key, () => ({
      total: sumCounts([]),
      last: sumCounts([]),
      starts: 0,
    }));
  }

  /** Records queued frames that the kernel discards because the receiving end loses carrier. */
  recordFlushed(state: LinkDirectionState, frames: number): void {
    for (const fault of state.carrier) increment(this.#flushedFrameCounts, faultDirectionKey(state, fault), frames);
  }

  /** Returns the measured effects so far of the selected faults in these states. */
  getVerificationReports(
    states: Iterable<LinkDirectionState>,
    isSelected: (fault: string) => boolean,
  ): VerificationReport[] {
    return [...states].flatMap((state) => [
      ...this.#carrierReports(state, isSelected),
      ...this.#counterReports(state, isSelected),
    ]);
  }

  #carrierReports(state: LinkDirectionState, isSelected: (fault: string) => boolean): VerificationReport[] {
    return state.carrier.filter(isSelected).map((fault) => {
      const key = faultDirectionKey(state, fault);
      const hit = this.#flushedFrameCounts.get(key) ?? 0;
      if (this.#carrier.wasRaised(this.#wires.get(state.link))) this.#raised.add(key);
      return {
        ...reportHeader(state),
        fault,
        quantity: 'carrier',
        seen: hit,
        hit,
        ...(this.#raised.has(key) && { raised: true }),
      };
    });
  }

  #counterReports(state: LinkDirectionState, isSelected: (fault: string) => boolean): VerificationReport[] {
    const { device, netns } = getIngressEnd(this.#wires.get(state.link), state.direction);
    const faultCounterNames = listFaultCounters(state, device).filter(({ fault }) => isSelected(fault));
    const names = faultCounterNames.flatMap(flattenCounterNames);
    const counters = readNftCounters(netns.netfilter, netns.ruleLocation.table, unique(names));
    const readIfAny = (name: string): number | undefined => (counters.get(name) === 0 ? undefined : counters.get(name));
    return faultCounterNames.map(
      ({ fault, quantity, seen, hit, near, undecided = '', routed = '', misdirected = '' }) => {
        const key = faultDirectionKey(state, fault);
        const { total, starts } = this.#getTally(key);
        const hasLossModel = state.impairRules.some(
          (rule) => rule.fault === fault && (rule.impairment.gemodel ?? rule.impairment.fourState) !== undefined,
        );
        const varying = quantity === 'loss' ? this.#varyingLossTallies.get(key) : undefined;
        const bypassed = this.#bypasses.countBypassed(state, fault);
        return {
          ...reportHeader(state),
          fault,
          quantity,
          seen: counters.get(seen) ?? 0,
          hit: hit === null ? total.drops : (counters.get(hit) ?? 0),
          ...(near !== undefined && { near: counters.get(near) ?? 0 }),
          ...omitUndefined({
            undecided: readIfAny(undecided),
            routed: readIfAny(routed),
            misdirected: readIfAny(misdirected),
          }),
          ...(bypassed > 0 && { bypassed }),
          ...(hit === null && hasLossModel && { netem: { frames: total.frames, starts } }),
          ...(varying !== undefined && varying.seen > 0 && { asked: varying.expectedHits / varying.seen }),
          ...(varying !== undefined && varying.activeNs > 0 && { timeRatio: varying.lossNs / varying.activeNs }),
        };
      },
    );
  }
}

const describeNetemFaults = memoizeByIdentity(({ impairRules, markedClasses }: LinkDirectionState) =>
  JSON.stringify([impairRules, markedClasses]),
);

function reportHeader(state: LinkDirectionState): Pick<VerificationReport, 'type' | 'link' | 'direction'> {
  return { type: 'verification', link: state.link, direction: state.direction };
}

/**
 * Returns the netem counts for a traffic class. A class that is steered into prio bands uses the netem qdiscs
 * of those bands. Any other class uses the netem qdisc for all frames.
 */
function dropsForClass(drops: NetemDrops, state: LinkDirectionState | undefined, classKey: string): NetemCounts {
  const marked = state?.markedClasses.find(({ key }) => key === classKey);
  if (marked === undefined) return drops.allFrames;
  return sumCounts([...drops.bands].map(([mark, counts]) => ((mark & (1 << marked.bit)) === 0 ? undefined : counts)));
}
