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
 * How long frames may wait in the socket. The kernel has stamped them, so their times do not suffer; and a flood of
 * BPDUs on all links of a lab, or a frame that enters and leaves a wire, is one wake-up instead of many.
 */
const GATHER_NS = 5e6;

interface CapturePoint {
  readonly link: string;
  /** frames that come in at this device go this way */
  readonly direction: Direction;
}

/** A frame enters a wire, or leaves it. */
export interface WirePassage extends WireDirection {
  readonly stage: 'in' | 'out';
}

/** The one capture: control frames of all wires, entering (before any fault) and leaving (after drop and delay). */
export class ControlCapture {
  readonly #clock: TimestampConverter;
  readonly #epoll: Epoll;
  readonly #capture: PacketCapture;
  readonly #points = new Map<number, CapturePoint>();
  /** of direct wires, by node */
  readonly #nodes = new Map<string, NodeCapture>();
  readonly #fds = new Set<number>();
  readonly #gate = new FloodGate();
  #sinceNs = 0;
  /** when to take frames out; Infinity: none has been heard of */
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

  /** @param originNs CLOCK_MONOTONIC ns of lab ns 0 */
  exportToHost(originNs: number): void {
    this.#capture.exportToHost(originNs, MAX_FRAMES_BYTES);
  }

  /** One of its sockets? */
  has(fd: number): boolean {
    return this.#fds.has(fd);
  }

  /** Know the devices of a wire; to be called again when they have changed. */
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

  /** Where a frame that was captured in the room is; undefined: on no wire. */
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

  /** A socket has frames. */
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
