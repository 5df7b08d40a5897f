import { maxOf, minOf, unique } from '../../../base/collections/lists.ts';
import { getOrCreate } from '../../../base/collections/maps.ts';
import { DatagramSender } from '../../../base/linux/socket/datagram-sender.ts';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { openPacketSender } from '../../../base/linux/packet/packet-sender.ts';
import { faultDirectionKey, type SendRule } from '../../../model/desired-state/direction-state.ts';
import type { LinkDirectionState } from '../../../model/desired-state/steering.ts';
import { SEND_FLAGS } from '../stream/stream-state.ts';
import type { TrafficCounter } from '../meter/traffic-counter.ts';
import { getDeviceKey, getEgressEnd } from '../links/wire.ts';
import type { WireSet } from '../links/wire-set.ts';
import type { FaultFilter, VerificationReport, ReportSink } from '../link-namespace.ts';
import type { WireDirection } from '../../../model/desired-state/desired-effect.ts';

/** At higher rates, frames are sent in groups, so that the thread wakes at most once per interval. */
const MIN_WAKE_INTERVAL_NS = 1e6;
/** The maximum number of frames per system call. */
const MAX_BATCH = 64;
/** If the thread falls further behind than this, it skips the older frames. */
const MAX_CATCH_UP_NS = 100e6;
/** How often to check a storm's amplification. */
const STORM_POLL_NS = 100e6;

interface FrameSender {
  readonly wireDirection: WireDirection;
  readonly rule: SendRule;
  readonly key: string;
  readonly frames: readonly Buffer[];
  readonly datagramSender: DatagramSender;
  readonly startNs: number;
  /** The number of frames that were due so far, including those that were skipped or could not be sent. */
  attemptedCount: number;
  /** True if the storm was stopped by its amplification limit. */
  isAborted: boolean;
}

/** The number of frames that a fault has sent in one link direction, over all of its on/off cycles. */
interface SendTally {
  readonly wireDirection: WireDirection;
  readonly fault: string;
  attemptedCount: number;
  acceptedCount: number;
}

export interface FrameInjectorContext {
  readonly wires: WireSet;
  readonly traffic: TrafficCounter;
  readonly now: () => number;
  readonly report: ReportSink;
}

/**
 * Sends the frames that faults such as broadcast storms generate. The rate is exact, because the deadlines are absolute
 * times counted from the start of the fault. The frames leave through the direction's egress device and its qdisc tree.
 */
export class FrameInjector {
  readonly #context: FrameInjectorContext;
  #senders: FrameSender[] = [];
  readonly #tallies = new Map<string, SendTally>();
  readonly #sockets = new Map<string, number>();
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
    const desired = new Map<string, Pick<FrameSender, 'wireDirection' | 'rule'>>();
    for (const [key, state] of states) {
      const wireDirection = { link: state.link, direction: state.direction };
      for (const rule of state.sendRules) desired.set(`${key} ${JSON.stringify(rule)}`, { wireDirection, rule });
    }
    if (desired.size === 0 && this.#senders.length === 0) return;
    // A frame that is due exactly at the boundary belongs to the new state.
    for (const sender of this.#senders) if (!desired.has(sender.key)) this.#send(sender, boundaryNs - 1);
    this.#senders = this.#senders.filter(({ key }) => desired.has(key));
    const nowNs = this.#context.now();
    // A boundary that is long overdue starts now.
    const startNs = nowNs - boundaryNs > MAX_CATCH_UP_NS ? nowNs : boundaryNs;
    for (const [key, { wireDirection, rule }] of desired) {
      if (this.#senders.some((sender) => sender.key === key)) continue;
      const frames = rule.frames.map(({ hex, bytes }) => paddedFrame(hex, bytes));
      const datagramSender = new DatagramSender({
        batchSize: Math.min(MAX_BATCH, groupSize(rule)),
        dataBytes: maxOf(frames.map(({ length }) => length)),
      });
      this.#senders.push({
        wireDirection,
        rule,
        key,
        frames,
        datagramSender,
        startNs,
        attemptedCount: 0,
        isAborted: false,
      });
    }
    if (!this.#senders.some(({ isAborted }) => isAborted)) this.#context.traffic.setStormsBlocked(false);
    const storms = this.#activeStorms();
    if (storms.length > 0 && this.#stormPollNs === Infinity) {
      this.#context.traffic.installStormCounters();
      this.#context.traffic.markStormStart();
      this.#stormPollNs = nowNs + STORM_POLL_NS;
    } else if (storms.length === 0) this.#stormPollNs = Infinity;
    this.#updateDueTime();
  }

  tick(nowNs: number): void {
    for (const sender of this.#senders) this.#send(sender, nowNs);
    if (this.#stormPollNs <= nowNs) this.#checkStorms(nowNs);
    this.#updateDueTime();
  }

  #updateDueTime(): void {
    const due = this.#senders.filter(({ isAborted }) => !isAborted).map(nextGroupNs);
    this.dueNs = Math.min(this.#stormPollNs, minOf(due));
  }

  /** Sends every frame that is due by `untilNs`. */
  #send(sender: FrameSender, untilNs: number): void {
    const { rule, frames, datagramSender, wireDirection, startNs } = sender;
    if (sender.isAborted || untilNs < startNs) return;
    const intervalNs = 1e9 / rule.perSecond;
    const due = Math.floor((untilNs - startNs) / intervalNs) + 1;
    const tally = this.#getTally(wireDirection, rule.fault);
    const end = getEgressEnd(this.#context.wires.get(wireDirection.link), wireDirection.direction);
    const fd = getOrCreate(this.#sockets, getDeviceKey(end), () => openPacketSender(end.deviceIfindex));
    const skipped = Math.max(0, due - sender.attemptedCount - Math.ceil(MAX_CATCH_UP_NS / intervalNs));
    sender.attemptedCount += skipped;
    while (sender.attemptedCount < due) {
      const count = Math.min(datagramSender.batchSize, due - sender.attemptedCount);
      for (let k = 0; k < count; k++) {
        const number = sender.attemptedCount + k;
        const frame = frames[number % frames.length];
        if (frame === undefined) return;
        const start = datagramSender.setDatagram(k, frame);
        if (rule.countAt !== null) datagramSender.data.writeUInt32BE(number >>> 0, start + rule.countAt);
      }
      const accepted = datagramSender.send(fd, count, SEND_FLAGS, () => undefined);
      sender.attemptedCount += count;
      tally.attemptedCount += count;
      tally.acceptedCount += accepted;
      if (rule.mostAmplified !== null) this.#context.traffic.sent += count;
    }
  }

  #activeStorms(): readonly FrameSender[] {
    return this.#senders.filter(({ rule, isAborted }) => rule.mostAmplified !== null && !isAborted);
  }

  /** Stops any storm that exceeds its amplification limit, and drops storm frames on every wire. */
  #checkStorms(nowNs: number): void {
    this.#stormPollNs = nowNs + STORM_POLL_NS;
    const worst = this.#context.traffic.findMostAmplifiedSegment();
    for (const sender of this.#activeStorms()) {
      const maxAmplification = sender.rule.mostAmplified ?? Infinity;
      if (worst === null || worst.amplification <= maxAmplification) continue;
      sender.isAborted = true;
      this.#context.traffic.setStormsBlocked(true);
      const { wireDirection, rule } = sender;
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

  #getTally(wireDirection: WireDirection, fault: string): SendTally {
    const key = faultDirectionKey(wireDirection, fault);
    return getOrCreate(this.#tallies, key, () => ({ wireDirection, fault, attemptedCount: 0, acceptedCount: 0 }));
  }

  /** Describes the frames being sent in this direction, or returns ''. */
  readBack({ link, direction }: WireDirection): string {
    return this.#senders
      .filter(({ wireDirection }) => wireDirection.link === link && wireDirection.direction === direction)
      .map(({ rule, frames }) => {
        const sizes = unique(frames.map(({ length }) => length)).join(' and ');
        return `sends ${Number(rule.perSecond.toPrecision(4))}/s of ${sizes} bytes`;
      })
      .join('; ');
  }

  /** Returns, for each selected fault, how many frames it has tried to send and how many the kernel accepted. */
  getVerificationReports(isSelected: FaultFilter): VerificationReport[] {
    return [...this.#tallies.values()]
      .filter(({ fault, wireDirection }) => isSelected(fault, wireDirection))
      .map(({ wireDirection, fault, attemptedCount, acceptedCount }) => ({
        type: 'verification',
        ...wireDirection,
        fault,
        quantity: 'sent',
        seen: attemptedCount,
        hit: acceptedCount,
      }));
  }

  close(): void {
    for (const fd of this.#sockets.values()) libc.close(fd);
  }
}

export function paddedFrame(hex: string, bytes: number): Buffer {
  const frame = Buffer.alloc(Math.max(bytes, hex.length / 2));
  frame.write(hex, 'hex');
  return frame;
}

/** Returns how many frames are sent together. */
function groupSize({ perSecond }: SendRule): number {
  return Math.max(1, Math.floor(MIN_WAKE_INTERVAL_NS / (1e9 / perSecond)));
}

/** Returns when the last frame of the next group is due. */
function nextGroupNs({ rule, startNs, attemptedCount }: FrameSender): number {
  const intervalNs = 1e9 / rule.perSecond;
  return startNs + (attemptedCount + groupSize(rule) - 1) * intervalNs;
}
