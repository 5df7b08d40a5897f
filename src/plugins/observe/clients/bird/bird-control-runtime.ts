import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import type { StartedNode } from '../../../../lab/drivers/lab.ts';
import { runDaemonQuery, type DaemonSession, type DaemonQuery } from '../daemon-session.ts';
import { BIRD_SPEAKER } from '../frr/frr-dialect.ts';
import { findListeningSocket } from '../listening-sockets-runtime.ts';
import type { ConfinedPath } from '../../../../base/linux/fs/confined-path.ts';
import { ConfinedSocket } from '../../../../base/linux/socket/confined-socket.ts';

export interface BirdReply {
  readonly isError: boolean;
  /** The reply text, without reply codes. */
  readonly text: string;
}

interface BirdListener {
  /** Called for each log message, after the `echo` command has been sent. */
  onMessage?(text: string): void;
  /** Called when BIRD has dropped messages because its buffer was full. */
  onMessagesLost?(): void;
  onClose(): void;
}

/** Reply codes from BIRD's doc/reply_codes. */
const GREETING_CODE = 1;
const MIN_ERROR_CODE = 8000;

/** A connection to BIRD's control socket, like that of birdc. It supports one query at a time. */
export class BirdControl {
  readonly #socket: Socket;
  readonly #listener: BirdListener;
  readonly #replyLines: string[] = [];
  #resolvePendingQuery: ((reply: BirdReply | null) => void) | undefined;

  /** Returns undefined if BIRD is not listening in the node. */
  static open(node: StartedNode, listener: BirdListener): BirdControl | undefined {
    const path = findListeningSocket(node, BIRD_SPEAKER.socketPattern);
    return path === null ? undefined : new BirdControl(path, listener);
  }

  private constructor(path: ConfinedPath, listener: BirdListener) {
    this.#listener = listener;
    this.#socket = new ConfinedSocket(path).connect();
    // The 'close' handler deals with the failure. readline re-emits socket errors, so both the socket and readline need
    // an error handler.
    this.#socket.on('error', () => undefined);
    createInterface(this.#socket)
      .on('line', (line) => this.#onLine(line))
      .on('error', () => undefined);
    this.#socket.on('close', () => {
      this.#resolvePendingQuery?.(null);
      listener.onClose();
    });
  }

  /** Sends a command. Resolves to null if the connection closes before the reply arrives. */
  query(command: string): Promise<BirdReply | null> {
    if (this.#socket.closed) return Promise.resolve(null);
    this.#socket.write(`${command}\n`);
    return new Promise((resolve) => (this.#resolvePendingQuery = resolve));
  }

  /** Wakes BIRD's main loop by sending a character that it ignores. */
  wake(): void {
    this.#socket.write('\r');
  }

  close(): void {
    this.#socket.destroy();
  }

  /** Parses one line. '1002-' starts a reply line, ' ' repeats the previous code, and '0000 ' starts the last line. */
  #onLine(line: string): void {
    if (line.startsWith('+')) return this.#listener.onMessage?.(line.slice(1));
    if (/^<\d+ messages lost>/.test(line)) return this.#listener.onMessagesLost?.();
    const [head = ' ', code, separator] = /^(\d{4})([ -])/.exec(line) ?? [];
    if (Number(code) === GREETING_CODE) return;
    this.#replyLines.push(line.slice(head.length));
    if (separator !== ' ') return;
    const text = this.#replyLines.splice(0).join('\n');
    this.#resolvePendingQuery?.({ isError: Number(code) >= MIN_ERROR_CODE, text });
  }
}

/** Opens a session that queries BIRD in a node, and reconnects after BIRD restarts. */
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
