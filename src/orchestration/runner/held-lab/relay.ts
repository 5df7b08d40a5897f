import { rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { listenOnSocketPath } from '../../../base/linux/socket/socket-path.ts';
import type { Sandbox } from '../../../experiment/kernel/sandbox.ts';
import type { EngineMessage } from '../../../model/events/engine-message.ts';
import { encodeRelayEnd, encodeRelayLines, type RelayLine } from '../../../model/events/relay-line.ts';

/**
 * Listens on a lab's control socket on the host, and relays each connection to the engine through its standard input
 * and output. The engine acknowledges a line with a `relay-ack` message, and sends reply data in `relay-data`
 * messages.
 */
export class LabSocketRelay {
  readonly #sandbox: Sandbox;
  readonly #connections = new Map<number, Socket>();
  readonly #onRequest: ((line: string) => void) | undefined;
  #lastConnectionId = 0;
  /** The send queue. Its first line has been sent but not yet acknowledged. */
  #queue: readonly RelayLine[] = [];

  /** @param onRequest called with each line from a client before the lab receives it */
  constructor(sandbox: Sandbox, onRequest?: (line: string) => void) {
    this.#sandbox = sandbox;
    this.#onRequest = onRequest;
  }

  /** Starts listening. Resolves to a function that closes the socket and its connections. */
  async listen(socketPath: string): Promise<() => void> {
    rmSync(socketPath, { force: true });
    const server = createServer((socket) => this.#accept(socket));
    const close = (): void => {
      server.close();
      for (const socket of this.#connections.values()) socket.destroy();
      this.#connections.clear();
      this.#queue = [];
    };
    void this.#sandbox.exited.then(close);
    await listenOnSocketPath(server, socketPath);
    return close;
  }

  handleMessage(message: EngineMessage): void {
    if (message.type === 'relay-ack') {
      this.#queue = this.#queue.slice(1);
      this.#sendNextLine();
    }
    if (message.type !== 'relay-data') return;
    const { connectionId, base64 } = message;
    const socket = this.#connections.get(connectionId);
    if (base64 === null) socket?.end();
    else socket?.write(Buffer.from(base64, 'base64'));
  }

  #enqueue(lines: readonly RelayLine[]): void {
    const isIdle = this.#queue.length === 0;
    this.#queue = [...this.#queue, ...lines];
    if (isIdle) this.#sendNextLine();
  }

  #sendNextLine(): void {
    const [line] = this.#queue;
    if (line !== undefined) this.#sandbox.send(line);
  }

  #accept(socket: Socket): void {
    const connectionId = ++this.#lastConnectionId;
    this.#connections.set(connectionId, socket);
    const requests = createInterface({ input: socket });
    requests.on('line', (line) => {
      if (!this.#connections.has(connectionId)) return;
      this.#onRequest?.(line);
      this.#enqueue(encodeRelayLines(connectionId, Buffer.from(`${line}\n`)));
    });
    requests.on('error', () => undefined);
    // A `close` event follows the error.
    socket.on('error', () => undefined);
    socket.once('close', () => {
      if (this.#connections.delete(connectionId)) this.#enqueue([encodeRelayEnd(connectionId)]);
    });
  }
}
