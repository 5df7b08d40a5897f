import type { TimestampConverter } from '../../../base/linux/syscall/clock.ts';
import { BPF } from '../../../base/linux/packet/classic-bpf.ts';
import { FrameFileWriter, MAX_FRAMES_BYTES } from '../../../base/linux/packet/frame-file.ts';
import { PacketCapture, WHOLE_FRAME_BYTES } from '../../../base/linux/packet/packet-capture.ts';
import { oppositeDirection, type Direction } from '../../../model/desired-state/desired-effect.ts';
import { isDirectWire, type Wire } from '../links/wire.ts';

const BUFFER_BYTES = 256 << 20;
const DRAIN_EVERY_NS = 5e6;
const MATCH_ALL_FILTER = [{ code: BPF.RETURN, k: WHOLE_FRAME_BYTES }];

/**
 * Writes every frame of every link to a file, untruncated, as it enters and as it leaves. The capture is invisible to
 * the lab and causes no wake-ups: timestamped frames wait in the socket until the worker thread wakes for another
 * reason.
 * It is used only in real time. With the warp clock (simulated time), the kernel stores the frames instead.
 */
export class FullCapture {
  readonly #capture: PacketCapture;
  readonly #file: FrameFileWriter;
  readonly #pointsByIfindex = new Map<number, { readonly wire: number; readonly direction: Direction }>();
  #nextDrainNs = 0;

  constructor(clock: TimestampConverter, path: string) {
    this.#file = new FrameFileWriter(path, MAX_FRAMES_BYTES);
    this.#capture = new PacketCapture(clock, MATCH_ALL_FILTER, BUFFER_BYTES, WHOLE_FRAME_BYTES);
  }

  registerWire(wire: Wire): void {
    const { number, ends } = wire;
    if (isDirectWire(wire)) return;
    this.#pointsByIfindex.set(ends.a.deviceIfindex, { wire: number, direction: 'a>b' });
    this.#pointsByIfindex.set(ends.b.deviceIfindex, { wire: number, direction: 'b>a' });
  }

  /** Call this each time the thread wakes up. */
  drainIfDue(nowNs: number): void {
    if (nowNs >= this.#nextDrainNs) this.#drain(nowNs);
  }

  #drain(nowNs: number): void {
    this.#nextDrainNs = nowNs + DRAIN_EVERY_NS;
    this.#capture.drain(({ tNs, ifindex, isOutgoing, bytes }) => {
      const point = this.#pointsByIfindex.get(ifindex);
      if (point === undefined) return;
      const direction = isOutgoing ? oppositeDirection(point.direction) : point.direction;
      this.#file.writeFrame({ tNs, wireNumber: point.wire, direction, isLeaving: isOutgoing, bytes });
    });
    const droppedCount = this.#capture.takeDropCount();
    if (droppedCount > 0) this.#file.writeLost(nowNs, droppedCount);
  }

  close(nowNs: number): void {
    this.#drain(nowNs);
    this.#file.close(nowNs);
    this.#capture.close();
  }
}
