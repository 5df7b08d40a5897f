import { EventEmitter, once } from 'node:events';
import type { Writable } from 'node:stream';
import { ChaosError } from '../errors.ts';
import { linesOf } from './lines.ts';
import { receivedError, sentError, type SentError } from './sent-error.ts';

/** So much of a channel may be on its way, in characters of JSON, before its sender is asked to wait. */
const WINDOW = 2 * 2 ** 20;

type Frame =
  | { readonly type: 'open'; readonly name: string; readonly request: unknown }
  | { readonly type: 'message'; readonly message: unknown }
  | { readonly type: 'taken'; readonly size: number }
  | { readonly type: 'close'; readonly error: SentError | null };

/** One of many conversations over a connection: JSON values both ways, in order, until either side closes it. */
export class Channel<Sent, Heard> implements AsyncIterable<Heard>, Disposable {
  readonly #write: (frame: Frame) => number;
  readonly #changes = new EventEmitter();
  #heard: { readonly message: Heard; readonly size: number }[] = [];
  #read = 0;
  #onItsWay = 0;
  #taken = 0;
  #end: { readonly error: Error | undefined } | undefined;

  /** @param write gives the size of what it wrote */
  constructor(write: (frame: Frame) => number) {
    this.#write = write;
  }

  get isOpen(): boolean {
    return this.#end === undefined;
  }

  /** Nothing, where it is closed: whoever listens is told why. */
  send(message: Sent): void {
    if (this.isOpen) this.#onItsWay += this.#write({ type: 'message', message });
  }

  /** For who has much to send: until the other side has caught up. Gives whether it is still open. */
  async drained(): Promise<boolean> {
    while (this.isOpen && this.#onItsWay > WINDOW) await once(this.#changes, 'change');
    return this.isOpen;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Heard, void> {
    for (;;) {
      const next = this.#heard[this.#read];
      if (next !== undefined) {
        this.#take(next.size);
        yield next.message;
      } else if (this.#end === undefined) await once(this.#changes, 'change');
      else if (this.#end.error === undefined) return;
      else throw this.#end.error;
    }
  }

  /** The next message, which has to come. */
  async next(): Promise<Heard> {
    for await (const message of this) return message;
    throw new ChaosError('interrupted', 'the remote side closed the channel');
  }

  close(error?: unknown): void {
    if (!this.isOpen) return;
    this.#write({ type: 'close', error: error === undefined ? null : sentError(error) });
    this.ended(undefined);
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** For `Channels`. */
  arrived(frame: Extract<Frame, { type: 'message' | 'taken' }>, size: number): void {
    if (frame.type === 'taken') this.#onItsWay -= frame.size;
    else this.#heard.push({ message: frame.message as Heard, size });
    this.#changes.emit('change');
  }

  /** For `Channels`. What has arrived is still heard. */
  ended(error: Error | undefined): void {
    this.#end ??= { error };
    this.#changes.emit('change');
  }

  #take(size: number): void {
    // shift() copies a long array each time
    if (++this.#read * 2 >= this.#heard.length) {
      this.#heard = this.#heard.slice(this.#read);
      this.#read = 0;
    }
    this.#taken += size;
    if (this.#taken < WINDOW / 8 || !this.isOpen) return;
    this.#write({ type: 'taken', size: this.#taken });
    this.#taken = 0;
  }
}

interface Listener {
  /** the other side has opened one */
  readonly opened?: (name: string, request: unknown, channel: Channel<unknown, unknown>) => void;
  /** what an error of the other side is here */
  readonly errorOf?: (error: SentError) => Error;
}

/** All channels of a connection, a line of JSON for each frame. One side opens them. */
export class Channels {
  readonly #output: Writable;
  readonly #open = new Map<number, Channel<unknown, unknown>>();
  #lastId = 0;
  #failure: Error | undefined;

  constructor(output: Writable) {
    this.#output = output;
    // the input ends as well
    output.on('error', () => undefined);
  }

  open<Sent, Heard>(name: string, request: unknown): Channel<Sent, Heard> {
    if (this.#failure !== undefined) throw this.#failure;
    const id = ++this.#lastId;
    this.#write(id, { type: 'open', name, request });
    return this.#add(id) as Channel<Sent, Heard>;
  }

  /** Until the input ends. */
  async listen(input: AsyncIterable<Buffer>, listener: Listener): Promise<void> {
    const { opened, errorOf = receivedError } = listener;
    for await (const line of linesOf(input)) {
      const [id, frame] = JSON.parse(line) as [number, Frame];
      if (frame.type === 'open') opened?.(frame.name, frame.request, this.#add(id));
      else if (frame.type !== 'close') this.#open.get(id)?.arrived(frame, line.length);
      else {
        this.#open.get(id)?.ended(frame.error === null ? undefined : errorOf(frame.error));
        this.#open.delete(id);
      }
    }
  }

  /** The connection is gone: so are its channels, those to come too. */
  fail(error: Error): void {
    this.#failure ??= error;
    for (const channel of this.#open.values()) channel.ended(this.#failure);
    this.#open.clear();
  }

  #add(id: number): Channel<unknown, unknown> {
    const channel = new Channel((frame) => this.#write(id, frame));
    this.#open.set(id, channel);
    return channel;
  }

  #write(id: number, frame: Frame): number {
    if (frame.type === 'close') this.#open.delete(id);
    const line = JSON.stringify([id, frame]);
    this.#output.write(`${line}\n`);
    return line.length;
  }
}
