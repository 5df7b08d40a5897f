import { z } from 'zod';
import { count } from '../../scenario/units.ts';
import { endpointsShape, portSchema, validateEndpoints, getFlowDisplay } from '../endpoints.ts';
import type { ProbeKind } from '../probe.ts';
import {
  REQUEST_SIGNAL_PREFERENCES,
  regexSchema,
  requestShape,
  requestSignals,
  sessionSchema,
} from '../requests/requests.ts';
import { requestsChain } from '../requests/requests-chain.ts';

const schema = z.strictObject({
  ...endpointsShape,
  port: portSchema.default(80).describe('server port (default 80)'),
  path: z
    .string()
    .regex(/^\/[^\s#]*$/, 'expected a path such as /health')
    .default('/')
    .describe('request path (default `/`)'),
  host: z
    .string()
    .regex(/^[^\s/]+$/, 'expected a name such as www.example.com')
    .optional()
    .describe('value of the Host header (default: the address, with the port if it is not 80)'),
  status: count({ min: 100, max: 599 }).optional().describe('expected status code (default: any status below 400)'),
  expect: regexSchema.optional().describe('regular expression that the response body must match'),
  session: sessionSchema,
  ...requestShape({ rate: 10, timeout: 1e9 }),
});

export type HttpParams = Readonly<z.output<typeof schema>>;

/** The `http` probe, which sends GET requests at a fixed rate and checks the status and body of each response. */
export const http: ProbeKind<HttpParams> = {
  name: 'http',
  about: 'sends HTTP requests to a server in the lab, and measures failures, latency and session survival',
  schema,
  example: 'web: { http: { from: client-a, to: server, path: /health, rate: 10/s } }',
  preferences: REQUEST_SIGNAL_PREFERENCES,
  signals: (id, params) => requestSignals(id, params, `GET ${params.path} on ${params.to}`),
  getDiagramSignals: getFlowDisplay,
  validate: validateEndpoints,
  buildChain: requestsChain,
  load: async () => (await import('./http-runtime.ts')).startHttp,
};
