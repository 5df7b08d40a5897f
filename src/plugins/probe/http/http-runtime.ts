import { Agent } from 'node:http';
import { resolveSocketPath } from '../endpoints-runtime.ts';
import type { StartProbe } from '../probe.ts';
import { startRequestProbe, type SendRequest } from '../requests/requests-runtime.ts';
import { ProbeSession } from '../requests/session-runtime.ts';
import { HttpClient } from './http-client-runtime.ts';
import { getDefaultHttpPort } from './http-request.ts';
import { checkHttpResponse } from './http-response-runtime.ts';
import type { HttpParams } from './http.ts';

/** Starts an `http` probe. Each request opens a new connection, unless `params.session` is set. */
export const startHttp: StartProbe<HttpParams> = (params, ok, context) => {
  const { lab } = context;
  const from = lab.node(params.from);
  const path = resolveSocketPath(lab, params, params.port ?? getDefaultHttpPort(params));
  const client = new HttpClient(from, path, params);
  const session = params.session ? new ProbeSession(context, from, () => client.connect()) : undefined;
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  agent.createConnection = () => session?.open();
  const send: SendRequest = async (signal) =>
    checkHttpResponse(await (session === undefined ? client.fetch(signal) : client.fetchWith(agent)), params);
  return startRequestProbe(params, ok, context, {
    pattern: params.expect,
    sendRequest: session?.serialize(send) ?? send,
    close() {
      session?.close();
      agent.destroy();
    },
  });
};
