import type { TimestampConverter } from '../../linux/syscall/clock.ts';
import { DatagramReceiver } from '../../linux/socket/datagram-receiver.ts';
import { ERRNO, lastErrno } from '../../linux/syscall/libc.ts';
import { MSG } from '../../linux/socket/socket-options.ts';
import {
  LATE_SEND_NS,
  type StreamReport,
  type StreamSpec,
  type LinkNamespaceReport,
} from '../link-namespace.ts';

const BATCH = 128;
/** sequence numbers are near the start of a packet; the rest is not read */
const DATA_BYTES = 128;
/** a socket reports each error once; more in a row than packets in flight means that it is of no use */
const MAX_ERRORS = 1000;
/** of a probe's packet: its deadline waits for nobody */
export const SEND_FLAGS = MSG.DONTWAIT | MSG.NOSIGNAL;

/** A growing column of numbers that is handed over as a typed array. */
class GrowableFloat64Array {
  #values = new Float64Array(256);
  length = 0;

  push(value: number): void {
    if (this.length === this.#values.length) {
      const larger = new Float64Array(2 * this.length);
      larger.set(this.#values);
      this.#values = larger;
    }
    this.#values[this.length++] = value;
  }

  /** What is in it; afterwards it is empty. */
  take(): Float64Array {
    const taken = this.#values.slice(0, this.length);
    this.length = 0;
    return taken;
  }
}

/** One stream of packets: what is yet to be sent, and what has not been reported. */
export class StreamState {
  readonly spec: StreamSpec;
  readonly packet: Buffer;
  nextNs: number;
  nextDrainNs: number;
  nextSequence = 0;
  /** no more is to be sent; it ends with its last report */
  stopping = false;
  #reported = 0;
  #maxLateNs = 0;
  #lateSends = 0;
  #sendErrors: { sequence: number; errno: number }[] = [];
  readonly #sent = new GrowableFloat64Array();
  readonly #receivedSequence = new GrowableFloat64Array();
  readonly #received = new GrowableFloat64Array();
  readonly #receivedBy = new GrowableFloat64Array();

  /** Deadlines before `fromNs` are not made up for. */
  constructor(spec: StreamSpec, fromNs: number) {
    this.spec = spec;
    this.packet = Buffer.from(spec.packet);
    const missed = Math.max(0, Math.ceil((fromNs - spec.firstAtNs) / spec.intervalNs));
    this.nextNs = spec.firstAtNs + missed * spec.intervalNs;
    this.nextDrainNs = this.nextNs + spec.drainEveryNs;
  }

  /** The sequence number of the packet that is due next; then the one after is. */
  takeSequence(): number {
    this.nextNs += this.spec.intervalNs;
    return this.nextSequence++;
  }

  recordSent(atNs: number, lateNs: number): void {
    this.#sent.push(atNs);
    this.#maxLateNs = Math.max(this.#maxLateNs, lateNs);
    if (lateNs > LATE_SEND_NS) this.#lateSends += 1;
  }

  recordSendError(sequence: number, errno: number): void {
    this.#sendErrors.push({ sequence, errno });
  }

  recordReceived(sequence: number, atNs: number, by: number): void {
    this.#receivedBy.push(by);
    this.#receivedSequence.push(sequence);
    this.#received.push(atNs);
  }

  /**
   * All since the last report. What was received of a train that is still running waits until its sending is reported:
   * nobody could know what to make of it.
   */
  report(completeToNs: number, isLast: boolean): StreamReport {
    const firstSequence = this.#reported;
    const sentNs = this.#sent.take();
    this.#reported += sentNs.length;
    const sendErrors = this.#sendErrors;
    const maxLateNs = this.#maxLateNs;
    const lateSends = this.#lateSends;
    this.#sendErrors = [];
    this.#maxLateNs = 0;
    this.#lateSends = 0;
    const { sequences, times, by } = this.#takeReceived();
    return {
      type: 'stream',
      id: this.spec.id,
      firstSequence,
      sentNs,
      sendErrors,
      receivedSequence: Uint32Array.from(sequences),
      receivedNs: times,
      receivedBy: by,
      completeToNs,
      maxLateNs,
      lateSends,
      isLast,
    };
  }

  #takeReceived(): { sequences: Float64Array; times: Float64Array; by: Float64Array } {
    const sequences = this.#receivedSequence.take();
    const times = this.#received.take();
    const by = this.#receivedBy.take();
    const isSendReported = (sequence: number | undefined): boolean =>
      (sequence ?? 0) < this.#reported;
    if (sequences.every(isSendReported)) return { sequences, times, by };
    for (const [k, sequence] of sequences.entries()) {
      if (!isSendReported(sequence)) this.recordReceived(sequence, times[k] ?? 0, by[k] ?? 0);
    }
    return {
      sequences: sequences.filter(isSendReported),
      by: by.filter((_, k) => isSendReported(sequences[k])),
      times: times.filter((_, k) => isSendReported(sequences[k])),
    };
  }
}

/** Takes received packets out of the sockets of streams. */
export class StreamReceiver {
  readonly #clock: TimestampConverter;
  readonly #receiver: DatagramReceiver = new DatagramReceiver({
    batch: BATCH,
    dataBytes: DATA_BYTES,
    nameBytes: 0,
  });

  constructor(clock: TimestampConverter) {
    this.#clock = clock;
  }

  /** Everything that waits in its sockets. */
  receive(stream: StreamState): void {
    for (const [by, fd] of stream.spec.receiveFds.entries()) this.#receiveFrom(fd, stream, by);
  }

  #receiveFrom(fd: number, stream: StreamState, by: number): void {
    const { receiveOffset } = stream.spec;
    const receiver = this.#receiver;
    for (let errors = 0; errors < MAX_ERRORS;) {
      const count = receiver.receive(fd);
      if (count < 0) {
        // an error that ICMP brought back (connection refused, ...): the next call gives packets again
        if (lastErrno() === ERRNO.EAGAIN) return;
        errors++;
        continue;
      }
      for (let k = 0; k < count; k++) {
        if (receiver.length(k) < receiveOffset + 4) continue;
        const timestampOffset = receiver.timestampOffset(k);
        if (timestampOffset < 0) continue;
        const sequence = receiver.data.readUInt32BE(receiver.dataOffset(k) + receiveOffset);
        stream.recordReceived(sequence, this.#clock.toLabNs(receiver.control, timestampOffset), by);
      }
      if (count < BATCH) return;
    }
  }
}

/** The buffers of reports that can be handed over instead of copied. */
export function transferableBuffers(reports: readonly LinkNamespaceReport[]): ArrayBuffer[] {
  return reports.flatMap((report) => {
    if (report.type === 'frame') return [report.bytes.buffer as ArrayBuffer];
    if (report.type !== 'stream') return [];
    const { sentNs, receivedSequence, receivedNs, receivedBy } = report;
    return [sentNs, receivedSequence, receivedNs, receivedBy].map(
      ({ buffer }) => buffer as ArrayBuffer,
    );
  });
}
