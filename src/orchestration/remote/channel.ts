import { EventEmitter, once } from 'node:events';
import type { Writable } from 'node:stream';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { splitStreamLines } from './lines.ts';
import { deserializeError, serializeError, type SerializedError } from '../runner/serialized-error.ts';

/**
 * The maximum amount of data, in JSON characters, that may be sent but not yet read by the other side. Above this,
 * `drained` waits.
 */
const FLOW_CONTROL_WINDOW = 2 * 2 ** 20;

type ChannelFrame =
  | { readonly type: 'open'; readonly name: string; readonly request: unknown }
  | { readonly type: 'message'; readonly message: unknown }
  | { readonly type: 'consumed'; readonly size: number }
  | { readonly type: 'close'; readonly error: SerializedError | null };

/**
 * One of many channels on a connection. It carries JSON values in both directions, in order, until either side closes
 * it.
 */
export class Channel<Sent, Received> implements AsyncIterable<Received>, Disposable {
  readonly #writeFrame: (frame: ChannelFrame) => number;
  readonly #stateChanges = new EventEmitter();
  #inbox: { readonly message: Received; readonly size: number }[] = [];
  #readIndex = 0;
  #inFlightSize = 0;
  #consumedSize = 0;
  #closeState: { readonly error: Error | undefined } | undefined;

  /** @param writeFrame writes a frame and returns its size */
  constructor(writeFrame: (frame: ChannelFrame) => number) {
    this.#writeFrame = writeFrame;
  }

  get isOpen(): boolean {
    return this.#closeState === undefined;
  }

  /** Sends a message. Does nothing if the channel is closed: any error is thrown when the channel is read. */
  send(message: Sent): void {
    if (this.isOpen) this.#inFlightSize += this.#writeFrame({ type: 'message', message });
  }

  /** Waits until the other side has caught up, for backpressure. Returns whether the channel is still open. */
  async drained(): Promise<boolean> {
    while (this.isOpen && this.#inFlightSize > FLOW_CONTROL_WINDOW) await once(this.#stateChanges, 'change');
    return this.isOpen;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Received, void> {
    for (;;) {
      const next = this.#inbox[this.#readIndex];
      if (next !== undefined) {
        this.#consume(next.size);
        yield next.message;
      } else if (this.#closeState === undefined) await once(this.#stateChanges, 'change');
      else if (this.#closeState.error === undefined) return;
      else throw this.#closeState.error;
    }
  }

  /** Returns the next message, or throws if the channel closes first. */
  async next(): Promise<Received> {
    for await (const message of this) return message;
    throw new ChaosError('interrupted', 'the remote call ended before the expected message arrived');
  }

  close(error?: unknown): void {
    if (!this.isOpen) return;
    this.#writeFrame({ type: 'close', error: error === undefined ? null : serializeError(error) });
    this.handleEnd(undefined);
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Called by `ChannelMultiplexer`. */
  handleFrame(frame: Extract<ChannelFrame, { type: 'message' | 'consumed' }>, size: number): void {
    if (frame.type === 'consumed') this.#inFlightSize -= frame.size;
    else this.#inbox.push({ message: frame.message as Received, size });
    this.#stateChanges.emit('change');
  }

  /** Called by `ChannelMultiplexer`. Messages that have already arrived can still be read. */
  handleEnd(error: Error | undefined): void {
    this.#closeState ??= { error };
    this.#stateChanges.emit('change');
  }

  #consume(size: number): void {
    // Avoid `shift()`, which copies a long array on every call.
    if (++this.#readIndex * 2 >= this.#inbox.length) {
      this.#inbox = this.#inbox.slice(this.#readIndex);
      this.#readIndex = 0;
    }
    this.#consumedSize += size;
    if (this.#consumedSize < FLOW_CONTROL_WINDOW / 8 || !this.isOpen) return;
    this.#writeFrame({ type: 'consumed', size: this.#consumedSize });
    this.#consumedSize = 0;
  }
}

interface ChannelListener {
  /** Called when the other side opens a channel. */
  readonly onOpen?: (name: string, request: unknown, channel: Channel<unknown, unknown>) => void;
  /** Converts an error from the other side. */
  readonly toError?: (error: SerializedError) => Error;
}

/** Multiplexes channels over one connection, with one JSON line per frame. Only one side opens channels. */
export class ChannelMultiplexer {
  readonly #output: Writable;
  readonly #open = new Map<number, Channel<unknown, unknown>>();
  #lastId = 0;
  #failure: Error | undefined;

  constructor(output: Writable) {
    this.#output = output;
    // Ignore write errors. If the connection breaks, the input stream ends too, and the failure is handled there.
    output.on('error', () => undefined);
  }

  open<Sent, Received>(name: string, request: unknown): Channel<Sent, Received> {
    if (this.#failure !== undefined) throw this.#failure;
    const id = ++this.#lastId;
    this.#write(id, { type: 'open', name, request });
    return this.#add(id) as Channel<Sent, Received>;
  }

  /** Dispatches incoming frames until the input ends. */
  async listen(input: AsyncIterable<Buffer>, listener: ChannelListener): Promise<void> {
    const { onOpen, toError = deserializeError } = listener;
    for await (const line of splitStreamLines(input)) {
      const [id, frame] = JSON.parse(line) as [number, ChannelFrame];
      if (frame.type === 'open') onOpen?.(frame.name, frame.request, this.#add(id));
      else if (frame.type !== 'close') this.#open.get(id)?.handleFrame(frame, line.length);
      else {
        this.#open.get(id)?.handleEnd(frame.error === null ? undefined : toError(frame.error));
        this.#open.delete(id);
      }
    }
  }

  /** Fails all current and future channels, because the connection is lost. */
  fail(error: Error): void {
    this.#failure ??= error;
    for (const channel of this.#open.values()) channel.handleEnd(this.#failure);
    this.#open.clear();
  }

  #add(id: number): Channel<unknown, unknown> {
    const channel = new Channel((frame) => this.#write(id, frame));
    this.#open.set(id, channel);
    return channel;
  }

  #write(id: number, frame: ChannelFrame): number {
    if (frame.type === 'close') this.#open.delete(id);
    const line = JSON.stringify([id, frame]);
    this.#output.write(`${line}\n`);
    return line.length;
  }
}
