import { minOf, sumBy, unique } from '../../../base/collections/lists.ts';
import { faultDirectionKey, type SendRule } from '../../../model/desired-state/direction-state.ts';
import type { LinkDirectionState } from '../../../model/desired-state/steering.ts';
import { FrameSender, MAX_CATCH_UP_NS, paddedFrame, type SendCounts } from './frame-sender.ts';
import type { TrafficCounter } from '../meter/traffic-counter.ts';
import { WireSockets } from './wire-sockets.ts';
import type { WireSet } from '../links/wire-set.ts';
import type { FaultFilter, VerificationReport, ReportSink } from '../link-namespace.ts';
import type { WireDirection } from '../../../model/desired-state/desired-effect.ts';

/** How often to check a storm's amplification. */
const STORM_POLL_NS = 100e6;

interface ActiveRule {
  readonly wireDirection: WireDirection;
  readonly rule: SendRule;
  readonly key: string;
  readonly sender: FrameSender;
}

interface SendTally extends SendCounts {
  readonly wireDirection: WireDirection;
  readonly fault: string;
  readonly isStorm: boolean;
}

export interface FrameInjectorContext {
  readonly wires: WireSet;
  readonly traffic: TrafficCounter;
  readonly now: () => number;
  readonly report: ReportSink;
  /** See `FrameSenderOptions`. */
  readonly sendAheadOriginNs: number | undefined;
}

/**
 * Sends the frames that faults such as broadcast storms generate, and stops storms that loop. The frames pass
 * the direction's qdisc tree.
 */
export class FrameInjector {
  readonly #context: FrameInjectorContext;
  #active: ActiveRule[] = [];
  readonly #tallies = new Map<string, SendTally>();
  readonly #sockets = new WireSockets();
  /** When to call `tick` next, or Infinity if there is nothing to send. */
  dueNs: number = Infinity;
  #stormPollNs = Infinity;

  constructor(context: FrameInjectorContext) {
    this.#context = context;
  }

  /** Does the setup that would otherwise delay the first frame. */
  warmUp(states: Iterable<{ readonly sendRules: readonly SendRule[] }>): void {
    for (const { sendRules } of states) {
      if (sendRules.some(({ mostAmplified }) => mostAmplified !== null)) this.#context.traffic.installStormCounters();
    }
  }

  /**
   * Starts the senders that these states need at `boundaryNs`. Senders that are no longer needed send their frames up
   * to that time and stop.
   */
  update(states: ReadonlyMap<string, LinkDirectionState>, boundaryNs: number): void {
    const desired = new Map<string, Pick<ActiveRule, 'wireDirection' | 'rule'>>();
    for (const [key, state] of states) {
      const wireDirection = { link: state.link, direction: state.direction };
      for (const rule of state.sendRules) desired.set(`${key} ${JSON.stringify(rule)}`, { wireDirection, rule });
    }
    if (desired.size === 0 && this.#active.length === 0) return;
    // A frame that is due exactly at the boundary belongs to the new state.
    for (const { key, sender } of this.#active) if (!desired.has(key)) sender.stop(boundaryNs - 1);
    this.#active = this.#active.filter(({ key }) => desired.has(key));
    const nowNs = this.#context.now();
    // A boundary that is long overdue starts now.
    const startNs = nowNs - boundaryNs > MAX_CATCH_UP_NS ? nowNs : boundaryNs;
    for (const [key, { wireDirection, rule }] of desired) {
      if (this.#active.some((each) => each.key === key)) continue;
      const sender = new FrameSender(rule, {
        startNs,
        counts: this.#getTally(wireDirection, rule),
        getSocket: () => this.#sockets.get(this.#context.wires.get(wireDirection.link), wireDirection.direction),
        sendAheadOriginNs: this.#context.sendAheadOriginNs,
      });
      this.#active.push({ wireDirection, rule, key, sender });
    }
    if (!this.#active.some(({ sender }) => sender.isAborted)) this.#context.traffic.setStormsBlocked(false);
    const storms = this.#activeStorms();
    if (storms.length > 0 && this.#stormPollNs === Infinity) {
      this.#context.traffic.installStormCounters();
      this.#context.traffic.markStormStart();
      this.#stormPollNs = nowNs + STORM_POLL_NS;
    } else if (storms.length === 0) this.#stormPollNs = Infinity;
    this.#updateDueTime();
  }

  tick(nowNs: number): void {
    for (const { sender } of this.#active) sender.tick(nowNs);
    if (this.#stormPollNs <= nowNs) this.#checkStorms(nowNs);
    this.#updateDueTime();
  }

  #updateDueTime(): void {
    this.dueNs = Math.min(this.#stormPollNs, minOf(this.#active.map(({ sender }) => sender.dueNs)));
  }

  #activeStorms(): readonly ActiveRule[] {
    return this.#active.filter(({ rule, sender }) => rule.mostAmplified !== null && !sender.isAborted);
  }

  /** Returns the number of storm frames sent so far. */
  countStormFrames(): number {
    return sumBy(this.#readTallies(), ({ isStorm, attemptedCount }) => (isStorm ? attemptedCount : 0));
  }

  /** Stops any storm that exceeds its amplification limit, and drops storm frames on every wire. */
  #checkStorms(nowNs: number): void {
    this.#stormPollNs = nowNs + STORM_POLL_NS;
    const worst = this.#context.traffic.findMostAmplifiedSegment();
    for (const { wireDirection, rule, sender } of this.#activeStorms()) {
      const maxAmplification = rule.mostAmplified ?? Infinity;
      if (worst === null || worst.amplification <= maxAmplification) continue;
      sender.abort();
      this.#context.traffic.setStormsBlocked(true);
      this.#context.report({
        type: 'storm-aborted',
        tNs: nowNs,
        fault: rule.fault,
        ...wireDirection,
        segment: { link: worst.link, direction: worst.direction },
        amplification: worst.amplification,
        maxAmplification,
      });
    }
    if (this.#activeStorms().length === 0) this.#stormPollNs = Infinity;
  }

  #getTally(wireDirection: WireDirection, { fault, mostAmplified }: SendRule): SendTally {
    return this.#tallies.getOrInsertComputed(faultDirectionKey(wireDirection, fault), () => ({
      wireDirection,
      fault,
      isStorm: mostAmplified !== null,
      attemptedCount: 0,
      acceptedCount: 0,
      unsentCount: 0,
    }));
  }

  #readTallies(): readonly SendTally[] {
    for (const { sender } of this.#active) sender.updateCounts();
    return [...this.#tallies.values()];
  }

  /** Describes the frames being sent in this direction, or returns ''. */
  readBack({ link, direction }: WireDirection): string {
    return this.#active
      .filter(({ wireDirection }) => wireDirection.link === link && wireDirection.direction === direction)
      .map(({ rule }) => {
        const sizes = unique(rule.frames.map(({ hex, bytes }) => paddedFrame(hex, bytes).length)).join(' and ');
        return `sends ${Number(rule.perSecond.toPrecision(4))}/s of ${sizes} bytes`;
      })
      .join('; ');
  }

  /** Returns, for each selected fault, how many frames it has tried to send and how many the kernel accepted. */
  getVerificationReports(isSelected: FaultFilter): VerificationReport[] {
    return this.#readTallies()
      .filter(({ fault, wireDirection }) => isSelected(fault, wireDirection))
      .map(({ wireDirection, fault, attemptedCount, acceptedCount, unsentCount }) => ({
        type: 'verification',
        ...wireDirection,
        fault,
        quantity: 'sent',
        seen: attemptedCount,
        hit: acceptedCount,
        unsent: unsentCount,
      }));
  }

  close(): void {
    for (const { sender } of this.#active) sender.close();
    this.#sockets.close();
  }
}
