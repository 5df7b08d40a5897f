import { sumBy, unique } from '../../../base/collections/lists.ts';
import { getOrCreate, increment, memoizeByIdentity } from '../../../base/collections/maps.ts';
import { omitUndefined } from '../../../base/collections/omit-undefined.ts';
import { readNftCounters } from '../../../base/linux/nftables/counters.ts';
import { faultDirectionKey } from '../../../model/desired-state/direction-state.ts';
import { flattenCounterNames, listFaultCounters } from '../rules/fault-counters.ts';
import type { LinkDirectionState } from '../../../model/desired-state/steering.ts';
import type { DirectionQueue } from '../queue/direction-queue.ts';
import type { NetemDrops } from '../queue/netem-drops.ts';
import { getIngressEnd } from '../links/wire.ts';
import type { WireSet } from '../links/wire-set.ts';
import type { VerificationReport } from '../link-namespace.ts';
import { frameClassKey } from '../../../model/desired-state/frame-class-key.ts';
import type { BypassDetector } from './bypass-detector.ts';

/** The number of frames that a netem qdisc dropped while a fault was active on it. */
interface NetemDropTally {
  droppedCount: number;
  /** The netem's drop counter at the last read. */
  lastCount: number;
}

/**
 * Measures the effect of faults from the counters of nftables rules and netem qdiscs. Each fault has its own rule
 * counters. Several faults can share a netem qdisc, so each of them is credited with all drops that occurred while it
 * was active.
 */
export class CounterVerification {
  readonly #wires: WireSet;
  readonly #bypasses: BypassDetector;
  /** Keyed by direction and fault. */
  readonly #netemDropTallies = new Map<string, NetemDropTally>();
  /** For rules whose loss ratio varies: the frames matched and the expected number of drops, by direction and fault. */
  readonly #expectedLossTallies = new Map<string, { seen: number; hits: number }>();
  /** The number of frames discarded on carrier loss, by direction and fault. */
  readonly #flushedFrameCounts = new Map<string, number>();

  constructor(wires: WireSet, bypasses: BypassDetector) {
    this.#bypasses = bypasses;
    this.#wires = wires;
  }

  /** Call this when a direction changes state. It records the drops that belong to the old state. */
  onStateChange(
    direction: DirectionQueue,
    before: LinkDirectionState | undefined,
    after: LinkDirectionState | undefined,
  ): void {
    if (before !== undefined) this.#updateExpectedLoss(before);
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
      tally.lastCount = dropsForClass(drops, after, frameClassKey(match));
    }
  }

  #updateExpectedLoss(state: LinkDirectionState): void {
    const rules = state.drops.filter(({ changes }) => changes === true);
    if (rules.length === 0) return;
    const { device, netns } = getIngressEnd(this.#wires.get(state.link), state.direction);
    const faultCounterNames = listFaultCounters(state, device).filter(({ quantity }) => quantity === 'loss');
    for (const { fault, ratio } of rules) {
      const name = faultCounterNames.find((each) => each.fault === fault)?.seen;
      if (name === undefined) continue;
      const counters = readNftCounters(netns.netfilter, netns.ruleLocation.table, [name]);
      const seen = counters.get(name) ?? 0;
      const tally = getOrCreate(this.#expectedLossTallies, faultDirectionKey(state, fault), () => ({
        seen: 0,
        hits: 0,
      }));
      tally.hits += (seen - tally.seen) * ratio;
      tally.seen = seen;
    }
  }

  #updateNetemDrops(state: LinkDirectionState, drops: NetemDrops): void {
    for (const { fault, match } of state.impairRules) {
      const tally = this.#getTally(faultDirectionKey(state, fault));
      const dropped = dropsForClass(drops, state, frameClassKey(match));
      // A recreated device counts from 0.
      tally.droppedCount += dropped - (dropped < tally.lastCount ? 0 : tally.lastCount);
      tally.lastCount = dropped;
    }
  }

  #getTally(key: string): NetemDropTally {
    return getOrCreate(this.#netemDropTallies, key, () => ({ droppedCount: 0, lastCount: 0 }));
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
      const hit = this.#flushedFrameCounts.get(faultDirectionKey(state, fault)) ?? 0;
      return { ...reportHeader(state), fault, quantity: 'carrier', seen: hit, hit };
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
        const dropped = this.#netemDropTallies.get(key)?.droppedCount ?? 0;
        const expected = quantity === 'loss' ? this.#expectedLossTallies.get(key) : undefined;
        const bypassed = this.#bypasses.countBypassed(state, fault);
        return {
          ...reportHeader(state),
          fault,
          quantity,
          seen: counters.get(seen) ?? 0,
          hit: hit === null ? dropped : (counters.get(hit) ?? 0),
          ...(near !== undefined && { near: counters.get(near) ?? 0 }),
          ...omitUndefined({
            undecided: readIfAny(undecided),
            routed: readIfAny(routed),
            misdirected: readIfAny(misdirected),
          }),
          ...(bypassed > 0 && { bypassed }),
          ...(expected !== undefined && expected.seen > 0 && { asked: expected.hits / expected.seen }),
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
 * Returns the number of netem drops for a traffic class. A class that is steered into prio bands uses the netem qdiscs
 * of those bands. Any other class uses the netem qdisc for all frames.
 */
function dropsForClass(drops: NetemDrops, state: LinkDirectionState | undefined, classKey: string): number {
  const marked = state?.markedClasses.find(({ key }) => key === classKey);
  if (marked === undefined) return drops.allFrames;
  return sumBy(drops.bands, ([mark, dropped]) => ((mark & (1 << marked.bit)) === 0 ? 0 : dropped));
}
