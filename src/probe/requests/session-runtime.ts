import type { Socket } from 'node:net';
import { classifyConnectionError } from '../../linux/socket/tcp-socket.ts';
import { isPoweredOff, type StartedNode } from '../../lab/lab.ts';
import type { WatchContext } from '../../observe/watch.ts';
import { isInconclusiveProblem, type RequestProblem } from './failure.ts';
import type { SendRequest } from './requests-runtime.ts';
import { classifyTlsError } from './tls-error-runtime.ts';

/**
 * A single connection that carries all requests, one at a time. If it is lost, the next request reconnects. Publishes
 * the connection state as `<id>.session`, and the number of lost connections as `<id>.lost`.
 */
export class ProbeSession {
  readonly #context: WatchContext;
  readonly #clientNode: StartedNode;
  readonly #connect: () => Socket;
  #socket: Socket | null = null;
  /** The connection that was open when the client's node last went down. */
  #socketAtPowerOff: Socket | null = null;
  /** The last connection that completed its TCP and TLS handshakes. */
  #openSocket: Socket | null = null;
  #isRequestPending = false;
  #isClosed = false;
  #lostConnectionCount = 0;

  constructor(context: WatchContext, from: StartedNode, connect: () => Socket) {
    this.#context = context;
    this.#clientNode = from;
    this.#connect = connect;
    context.onLabEvent((event) => {
      if (event.type === 'node-down' && event.node === from.name) this.#socketAtPowerOff = this.#socket;
    });
  }

  /** The current connection, which may still be connecting. */
  get socket(): Socket {
    return this.#socket ?? this.open();
  }

  open(): Socket {
    const socket = this.#connect();
    this.#socket = socket;
    let problem: RequestProblem = 'closed';
    let isOpen = false;
    this.#publish('session', 'connecting');
    socket.once('encrypted' in socket ? 'secureConnect' : 'connect', () => {
      isOpen = true;
      this.#openSocket = socket;
      this.#publish('session', 'open');
      // `lost` stays unknown until the session has been open once.
      this.#publish('lost', this.#lostConnectionCount);
    });
    socket.once('error', (error) => {
      const tlsProblem = classifyTlsError(error)?.problem;
      problem = isInconclusiveProblem(tlsProblem) ? 'closed' : (tlsProblem ?? classifyConnectionError(error));
    });
    socket.once('close', () => {
      if (this.#socket === socket) this.#socket = null;
      if (this.#isClosed) return;
      if (isOpen) this.#publish('lost', (this.#lostConnectionCount += 1));
      this.#publish('session', problem);
    });
    return socket;
  }

  /**
   * Wraps `send` to allow one request at a time. A request waits for its response as long as the connection lives,
   * because TCP retransmits lost data.
   */
  serialize(send: SendRequest): SendRequest {
    return async (signal) => {
      // A power-off ends the connection, even if the node was switched off and on again between two requests.
      if (isPoweredOff(this.#clientNode) || (this.#socket !== null && this.#socket === this.#socketAtPowerOff)) {
        this.#socket?.destroy();
        return 'closed';
      }
      if (this.#isRequestPending) return 'stalled';
      this.#isRequestPending = true;
      // Give up a connection attempt at the timeout.
      signal.addEventListener('abort', () => {
        if (this.#socket !== this.#openSocket) this.#socket?.destroy();
      });
      try {
        return await send(signal);
      } finally {
        this.#isRequestPending = false;
      }
    };
  }

  close(): void {
    this.#isClosed = true;
    this.#socket?.destroy();
  }

  #publish(name: string, value: string | number): void {
    const { id, linkNamespace, set } = this.#context;
    set(`${id}.${name}`, value, linkNamespace.now());
  }
}
