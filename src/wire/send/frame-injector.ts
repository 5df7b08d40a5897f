import { DatagramSender } from '../../linux/socket/datagram-sender.ts';
import { libc } from '../../linux/syscall/libc.ts';
import { openPacketSender } from '../../linux/packet/packet-sender.ts';
import type { SendRule } from '../../desired-state/direction-state.ts';
import type { SteeredState } from '../../desired-state/steering.ts';
import { SEND_FLAGS } from '../stream/stream-state.ts';
import type { TrafficCounter } from '../meter/traffic-counter.ts';
import { exitEnd } from '../links/wire.ts';
import type { WireSet } from '../links/wire-set.ts';
import type { VerificationReport, LinkNamespaceReport } from '../link-namespace.ts';
import type { WireDirection } from '../../desired-state/desired-effect.ts';

/** At higher rates, frames are sent in groups, so that the thread wakes at most once per interval. */
const GROUP_NS = 1e6;
/** The maximum number of frames per system call. */
const MAX_BATCH = 64;
/** A thread that is later than this skips the older frames. */
const MAX_CATCH_UP_NS = 100e6;
/** How often to check a storm's amplification. */
const STORM_POLL_NS = 100e6;
/** These errors mean that the device is gone or down. */
const DEVICE_GONE_ERRNOS = new Set([6 /* ENXIO */, 19 /* ENODEV */, 100 /* ENETDOWN */]);

interface FrameSender {
  readonly at: WireDirection;
  readonly rule: SendRule;
  readonly key: string;
  readonly frames: readonly Buffer[];
  readonly outgoing: DatagramSender;
  readonly startNs: number;
  /** The frames passed to the wire, including those that it rejected. */
  offered: number;
  /** True if the storm was stopped by its amplification limit. */
  aborted: boolean;
}

/** The frames that a fault has sent in one direction, over all cycles of a flap. */
interface SendTally {
  readonly at: WireDirection;
  readonly fault: string;
  offered: number;
  accepted: number;
}

export interface FrameInjectorContext {
  readonly wires: WireSet;
  readonly traffic: TrafficCounter;
  readonly now: () => number;
  readonly report: (report: LinkNamespaceReport) => void;
}

/**
 * Injects the frames of faults at an exact rate, on absolute deadlines counted from the step boundary. The frames are
 * sent on the direction's exit device, through its qdisc tree.
 */
export class FrameInjector {
  readonly #context: FrameInjectorContext;
  #senders: FrameSender[] = [];
  readonly #tallies = new Map<string, SendTally>();
  readonly #sockets = new Map<number, number>();
  /** When to call `tick` next, or Infinity if there is nothing to send. */
  dueNs: number = Infinity;
  #stormPollNs = Infinity;

  constructor(context: FrameInjectorContext) {
    this.#context = context;
  }

  /** Does the setup that would otherwise delay the first frame. */
  warmUp(states: Iterable<{ readonly sends: readonly SendRule[] }>): void {
    for (const { sends } of states) {
      if (sends.some(({ mostAmplified }) => mostAmplified !== null))
        this.#context.traffic.prepare();
    }
  }

  /**
   * Starts the senders of these states at the boundary. Senders that are no longer needed send up to the boundary and
   * stop.
   */
  update(states: ReadonlyMap<string, SteeredState>, boundaryNs: number): void {
    const desired = new Map<string, { readonly at: WireDirection; readonly rule: SendRule }>();
    for (const [key, state] of states) {
      const at = { link: state.link, direction: state.direction };
      for (const rule of state.sends) desired.set(`${key} ${JSON.stringify(rule)}`, { at, rule });
    }
    if (desired.size === 0 && this.#senders.length === 0) return;
    // A frame that is due exactly at the boundary belongs to the new state.
    for (const sender of this.#senders)
      if (!desired.has(sender.key)) this.#send(sender, boundaryNs - 1);
    this.#senders = this.#senders.filter(({ key }) => desired.has(key));
    const nowNs = this.#context.now();
    // A boundary that is long overdue starts now.
    const startNs = nowNs - boundaryNs > MAX_CATCH_UP_NS ? nowNs : boundaryNs;
    for (const [key, { at, rule }] of desired) {
      if (this.#senders.some((sender) => sender.key === key)) continue;
      const frames = rule.frames.map(({ hex, bytes }) => paddedFrame(hex, bytes));
      const outgoing = new DatagramSender({
        batch: Math.min(MAX_BATCH, groupSize(rule)),
        dataBytes: Math.max(...frames.map(({ length }) => length)),
      });
      this.#senders.push({ at, rule, key, frames, outgoing, startNs, offered: 0, aborted: false });
    }
    if (!this.#senders.some(({ aborted }) => aborted))
      this.#context.traffic.setStormsBlocked(false);
    const watched = this.#storms();
    if (watched.length > 0 && this.#stormPollNs === Infinity) {
      this.#context.traffic.prepare();
      this.#context.traffic.markStormStart();
      this.#stormPollNs = nowNs + STORM_POLL_NS;
    } else if (watched.length === 0) this.#stormPollNs = Infinity;
    this.#updateDueTime();
  }

  tick(nowNs: number): void {
    for (const sender of this.#senders) this.#send(sender, nowNs);
    if (this.#stormPollNs <= nowNs) this.#checkStorms(nowNs);
    this.#updateDueTime();
  }

  #updateDueTime(): void {
    const due = this.#senders
      .filter(({ aborted }) => !aborted)
      .map((sender) => nextGroupNs(sender));
    this.dueNs = Math.min(this.#stormPollNs, ...due);
  }

  /** Sends every frame that is due by `untilNs`. */
  #send(sender: FrameSender, untilNs: number): void {
    const { rule, frames, outgoing, at, startNs } = sender;
    if (sender.aborted || untilNs < startNs) return;
    const intervalNs = 1e9 / rule.perSecond;
    const due = Math.floor((untilNs - startNs) / intervalNs) + 1;
    const tally = this.#tally(at, rule.fault);
    const fd = this.#socketFor(at);
    const skipped = Math.max(0, due - sender.offered - Math.ceil(MAX_CATCH_UP_NS / intervalNs));
    sender.offered += skipped;
    const errnos = new Set<number>();
    while (sender.offered < due) {
      const count = Math.min(outgoing.batch, due - sender.offered);
      for (let k = 0; k < count; k++) {
        const number = sender.offered + k;
        const frame = frames[number % frames.length];
        if (frame === undefined) return;
        const start = outgoing.put(k, frame);
        if (rule.countAt !== null) outgoing.data.writeUInt32BE(number >>> 0, start + rule.countAt);
      }
      const accepted = outgoing.send(fd, count, SEND_FLAGS, (errno) => errnos.add(errno));
      sender.offered += count;
      tally.offered += count;
      tally.accepted += accepted;
      if (rule.mostAmplified !== null) this.#context.traffic.sent += count;
    }
    if ([...errnos].some((errno) => DEVICE_GONE_ERRNOS.has(errno))) this.#closeSocket(at);
  }

  #storms(): readonly FrameSender[] {
    return this.#senders.filter(({ rule, aborted }) => rule.mostAmplified !== null && !aborted);
  }

  /** Stops any storm that exceeds its amplification limit, and drops storm frames on every wire. */
  #checkStorms(nowNs: number): void {
    this.#stormPollNs = nowNs + STORM_POLL_NS;
    const worst = this.#context.traffic.worstSegment();
    for (const sender of this.#storms()) {
      const maxAmplification = sender.rule.mostAmplified ?? Infinity;
      if (worst === null || worst.amplification <= maxAmplification) continue;
      sender.aborted = true;
      this.#context.traffic.setStormsBlocked(true);
      const { at, rule } = sender;
      this.#context.report({
        type: 'storm-aborted',
        tNs: nowNs,
        fault: rule.fault,
        ...at,
        segment: { link: worst.link, direction: worst.direction },
        amplification: worst.amplification,
        most: maxAmplification,
      });
    }
    if (this.#storms().length === 0) this.#stormPollNs = Infinity;
  }

  #tally(at: WireDirection, fault: string): SendTally {
    const key = `${at.link} ${at.direction} ${fault}`;
    let tally = this.#tallies.get(key);
    if (tally === undefined) {
      tally = { at, fault, offered: 0, accepted: 0 };
      this.#tallies.set(key, tally);
    }
    return tally;
  }

  /** Describes the frames being sent in this direction, or returns ''. */
  readBack({ link, direction }: WireDirection): string {
    return this.#senders
      .filter(({ at }) => at.link === link && at.direction === direction)
      .map(({ rule, frames }) => {
        const sizes = [...new Set(frames.map(({ length }) => length))].join(' and ');
        return `sends ${String(Number(rule.perSecond.toPrecision(4)))}/s of ${sizes} bytes`;
      })
      .join('; ');
  }

  /**
   * Returns the send counts so far of the selected faults. `seen` frames were offered to the wire, and `hit` frames
   * were accepted.
   */
  verifications(isSelected: (fault: string, at: WireDirection) => boolean): VerificationReport[] {
    return [...this.#tallies.values()]
      .filter(({ fault, at }) => isSelected(fault, at))
      .map(({ at, fault, offered, accepted }) => ({
        type: 'dose',
        ...at,
        fault,
        quantity: 'sent',
        seen: offered,
        hit: accepted,
      }));
  }

  #socketFor(at: WireDirection): number {
    const { deviceIndex } = exitEnd(this.#context.wires.get(at.link), at.direction);
    let fd = this.#sockets.get(deviceIndex);
    if (fd === undefined) {
      fd = openPacketSender(deviceIndex);
      this.#sockets.set(deviceIndex, fd);
    }
    return fd;
  }

  /** The next frame reopens the socket, in case the device was recreated. */
  #closeSocket(at: WireDirection): void {
    const { deviceIndex } = exitEnd(this.#context.wires.get(at.link), at.direction);
    const fd = this.#sockets.get(deviceIndex);
    if (fd === undefined) return;
    libc.close(fd);
    this.#sockets.delete(deviceIndex);
  }

  close(): void {
    for (const fd of this.#sockets.values()) libc.close(fd);
  }
}

function paddedFrame(hex: string, bytes: number): Buffer {
  const frame = Buffer.alloc(Math.max(bytes, hex.length / 2));
  frame.write(hex, 'hex');
  return frame;
}

/** Returns how many frames are sent together. */
function groupSize({ perSecond }: SendRule): number {
  return Math.max(1, Math.floor(GROUP_NS / (1e9 / perSecond)));
}

/** Returns when the last frame of the next group is due. */
function nextGroupNs({ rule, startNs, offered }: FrameSender): number {
  const intervalNs = 1e9 / rule.perSecond;
  return startNs + (offered + groupSize(rule) - 1) * intervalNs;
}
