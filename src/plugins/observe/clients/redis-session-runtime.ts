import { AbstractConnector, Redis, ReplyError } from 'ioredis';
import type { Socket } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import { toSocketAddress, type SocketEndpoints } from '../../../base/linux/socket/socket-address.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { UnsupportedStateError } from '../unknown-reasons.ts';
import type { DaemonResponse } from './daemon-session.ts';
import { connectTcpFrom, classifyConnectionError } from '../../../base/linux/socket/tcp-socket.ts';
import { ReconnectingSession } from './reconnecting-session-runtime.ts';
import { findRedisAddress } from './listening-sockets-runtime.ts';

const DEFAULT_PORTS = { server: 6379, sentinel: 26379 } as const;
type RedisMode = keyof typeof DEFAULT_PORTS;
const LOCALHOST = toSocketAddress('127.0.0.1');

/** Queries a Redis server or sentinel over one connection. */
export class RedisSession<T extends object> extends ReconnectingSession<T> {
  readonly #mode: RedisMode;
  #address: SocketEndpoints;
  readonly #runQuery: (client: Redis) => Promise<T | null>;
  #client: Redis | null = null;
  #socket: Socket | null = null;
  #socketError: unknown;

  constructor(node: StartedNode, mode: RedisMode, query: (client: Redis) => Promise<T | null>) {
    super(node);
    this.#mode = mode;
    this.#address = { target: LOCALHOST, port: DEFAULT_PORTS[mode] };
    this.#runQuery = query;
  }

  protected isOpen(): boolean {
    return this.#client !== null;
  }

  protected async queryOnce(): Promise<DaemonResponse<T>> {
    try {
      return await this.#runQuery((this.#client ??= this.#open()));
    } catch (error) {
      if (error instanceof UnsupportedStateError) throw error;
      const isRefused = classifyConnectionError(this.#socketError) === 'refused';
      this.disconnect();
      if (error instanceof ReplyError) throw new UnsupportedStateError(`rejects queries: ${errorMessage(error)}`);
      return isRefused && !this.#updateAddress() ? 'down' : null;
    }
  }

  /** Looks up the daemon's listen address and uses it from now on. Returns true if it has changed. */
  #updateAddress(): boolean {
    const address = findRedisAddress(this.node, this.#mode) ?? this.#address;
    const hasChanged = !isDeepStrictEqual(address, this.#address);
    this.#address = address;
    return hasChanged;
  }

  protected disconnect(): void {
    this.#socket?.destroy();
    this.#client?.disconnect();
    this.#client = null;
  }

  #open(): Redis {
    this.#socketError = undefined;
    const connect = (): Socket => {
      const socket = connectTcpFrom(this.node, this.#address);
      socket.once('error', (error) => {
        this.#socketError = error;
      });
      this.#socket = socket;
      return socket;
    };
    const client = new Redis({
      Connector: class extends AbstractConnector {
        constructor() {
          super(0);
        }

        override connect(): Promise<Socket> {
          this.connecting = true;
          const socket = connect();
          this.stream = socket;
          return Promise.resolve(socket);
        }
      },
      // The next query reconnects.
      retryStrategy: () => null,
      maxRetriesPerRequest: 0,
      enableReadyCheck: false,
      disableClientInfo: true,
    });
    client.on('error', () => undefined);
    return client;
  }
}
