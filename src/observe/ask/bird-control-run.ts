import { connect, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import type { StartedNode } from '../../lab/lab.ts';
import type { DaemonSession } from './daemon-session.ts';
import { listeningSocket } from './listening-run.ts';

export interface BirdReply {
  readonly isError: boolean;
  /** without reply codes */
  readonly text: string;
}

interface BirdListener {
  /** a message of its log, after the command `echo` */
  onMessage?(text: string): void;
  /** It had no room for some messages. */
  onLoss?(): void;
  onClose(): void;
}

const SOCKET = /\/bird[^/]*\.(?:ctl|sock)$/;
/** Reply codes: doc/reply_codes of BIRD. */
const GREETING = 1;
const FIRST_ERROR = 8000;

/** A connection to the control socket of BIRD, as birdc has it. One query at a time. */
export class BirdControl {
  readonly #socket: Socket;
  readonly #listener: BirdListener;
  readonly #lines: string[] = [];
  #resolve: ((reply: BirdReply | null) => void) | undefined;

  /** Undefined where no BIRD listens. */
  static open(node: StartedNode, listener: BirdListener): BirdControl | undefined {
    const path = listeningSocket(node, SOCKET);
    return path === null ? undefined : new BirdControl(path, listener);
  }

  private constructor(path: string, listener: BirdListener) {
    this.#listener = listener;
    this.#socket = connect(path);
    // 'close' follows an error, which readline passes on as its own
    this.#socket.on('error', () => undefined);
    createInterface(this.#socket)
      .on('line', (line) => this.#read(line))
      .on('error', () => undefined);
    this.#socket.on('close', () => {
      this.#resolve?.(null);
      listener.onClose();
    });
  }

  /** Null when the connection ends first. */
  query(command: string): Promise<BirdReply | null> {
    if (this.#socket.closed) return Promise.resolve(null);
    this.#socket.write(`${command}\n`);
    return new Promise((resolve) => (this.#resolve = resolve));
  }

  /** Makes its main loop go round, with a character that it ignores. */
  wake(): void {
    this.#socket.write('\r');
  }

  close(): void {
    this.#socket.destroy();
  }

  /** '1002-' begins a line of a reply, ' ' repeats the code before it, and '0000 ' begins the last line. */
  #read(line: string): void {
    if (line.startsWith('+')) return this.#listener.onMessage?.(line.slice(1));
    if (/^<\d+ messages lost>/.test(line)) return this.#listener.onLoss?.();
    const [head = ' ', code, separator] = /^(\d{4})([ -])/.exec(line) ?? [];
    if (Number(code) === GREETING) return;
    this.#lines.push(line.slice(head.length));
    if (separator !== ' ') return;
    const text = this.#lines.splice(0).join('\n');
    this.#resolve?.({ isError: Number(code) >= FIRST_ERROR, text });
  }
}

/** Asks the BIRD of a node one thing, through its restarts. `parse` gives undefined for what is no such answer. */
export function birdSession<Seen>(
  node: StartedNode,
  command: string,
  parse: (text: string) => Seen | undefined,
): DaemonSession<Seen> {
  let control: BirdControl | undefined;
  return {
    async ask() {
      control ??= BirdControl.open(node, { onClose: () => (control = undefined) });
      const reply = await control?.query(command);
      return reply ? (parse(reply.text) ?? null) : 'down';
    },
    close: () => control?.close(),
  };
}
