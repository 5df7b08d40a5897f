import { Agent, request } from 'node:http';
import type { Socket } from 'node:net';
import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import type { SocketEndpoints } from '../../../base/linux/socket/socket-address.ts';
import { connectTcpFrom, classifyConnectionError } from '../../../base/linux/socket/tcp-socket.ts';
import { isPoweredOff, type StartedNode } from '../../../lab/drivers/lab.ts';

/** 'down': the connection was refused. null: there was no response, or it was not valid JSON. */
export type JsonHttpResponse = { readonly body: unknown } | 'down' | null;

/**
 * Queries a daemon's HTTP API from inside its node, over one persistent connection. It needs no process per query, and
 * no extra network that would bypass link faults. It supports one query at a time.
 */
export class JsonHttpSession {
  readonly #node: StartedNode;
  readonly #port: number;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 1 });
  #socket: Socket | null = null;

  /** @param endpoints the address and port at which the daemon accepts clients from inside its node */
  constructor(node: StartedNode, endpoints: SocketEndpoints) {
    this.#node = node;
    this.#port = endpoints.port;
    this.#agent.createConnection = () => {
      this.#socket = connectTcpFrom(node, endpoints);
      return this.#socket;
    };
  }

  /** Sends a POST request, or a GET request if there is no body. */
  async query(path: string, body?: object): Promise<JsonHttpResponse> {
    if (isPoweredOff(this.#node)) {
      this.#socket?.destroy();
      return 'down';
    }
    return await this.#send(path, body === undefined ? '' : JSON.stringify(body));
  }

  /** Cancels the pending request. */
  cancelQuery(): void {
    this.#socket?.destroy();
  }

  close(): void {
    this.#agent.destroy();
    this.#socket?.destroy();
  }

  #send(path: string, text: string): Promise<JsonHttpResponse> {
    return new Promise((resolve) => {
      const headers = {
        host: `localhost:${this.#port}`,
        'content-type': 'application/json',
        'content-length': Buffer.byteLength(text),
      };
      const httpRequest = request({ method: text === '' ? 'GET' : 'POST', path, headers, agent: this.#agent });
      httpRequest.once('error', (error) => resolve(classifyConnectionError(error) === 'refused' ? 'down' : null));
      httpRequest.once('response', (response) => {
        const chunks: Buffer[] = [];
        response.on('data', (data: Buffer) => chunks.push(data));
        response.once('error', () => resolve(null));
        response.once('end', () => {
          const body = tryParseJson(Buffer.concat(chunks).toString('utf8'));
          resolve(body === undefined ? null : { body });
        });
      });
      httpRequest.end(text);
    });
  }
}
