import { writeTimespec } from '../../linux/syscall/clock.ts';
import type { Epoll } from '../../linux/syscall/epoll.ts';
import { IoUring } from '../../linux/syscall/io-uring.ts';
import { MappedMemory } from '../../linux/syscall/mapped-memory.ts';
import { type StreamState, SEND_FLAGS } from './stream-state.ts';

const ENTRIES = 1024;
/** other than those of sends, which are their places in the chain */
const TAG = { POLL: 0xffff_ffff, TIMEOUT: 0xffff_fffe, ARRIVED: 0xffff_fffd } as const;

/**
 * Packets of the next tenth of a second, given to the kernel as one chain of "wait until, send, send, ...": in the
 * embedded kernel a system call takes 20 us and more of wall time, the sending of a packet a tenth of that.
 */
export class SendChain {
  /** where chains run; and where this thread waits, for a timeout ends the wait in its own ring */
  readonly #ring = new IoUring(ENTRIES);
  readonly #waitRing = new IoUring(8);
  readonly #epoll: Epoll;
  readonly #originNs: number;
  /** The chain, a column each: nothing is allocated for a packet. */
  readonly #streams: StreamState[] = [];
  readonly #sequences: Uint32Array = new Uint32Array(ENTRIES);
  readonly #atNs: Float64Array = new Float64Array(ENTRIES);
  /** addresses of both are with the kernel while a chain runs */
  readonly #timespecs: MappedMemory = new MappedMemory(16 * ENTRIES);
  #packets: MappedMemory = new MappedMemory(65536);
  #isPolling = false;
  /** a chain was given to the kernel and has not come to its end */
  running = false;

  /** @throws where there is no io_uring */
  constructor(epoll: Epoll, originNs: number) {
    this.#epoll = epoll;
    this.#originNs = originNs;
  }

  /**
   * Make a chain of what `streams` have to send before `untilNs`, as much of it as there is room for. Deadlines that are
   * over are sent at once.
   */
  plan(streams: readonly StreamState[], nowNs: number, untilNs: number): void {
    // the message at the end, and at most one wait for each send
    const maxSends = Math.floor((ENTRIES - 1) / 2);
    let bytes = 0;
    while (this.#streams.length < maxSends) {
      const stream = earliest(streams);
      if (stream === undefined || stream.nextNs >= untilNs) break;
      const k = this.#streams.length;
      this.#atNs[k] = Math.max(nowNs, stream.nextNs);
      this.#sequences[k] = stream.takeSequence();
      this.#streams.push(stream);
      bytes += stream.packet.length;
    }
    if (this.#streams.length === 0) return;
    if (bytes > this.#packets.bytes.length) {
      this.#packets.release();
      this.#packets = new MappedMemory(bytes);
    }
    this.#submit();
    this.running = true;
  }

  #submit(): void {
    const { bytes: packets, address: packetsAddress } = this.#packets;
    const { bytes: timespecs, address: timespecsAddress } = this.#timespecs;
    let offset = 0;
    let waits = 0;
    let lastNs = -Infinity;
    for (const [k, { packet, spec }] of this.#streams.entries()) {
      const atNs = this.#atNs[k] ?? 0;
      if (atNs !== lastNs) {
        writeTimespec(timespecs, 16 * waits, atNs + this.#originNs);
        this.#ring.waitUntil(timespecsAddress + 16 * waits, TAG.TIMEOUT);
        waits++;
        lastNs = atNs;
      }
      packets.set(packet, offset);
      packets.writeUInt32BE(this.#sequences[k] ?? 0, offset + spec.sendOffset);
      this.#ring.send(spec.sendFd, packetsAddress + offset, packet.length, SEND_FLAGS, k);
      offset += packet.length;
    }
    this.#ring.notify(this.#waitRing, TAG.ARRIVED);
    this.#ring.submit();
  }

  /** Sleep until the chain is at its end or something else wants attention. */
  wait(onReady: (fd: number) => void): void {
    if (!this.#isPolling) this.#waitRing.poll(this.#epoll.fd, TAG.POLL);
    this.#isPolling = true;
    const tags: number[] = [];
    this.#waitRing.wait(({ tag }) => tags.push(tag));
    if (tags.includes(TAG.ARRIVED)) this.running = false;
    if (!tags.includes(TAG.POLL)) return;
    this.#isPolling = false;
    this.#epoll.wait(onReady, 0);
  }

  /** The packets of a chain that is at its end: they were sent at their times, the last one before `nowNs`. */
  finish(nowNs: number): void {
    this.#ring.take(({ tag, result }) => {
      if (result < 0) this.#streams[tag]?.recordSendError(this.#sequences[tag] ?? 0, -result);
    });
    const last = this.#streams.length - 1;
    const lateNs = nowNs - (this.#atNs[last] ?? nowNs);
    for (const [k, stream] of this.#streams.entries())
      stream.recordSent(this.#atNs[k] ?? 0, lateNs);
    this.#streams.length = 0;
  }

  /** The chain that was running is at its end. */
  get isFinished(): boolean {
    return !this.running && this.#streams.length > 0;
  }

  /** Of a chain that runs it is not yet known that its packets were sent: nothing is, from here on. */
  get completeToNs(): number {
    return this.#streams.length === 0 ? Infinity : (this.#atNs[0] ?? Infinity);
  }

  includes(stream: StreamState): boolean {
    return this.#streams.includes(stream);
  }

  close(): void {
    this.#ring.close();
    this.#waitRing.close();
    this.#timespecs.release();
    this.#packets.release();
  }
}

function earliest(streams: readonly StreamState[]): StreamState | undefined {
  let first: StreamState | undefined;
  for (const stream of streams)
    if (first === undefined || stream.nextNs < first.nextNs) first = stream;
  return first;
}
