import { Agent, request } from 'node:http';
import type { Socket } from 'node:net';
import type { SocketAddress } from '../../linux/socket/socket-address.ts';
import { connectTcpFrom } from '../../linux/socket/tcp-socket.ts';
import { resolveSocketPath } from '../endpoints-runtime.ts';
import type { StartProbe } from '../probe.ts';
import { startRequestProbe, type SendRequest } from '../requests/requests-runtime.ts';
import { ProbeSession } from '../requests/session-runtime.ts';
import { sendHttpRequest } from './http-response-runtime.ts';
import type { HttpParams } from './http.ts';

const DEFAULT_PORT = 80;

/** Starts an `http` probe. Each request opens a new connection, unless `params.session` is set. */
export const startHttp: StartProbe<HttpParams> = (params, ok, context) => {
  const { lab } = context;
  const path = resolveSocketPath(lab, params, params.port);
  const from = lab.node(params.from);
  const connect = (): Socket => connectTcpFrom(from, path);
  const session = params.session ? new ProbeSession(context, from, connect) : undefined;
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  agent.createConnection = () => session?.open();
  const { host = formatAuthority(path.target, params.port) } = params;
  const send: SendRequest = (signal) => {
    const httpRequest = request({
      path: params.path,
      headers: { host, 'user-agent': 'chaos' },
      ...(session === undefined ? { createConnection: connect } : { agent }),
    });
    if (session === undefined) signal.addEventListener('abort', () => httpRequest.destroy());
    return sendHttpRequest(httpRequest, params);
  };
  return startRequestProbe(params, ok, context, {
    sendRequest: session?.serialize(send) ?? send,
    close() {
      session?.close();
      agent.destroy();
    },
  });
};

/** Returns the value of the Host header. It includes the port unless that is the default (RFC 9110, section 7.2). */
export function formatAuthority({ address, family }: SocketAddress, port: number): string {
  const host = family === 'ipv6' ? `[${address}]` : address;
  return port === DEFAULT_PORT ? host : `${host}:${port}`;
}
