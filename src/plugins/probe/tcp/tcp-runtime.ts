import type { Socket } from 'node:net';
import { hashText } from '../../../base/collections/hash-text.ts';
import { connectTcpFrom, startEchoServer } from '../../../base/linux/socket/tcp-socket.ts';
import { resolveSocketPath } from '../endpoints-runtime.ts';
import { openFlowSessions } from '../flows/sessions-runtime.ts';
import { bindFreePort, listCandidatePorts } from '../ports-runtime.ts';
import type { StartProbe } from '../probe.ts';
import { startRequestProbe, type RequestSender, type SendRequest } from '../requests/requests-runtime.ts';
import { ProbeSession } from '../requests/session-runtime.ts';
import { selectListenerVrf } from '../vrf-runtime.ts';
import { runTcpExchange } from './tcp-exchange-runtime.ts';
import type { TcpParams } from './tcp.ts';

const ECHO_SERVER_PORTS = { first: 30_000, count: 2_000 };
/** The request and response when the probe uses the built-in echo server. */
const ECHO_EXCHANGE = { send: 'chaos\n', expect: 'chaos\n' } as const;
/**
 * The fraction of the timeout to wait for the server to close the connection. The wait must end before the timeout, or
 * the request would count as failed.
 */
const CLOSE_WAIT_RATIO = 0.9;

/** Starts a `tcp` probe. Without `params.port`, it also starts an echo server in the destination node. */
export const startTcp: StartProbe<TcpParams> = (params, ok, context) => {
  const { lab, id } = context;
  const path = resolveSocketPath(lab, params, 0);
  const from = lab.node(params.from);
  const vrf =
    params.port === undefined
      ? selectListenerVrf(lab.node(params.to), path.target.address, path.getVrf?.(), context)
      : undefined;
  const { port, server } =
    params.port === undefined
      ? bindFreePort(params.to, listCandidatePorts(hashText(id), ECHO_SERVER_PORTS), (port) => ({
          port,
          server: startEchoServer(lab.node(params.to), path.target.family, port, vrf?.prepare),
        }))
      : { port: params.port, server: undefined };
  const exchange = server === undefined ? params : ECHO_EXCHANGE;
  // The server does not close a session after a response, so there is nothing to wait for.
  const waitMs = params.session ? 0 : (CLOSE_WAIT_RATIO * params.timeout) / 1e6;
  const connect = (): Socket => connectTcpFrom(from, { ...path, port });
  const sendOnNewConnection: SendRequest = async (signal) => {
    const socket = connect();
    signal.addEventListener('abort', () => socket.destroy());
    return runTcpExchange(socket, exchange, waitMs).finally(() => socket.destroy());
  };
  const openSessions = (): RequestSender => {
    const send = (socket: Socket): ReturnType<SendRequest> => runTcpExchange(socket, exchange, waitMs);
    if (params.flows !== undefined) {
      const traffic = { protocol: 'tcp', from: from.name, address: path.target.address } as const;
      const options = { count: params.flows, timeoutNs: params.timeout, traffic };
      return openFlowSessions(options, context, { from, connect, exchange: send });
    }
    const session = new ProbeSession(context, from, connect);
    return { sendRequest: session.serialize(() => send(session.socket)), close: () => session.close() };
  };
  const sender: RequestSender = params.session ? openSessions() : { sendRequest: sendOnNewConnection };
  return startRequestProbe(params, ok, context, {
    pattern: params.expect,
    ...sender,
    close() {
      sender.close?.();
      server?.close();
      vrf?.close();
    },
  });
};
