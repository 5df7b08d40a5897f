import type { TimestampConverter } from '../../linux/syscall/clock.ts';
import {
  CONTROL_TRAFFIC_FILTER,
  PacketCapture,
  type InterfaceFrame,
} from '../../linux/packet/packet-capture.ts';
import { EPOLL, type Epoll } from '../../linux/syscall/epoll.ts';
import { MAX_FRAMES_BYTES } from '../../linux/packet/frame-file.ts';
import { inNetns } from '../../linux/syscall/namespaces.ts';
import { NodeCapture } from './node-capture.ts';
import { FloodGate } from './flood-gate.ts';
import type { LinkNamespaceReport, WireEndSpec } from '../link-namespace.ts';
import { bothEnds, isDirect, type Wire } from '../links/wire.ts';
import {
  oppositeDirection,
  type Direction,
  type WireDirection,
} from '../../desired-state/desired-effect.ts';

const BUFFER_BYTES = 16 << 20;

/**
 * How long frames may wait in the socket. They have kernel timestamps, so no accuracy is lost. Batching turns a flood
 * of BPDUs on all links, or a frame that enters and leaves a wire, into a single wake-up.
 */
const GATHER_NS = 5e6;

interface CapturePoint {
  readonly link: string;
  /** The direction of the frames that arrive on this device. */
  readonly direction: Direction;
}

/** The point at which a frame enters or leaves a wire. */
export interface WirePassage extends WireDirection {
  readonly stage: 'in' | 'out';
}

/**
 * Captures the control frames of all wires, as they enter (before any fault) and as they leave (after loss and delay).
 */
export class ControlCapture {
  readonly #clock: TimestampConverter;
  readonly #epoll: Epoll;
  readonly #capture: PacketCapture;
  readonly #points = new Map<number, CapturePoint>();
  /** The captures for direct wires, by node. */
  readonly #nodes = new Map<string, NodeCapture>();
  readonly #fds = new Set<number>();
  readonly #gate = new FloodGate();
  #sinceNs = 0;
  /** When to drain the sockets next, or Infinity if no frame is pending. */
  dueNs: number = Infinity;

  constructor(clock: TimestampConverter, epoll: Epoll) {
    this.#clock = clock;
    this.#epoll = epoll;
    this.#capture = new PacketCapture(clock, CONTROL_TRAFFIC_FILTER, BUFFER_BYTES);
    this.#watch(this.#capture.fd);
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
  has(fd: number): boolean {
    return this.#fds.has(fd);
  }

  /** Registers a wire's devices. Call it again when they change. */
  registerWire(wire: Wire): void {
    const { link } = wire;
    if (isDirect(wire)) {
      for (const { side, spec, deviceIndex } of bothEnds(wire))
        this.#nodeCapture(spec).registerInterface(deviceIndex, link, side === 'a' ? 'a>b' : 'b>a');
      return;
    }
    this.#points.set(wire.ends.a.deviceIndex, { link, direction: 'a>b' });
    this.#points.set(wire.ends.b.deviceIndex, { link, direction: 'b>a' });
  }

  /** Locates a frame that was captured in the link namespace. Returns undefined if it is not on a wire. */
  locateFrame({ ifindex, outgoing }: InterfaceFrame): WirePassage | undefined {
    const point = this.#points.get(ifindex);
    if (point === undefined) return undefined;
    const { link, direction } = point;
    return outgoing
      ? { link, direction: oppositeDirection(direction), stage: 'out' }
      : { link, direction, stage: 'in' };
  }

  #nodeCapture({ node, netnsFd }: WireEndSpec): NodeCapture {
    const existing = this.#nodes.get(node);
    if (existing !== undefined) return existing;
    const capture = inNetns(netnsFd, () => new NodeCapture(this.#clock));
    this.#nodes.set(node, capture);
    for (const fd of capture.fds) this.#watch(fd);
    return capture;
  }

  /** Schedules a drain after a socket has become readable. */
  onReadable(nowNs: number): void {
    if (this.dueNs === Infinity) this.dueNs = nowNs + GATHER_NS;
  }

  drain(nowNs: number, report: (report: LinkNamespaceReport) => void): void {
    this.dueNs = Infinity;
    const gated = (each: LinkNamespaceReport): void => {
      if (each.type === 'frame') this.#gate.pass(each, report);
      else report(each);
    };
    this.#capture.drain((frame) => {
      const passage = this.locateFrame(frame);
      if (passage !== undefined)
        gated({ type: 'frame', tNs: frame.tNs, ...passage, bytes: frame.bytes });
    });
    const lost = this.#capture.takeDrops();
    if (lost > 0)
      report({ type: 'gap', source: 'capture', lost, sinceNs: this.#sinceNs, tNs: nowNs });
    this.#sinceNs = nowNs;
    for (const node of this.#nodes.values()) node.drain(nowNs, gated);
    this.#gate.reportOmitted(nowNs, report);
    for (const fd of this.#fds) this.#epoll.change(fd, EPOLL.IN + EPOLL.ONESHOT);
  }

  close(): void {
    this.#capture.close();
    for (const node of this.#nodes.values()) node.close();
  }
}
