import type { StampConverter } from '../../host/clock.ts';
import type { Epoll } from '../../host/epoll.ts';
import { attempt, lastErrno } from '../../host/libc.ts';
import { StreamReceiver, RoomStream, SEND_FLAGS } from './stream.ts';
import type { RoomTracer } from './tracer.ts';
import { RoomTrain } from './train.ts';
import type { StreamSpec, RoomOptions, RoomReport } from '../room.ts';

/** how far ahead; a stream that starts or stops waits for the end of it */
const TRAIN_NS = 100e6;

export interface StreamsContext {
  readonly clock: StampConverter;
  readonly now: () => number;
  readonly epoll: Epoll;
  readonly originNs: number;
  readonly options: RoomOptions;
  readonly tracer: RoomTracer;
}

/** Probe packets: sent at absolute deadlines, received lazily; the kernel's time stamps make that harmless. */
export class RoomStreams {
  readonly #now: () => number;
  readonly #receiver: StreamReceiver;
  readonly #tracer: RoomTracer;
  readonly #train: RoomTrain | undefined;
  #streams: readonly RoomStream[] = [];
  /** when to act; Infinity: not before a train arrives */
  nextNs: number = Infinity;

  constructor({ clock, now, epoll, originNs, options, tracer }: StreamsContext) {
    this.#tracer = tracer;
    this.#now = now;
    this.#receiver = new StreamReceiver(clock);
    if (options.sendAhead) this.#train = trainIfThereIs(epoll, originNs);
  }

  /** Waits instead of the epoll that it was given, which it does not miss. undefined: sends are made in `act`. */
  get train(): RoomTrain | undefined {
    return this.#train;
  }

  /** It is time for `act`. */
  isDue(nowNs: number): boolean {
    return this.nextNs <= nowNs || this.#train?.arrived === true;
  }

  start(spec: StreamSpec, nowNs: number): void {
    const stream = new RoomStream(spec, nowNs);
    if (spec.trace !== undefined) this.#tracer.follow(spec.id, stream.packet, spec.trace);
    this.#streams = [...this.#streams.filter(({ spec: { id } }) => id !== spec.id), stream];
    this.#plan(nowNs);
  }

  /** What is on its way is sent and reported, nothing more. */
  stop(id: string, nowNs: number, report: (report: RoomReport) => void): void {
    for (const stream of this.#streams) if (stream.spec.id === id) stream.stopping = true;
    this.act(nowNs, report);
  }

  /** Send what is due, and take in and report what has been received, where it is time for that. */
  act(nowNs: number, report: (report: RoomReport) => void): void {
    if (this.#train === undefined) for (const stream of this.#streams) this.#sendDue(stream, nowNs);
    else if (this.#train.arrived) this.#train.arrive(nowNs);
    this.#plan(nowNs);
    for (const stream of this.#streams) {
      const ends = stream.stopping && this.#train?.carries(stream) !== true;
      if (!ends && stream.nextDrainNs > nowNs) continue;
      stream.nextDrainNs += stream.spec.drainEveryNs;
      this.#drain(stream, report, ends);
      if (ends) this.#streams = this.#streams.filter((other) => other !== stream);
    }
  }

  /** In a train streams that stop are on board until it is there: what is planned for them can't be called back. */
  #plan(nowNs: number): void {
    const going = this.#streams.filter(({ stopping }) => !stopping);
    const first = Math.min(Infinity, ...going.map(({ nextNs }) => nextNs));
    this.nextNs = first;
    if (this.#train === undefined) return;
    if (this.#train.running) this.nextNs = Infinity;
    else if (first > nowNs + TRAIN_NS) this.nextNs = first - TRAIN_NS / 2;
    else {
      this.#train.plan(going, nowNs, first + TRAIN_NS);
      this.nextNs = Infinity;
    }
  }

  #sendDue(stream: RoomStream, nowNs: number): void {
    const { packet } = stream;
    const { sendOffset, sendFd } = stream.spec;
    while (stream.nextNs <= nowNs && !stream.stopping) {
      const dueNs = stream.nextNs;
      const sequence = stream.take();
      packet.writeUInt32BE(sequence, sendOffset);
      const atNs = this.#now();
      if (attempt.send(sendFd, packet, packet.length, SEND_FLAGS) < 0) {
        stream.failed(sequence, lastErrno());
      }
      stream.sentAt(atNs, atNs - dueNs);
    }
  }

  /** A train that runs has packets of which it is not yet known that they were sent: complete up to its start only. */
  #drain(stream: RoomStream, report: (report: RoomReport) => void, isLast: boolean): void {
    const completeToNs = Math.min(this.#now(), this.#train?.completeToNs ?? Infinity);
    this.#receiver.receive(stream);
    const trace = this.#tracer.take(stream.spec.id);
    report({ ...stream.report(completeToNs, isLast), ...(trace && { trace }) });
  }

  close(): void {
    this.#train?.close();
  }
}

/** A kernel may lack io_uring or forbid it; then each packet costs its system call. */
function trainIfThereIs(epoll: Epoll, originNs: number): RoomTrain | undefined {
  try {
    return new RoomTrain(epoll, originNs);
  } catch {
    return undefined;
  }
}
