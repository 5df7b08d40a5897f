import type { TimestampConverter } from '../../../base/linux/syscall/clock.ts';
import {
  CONTROL_TRAFFIC_FILTER,
  PacketCapture,
  type InterfaceFrame,
} from '../../../base/linux/packet/packet-capture.ts';
import { EPOLL, type Epoll } from '../../../base/linux/syscall/epoll.ts';
import { MAX_FRAMES_BYTES } from '../../../base/linux/packet/frame-file.ts';
import { inNetns } from '../../../base/linux/syscall/namespaces.ts';
import { NodeCapture } from './node-capture.ts';
import { FloodGate } from './flood-gate.ts';
import type { LinkNamespaceReport, ReportSink, WireEndSpec } from '../link-namespace.ts';
import type { RingWaiter } from '../namespace/ring-waiter.ts';
import { bothEnds, isDirectWire, type Wire } from '../links/wire.ts';
import { oppositeDirection, type WireDirection } from '../../../model/desired-state/desired-effect.ts';

const BUFFER_BYTES = 16 << 20;

/**
 * How long frames may wait in the socket. They have kernel timestamps, so no accuracy is lost. Batching turns a flood
 * of BPDUs on all links, or a frame that enters and leaves a wire, into a single wake-up.
 */
const BATCH_DELAY_NS = 5e6;

/** The point at which a frame was captured: a link direction, and whether the frame was entering or leaving it. */
export interface WireCapturePoint extends WireDirection {
  readonly stage: 'in' | 'out';
}

/**
 * Captures control protocol frames (BPDU, ARP, VRRP, OSPF) on all links. A frame is captured when it enters a
 * link, before any fault, and again when it leaves, after loss and delay.
 */
export class ControlCapture {
  readonly #clock: TimestampConverter;
  readonly #epoll: Epoll;
  readonly #waiter: RingWaiter | undefined;
  readonly #capture: PacketCapture;
  /** The link direction of the frames that arrive on each device. */
  readonly #pointsByIfindex = new Map<number, WireDirection>();
  /**
   * The captures inside nodes, by node name. They are used in an existing lab, whose links bypass the link namespace.
   */
  readonly #nodeCaptures = new Map<string, NodeCapture>();
  readonly #fds = new Set<number>();
  readonly #floodGate = new FloodGate();
  #isWaitingInRing = false;
  #lastDrainNs = 0;
  /** When to drain the sockets next, or Infinity if no frame is pending. */
  dueNs: number = Infinity;

  constructor(clock: TimestampConverter, epoll: Epoll, waiter: RingWaiter | undefined) {
    this.#clock = clock;
    this.#epoll = epoll;
    this.#capture = new PacketCapture(clock, CONTROL_TRAFFIC_FILTER, BUFFER_BYTES);
    this.#waiter = waiter;
    if (waiter === undefined) this.#watch(this.#capture.fd);
    this.#waitInRing();
  }

  /** Lets the kernel wait for the first frame and then for the rest of the batch, which saves a wake-up. */
  #waitInRing(): void {
    if (this.#isWaitingInRing) return;
    this.#isWaitingInRing = true;
    this.#waiter?.afterReadable(this.#capture.fd, BATCH_DELAY_NS, () => {
      this.#isWaitingInRing = false;
      this.dueNs = 0;
    });
  }

  #watch(fd: number): void {
    this.#fds.add(fd);
    this.#epoll.add(fd, EPOLL.IN + EPOLL.ONESHOT);
  }

  /** @param originNs the CLOCK_MONOTONIC time that corresponds to lab time 0 */
  exportToHost(originNs: number): void {
    this.#capture.exportToHost(originNs, MAX_FRAMES_BYTES);
  }

  /** Returns true if the descriptor is one of the capture's sockets. */
  ownsFd(fd: number): boolean {
    return this.#fds.has(fd);
  }

  /** Registers a wire's devices. Call it again when they change. */
  registerWire(wire: Wire): void {
    const { link } = wire;
    if (isDirectWire(wire)) {
      for (const { side, spec, deviceIfindex } of bothEnds(wire))
        this.#nodeCapture(spec).registerInterface(deviceIfindex, link, side === 'a' ? 'a>b' : 'b>a');
      return;
    }
    this.#pointsByIfindex.set(wire.ends.a.deviceIfindex, { link, direction: 'a>b' });
    this.#pointsByIfindex.set(wire.ends.b.deviceIfindex, { link, direction: 'b>a' });
  }

  /** Locates a frame that was captured in the link namespace. Returns undefined if it is not on a wire. */
  locateFrame({ ifindex, isOutgoing }: InterfaceFrame): WireCapturePoint | undefined {
    const point = this.#pointsByIfindex.get(ifindex);
    if (point === undefined) return undefined;
    const { link, direction } = point;
    return isOutgoing
      ? { link, direction: oppositeDirection(direction), stage: 'out' }
      : { link, direction, stage: 'in' };
  }

  #nodeCapture({ node, netnsFd }: WireEndSpec): NodeCapture {
    return this.#nodeCaptures.getOrInsertComputed(node, () => {
      const capture = inNetns(netnsFd, () => new NodeCapture(this.#clock));
      for (const fd of capture.fds) this.#watch(fd);
      return capture;
    });
  }

  /** Closes the capture in the old namespace of a node that has booted. */
  forgetNode(node: string, nowNs: number, report: ReportSink): void {
    const capture = this.#nodeCaptures.get(node);
    if (capture === undefined) return;
    this.drain(nowNs, report);
    for (const fd of capture.fds) this.#fds.delete(fd);
    capture.close();
    this.#nodeCaptures.delete(node);
  }

  /** Schedules a drain after a socket has become readable. */
  onReadable(nowNs: number): void {
    if (this.dueNs === Infinity) this.dueNs = nowNs + BATCH_DELAY_NS;
  }

  drain(nowNs: number, report: ReportSink): void {
    this.dueNs = Infinity;
    const reportRateLimited = (each: LinkNamespaceReport): void => {
      if (each.type === 'frame') this.#floodGate.reportUnlessDuplicate(each, report);
      else report(each);
    };
    this.#capture.drain((frame) => {
      const point = this.locateFrame(frame);
      if (point === undefined) return;
      const { link, direction, stage } = point;
      reportRateLimited({ type: 'frame', tNs: frame.tNs, link, direction, stage, bytes: frame.bytes });
    });
    const lost = this.#capture.takeDropCount();
    if (lost > 0) report({ type: 'gap', source: 'capture', lost, sinceNs: this.#lastDrainNs, tNs: nowNs });
    this.#lastDrainNs = nowNs;
    const nodeReports: LinkNamespaceReport[] = [];
    for (const node of this.#nodeCaptures.values()) node.drain(nowNs, (each) => void nodeReports.push(each));
    const getTimeNs = (each: LinkNamespaceReport): number => (each.type === 'frame' ? each.tNs : nowNs);
    for (const each of nodeReports.sort((a, b) => getTimeNs(a) - getTimeNs(b))) reportRateLimited(each);
    this.#floodGate.reportOmitted(nowNs, report);
    for (const fd of this.#fds) this.#epoll.modify(fd, EPOLL.IN + EPOLL.ONESHOT);
    this.#waitInRing();
  }

  close(): void {
    this.#capture.close();
    for (const node of this.#nodeCaptures.values()) node.close();
  }
}
