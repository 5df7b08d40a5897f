import { connect, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import type { StartedNode } from '../../lab/lab.ts';
import { runDaemonQuery, type DaemonSession, type DaemonQuery } from './daemon-session.ts';
import { BIRD_SPEAKER } from './frr-dialect.ts';
import { findListeningSocket } from './listening-sockets-runtime.ts';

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

/** Reply codes: doc/reply_codes of BIRD. */
const GREETING_CODE = 1;
const MIN_ERROR_CODE = 8000;

/** A connection to the control socket of BIRD, as birdc has it. One query at a time. */
export class BirdControl {
  readonly #socket: Socket;
  readonly #listener: BirdListener;
  readonly #lines: string[] = [];
  #resolve: ((reply: BirdReply | null) => void) | undefined;

  /** Undefined where no BIRD listens. */
  static open(node: StartedNode, listener: BirdListener): BirdControl | undefined {
    const path = findListeningSocket(node, BIRD_SPEAKER.socket);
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
    if (Number(code) === GREETING_CODE) return;
    this.#lines.push(line.slice(head.length));
    if (separator !== ' ') return;
    const text = this.#lines.splice(0).join('\n');
    this.#resolve?.({ isError: Number(code) >= MIN_ERROR_CODE, text });
  }
}

/** Queries the BIRD of a node, through its restarts. */
export function openBirdSession<T>(node: StartedNode, query: DaemonQuery<T>): DaemonSession<T> {
  let control: BirdControl | undefined;
  return {
    query() {
      control ??= BirdControl.open(node, { onClose: () => (control = undefined) });
      return runDaemonQuery(query, async (command) => (await control?.query(command))?.text);
    },
    close: () => control?.close(),
  };
}
