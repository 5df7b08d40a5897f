import type { WatchContext } from '../../observe/watch.ts';
import { NS_PER_S } from '../../scenario/units.ts';
import { createTrackerSink, waitUntilDecided } from '../packets/tracker-runtime.ts';
import { PacketTracker, type PacketTrackerSink } from '../packets/packet-tracker.ts';
import type { ProbeOk } from '../probe.ts';
import type { RequestParams } from './requests.ts';

/** How often what is known is judged: the account needs it in order of sending. */
const FLUSH_INTERVAL_NS = 500_000_000;
/** Timers go by whole milliseconds, and may be early by one. */
const TIMER_TOLERANCE_NS = 2_000_000;

/** Requests as packets that come back: `<id>.ok`, `answered`, `loss` and `latency`. */
export class RequestTracker {
  readonly #context: WatchContext;
  readonly #packets: PacketTracker;
  #isFinished = false;
  /** since the last judgement */
  #sentNs: number[] = [];
  #firstSequence = 0;
  #failed: { readonly sequence: number }[] = [];
  #unknown: number[] = [];
  #answered: { readonly sequence: number; readonly atNs: number }[] = [];

  constructor(
    { timeout: timeoutNs, rate }: RequestParams,
    { lossBelow, windowNs }: ProbeOk,
    context: WatchContext,
  ) {
    this.#context = context;
    this.#packets = new PacketTracker(
      { timeoutNs, lossBelow, windowNs, earlyNs: TIMER_TOLERANCE_NS },
      holdUntilNextRequest(createTrackerSink(context, 'latency'), NS_PER_S / rate),
    );
    context.every(FLUSH_INTERVAL_NS, () => {
      if (!this.#isFinished) this.#flush();
    });
  }

  /** A request begins now; gives its number. */
  begin(): number {
    this.#sentNs.push(this.#context.linkNamespace.now());
    return this.#firstSequence + this.#sentNs.length - 1;
  }

  answered(sequence: number): void {
    this.#answered.push({ sequence, atNs: this.#context.linkNamespace.now() });
  }

  /** It failed before its time was over; what takes longer is found out here. */
  failed(sequence: number): void {
    this.#failed.push({ sequence });
  }

  /** The request has no result. It counts as neither answered nor lost. */
  unknown(sequence: number): void {
    this.#unknown.push(sequence);
  }

  /** Until it is known what became of every request that was begun before. */
  known(toNs: number): Promise<void> {
    return waitUntilDecided(this.#packets, toNs, this.#context);
  }

  finish(): void {
    this.#flush();
    this.#isFinished = true;
    this.#packets.finish(this.#context.linkNamespace.now());
  }

  #flush(): void {
    const completeToNs = this.#context.linkNamespace.now();
    const [sentNs, failed, answered] = [this.#sentNs, this.#failed, this.#answered];
    const firstSequence = this.#firstSequence;
    this.#firstSequence += sentNs.length;
    [this.#sentNs, this.#failed, this.#answered] = [[], [], []];
    this.#packets.add({
      firstSequence,
      sentNs: Float64Array.from(sentNs),
      sendErrors: failed,
      unknown: this.#unknown.splice(0),
      receivedSequence: Uint32Array.from(answered, ({ sequence }) => sequence),
      receivedNs: Float64Array.from(answered, ({ atNs }) => atNs),
      completeToNs,
    });
  }
}

/** At less than one request a second, what was found in a second holds until the next one in which a request is due. */
export function holdUntilNextRequest(
  sink: PacketTrackerSink,
  intervalNs: number,
): PacketTrackerSink {
  let lastRequestNs = -Infinity;
  return {
    ...sink,
    decided(second, knownNs) {
      if (second.sent > 0 || second.unknown !== undefined) lastRequestNs = second.startNs;
      else if (second.startNs - lastRequestNs < intervalNs) return;
      sink.decided(second, knownNs);
    },
  };
}
