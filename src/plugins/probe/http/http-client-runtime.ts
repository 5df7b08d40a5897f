import { request, type Agent, type ClientRequest } from 'node:http';
import type { Socket } from 'node:net';
import type { SecureContext } from 'node:tls';
import type { SocketEndpoints, SocketNamespace } from '../../../base/linux/socket/socket-address.ts';
import { connectTcpFrom } from '../../../base/linux/socket/tcp-socket.ts';
import { getDefaultHttpPort, type HttpRequestParams } from './http-request.ts';
import { receiveHttpResponse, type HttpResponse } from './http-response-runtime.ts';
import { loadTlsContext, startTls, type TlsFileSource } from './tls-runtime.ts';

/**
 * Sends one kind of HTTP or HTTPS request from a node. It never repeats a request and never follows a redirect.
 * `classifyRequestError` explains its errors.
 */
export class HttpClient {
  readonly #node: SocketNamespace & TlsFileSource;
  readonly #endpoints: SocketEndpoints;
  readonly #params: HttpRequestParams;
  #tlsContext: SecureContext | undefined;

  constructor(node: SocketNamespace & TlsFileSource, endpoints: SocketEndpoints, params: HttpRequestParams) {
    this.#node = node;
    this.#endpoints = endpoints;
    this.#params = params;
  }

  /** Sends the request on a new connection. Aborting `signal` closes the connection. */
  async fetch(signal: AbortSignal): Promise<HttpResponse> {
    const httpRequest = this.#createRequest({ createConnection: () => this.connect() });
    const abort = (): void => void httpRequest.destroy();
    signal.addEventListener('abort', abort);
    try {
      return await receiveHttpResponse(httpRequest, this.#params.body);
    } finally {
      signal.removeEventListener('abort', abort);
      abort();
    }
  }

  /** Sends the request on the agent's connection. */
  fetchWith(agent: Agent): Promise<HttpResponse> {
    return receiveHttpResponse(this.#createRequest({ agent }), this.#params.body);
  }

  /** Starts a connection. The TLS files are read until they are valid, because the node may create them late. */
  connect(): Socket {
    const { tls } = this.#params;
    if (tls === undefined) return connectTcpFrom(this.#node, this.#endpoints);
    this.#tlsContext ??= loadTlsContext(this.#node, tls);
    const socket = connectTcpFrom(this.#node, this.#endpoints);
    return startTls(socket, this.#tlsContext, this.#params, this.#endpoints.target.address);
  }

  #createRequest(transport: { agent: Agent } | { createConnection: () => Socket }): ClientRequest {
    const { path, method, headers, body, host = this.#formatAuthority() } = this.#params;
    // Without this header, Node sends the body of a GET or DELETE request without any framing.
    const length = body === undefined ? {} : { 'content-length': Buffer.byteLength(body) };
    return request({ path, method, headers: { host, 'user-agent': 'chaos', ...headers, ...length }, ...transport });
  }

  /** The Host header includes the port unless that is the default (RFC 9110, section 7.2). */
  #formatAuthority(): string {
    const { target, port } = this.#endpoints;
    const host = target.family === 'ipv6' ? `[${target.address}]` : target.address;
    return port === getDefaultHttpPort(this.#params) ? host : `${host}:${port}`;
  }
}
