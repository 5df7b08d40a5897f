import { z } from 'zod';
import { count } from '../../../input/scenario/units.ts';
import {
  getEndpointKernelNodes,
  endpointsShape,
  portSchema,
  validateServerEndpoints,
  getFlowDisplay,
} from '../endpoints.ts';
import type { ProbeKind } from '../probe.ts';
import { regexSchema } from '../requests/regex-schema.ts';
import { requestShape, requestSignals, sessionSchema, REQUEST_SIGNALS } from '../requests/requests.ts';
import { requestsChain } from '../requests/requests-chain.ts';
import { getDefaultHttpPort, httpRequestShape, validateHttpRequest } from './http-request.ts';
import { describeSignals } from '../../observe/describe-signals.ts';

const schema = z.strictObject({
  ...endpointsShape,
  port: portSchema.optional().describe('server port (default 80, or 443 with `tls`)'),
  ...httpRequestShape,
  tls: httpRequestShape.tls.describe(
    `${httpRequestShape.tls.description ?? ''}; adds the problems \`certificate\` and \`tls\``,
  ),
  status: count({ min: 100, max: 599 }).optional().describe('expected status code (default: any status below 400)'),
  expect: regexSchema.optional().describe('regular expression that the response body must match'),
  session: sessionSchema.describe(
    `${sessionSchema.description ?? ''}; adds the signals \`session\` and \`lost\`, as for [\`tcp\`](#tcp)`,
  ),
  ...requestShape({ rate: 10, timeout: 1e9 }),
});

export type HttpParams = Readonly<z.output<typeof schema>>;

/** The `http` probe, which sends requests at a fixed rate and checks the status and body of each response. */
export const http: ProbeKind<HttpParams> = {
  name: 'http',
  about: 'sends HTTP or HTTPS requests to a server in the lab, and measures failures, latency and session survival',
  schema,
  example: 'web: { http: { from: client-a, to: server, path: /health, rate: 10/s } }',
  title: 'HTTP',
  ...describeSignals(REQUEST_SIGNALS),
  signals: (id, params) => requestSignals(id, params, `${params.method ?? 'GET'} ${params.path} on ${params.to}`),
  getDiagramSignals: getFlowDisplay,
  validate(params, topology) {
    if (params.method === 'HEAD' && params.expect !== undefined) {
      return { message: "'expect' cannot match, because a response to HEAD has no body", path: ['expect'] };
    }
    if (params.status !== undefined && params.status < 200 && params.status !== 101) {
      return { message: `${params.status} is an interim status, and the probe checks the final one`, path: ['status'] };
    }
    const port = params.port ?? getDefaultHttpPort(params);
    return validateHttpRequest(params) ?? validateServerEndpoints({ ...params, port }, 'tcp', topology);
  },
  buildChain: requestsChain,
  getKernelNodes: getEndpointKernelNodes,
  load: async () => (await import('./http-runtime.ts')).startHttp,
};
