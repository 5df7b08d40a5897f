import { z } from 'zod';
import {
  getEndpointKernelNodes,
  endpointsShape,
  isAddress,
  portSchema,
  validateEndpoints,
  validateServerEndpoints,
  getFlowDisplay,
} from '../endpoints.ts';
import { flowsSchema, validateTotalRate, withFlowSignals } from '../flows/flows.ts';
import type { ProbeKind } from '../probe.ts';
import { regexSchema } from '../requests/regex-schema.ts';
import { requestShape, requestSignals, sessionSchema, REQUEST_SIGNALS } from '../requests/requests.ts';
import { requestsChain } from '../requests/requests-chain.ts';
import { describeSignals } from '../../observe/describe-signals.ts';

/** The limit for all flows together. */
const MAX_REQUESTS_PER_S = 5000;

const schema = z.strictObject({
  ...endpointsShape,
  port: portSchema
    .optional()
    .describe('port of a service on the destination (default: chaos starts its own echo server)'),
  send: z.string().optional().describe('data to send to the service, such as `"PING\\r\\n"`'),
  expect: regexSchema
    .optional()
    .describe('regular expression that the response must match (default: a successful connection is enough)'),
  session: sessionSchema,
  flows: flowsSchema,
  ...requestShape({ rate: 10, timeout: 1e9 }),
});

export type TcpParams = Readonly<z.output<typeof schema>>;

/** Opens one TCP connection per request, or one long-lived connection that must survive all faults. */
export const tcp: ProbeKind<TcpParams> = {
  name: 'tcp',
  about: 'opens TCP connections, and measures failures, latency and whether a long-lived session survives',
  schema,
  example: 'ssh: { tcp: { from: client-a, to: server, session: true, rate: 10/s } }',
  title: 'TCP',
  ...describeSignals({
    ...REQUEST_SIGNALS,
    lost: { text: 'lost connections', better: 'lower' },
    hit: { text: 'flows hit', better: 'lower' },
    session: { text: 'connection', better: { good: ['open'] } },
  }),
  signals(id, params) {
    const port = params.port === undefined ? '' : ` port ${params.port}`;
    return withFlowSignals(id, params, requestSignals(id, params, `connections to ${params.to}${port}`));
  },
  getDiagramSignals: getFlowDisplay,
  validate(params, topology) {
    const { to, port, send, expect, session } = params;
    if (port === undefined && isAddress(to)) {
      const message = `without 'port', 'to' must be a node, because chaos starts an echo server in it; set 'port' to connect to an address`;
      return { message, path: ['to'] };
    }
    if (port === undefined && (send !== undefined || expect !== undefined)) {
      const key = send === undefined ? 'expect' : 'send';
      return { message: `'${key}' needs 'port', the port of a service in the lab`, path: [key] };
    }
    if (session && port !== undefined && (send === undefined || expect === undefined)) {
      return { message: `'session' with 'port' needs both 'send' and 'expect'`, path: ['session'] };
    }
    if (params.flows !== undefined && !session) {
      const message = `'flows' needs 'session: true', because otherwise each request is already a new flow`;
      return { message, path: ['flows'] };
    }
    const rateProblem = validateTotalRate(params, MAX_REQUESTS_PER_S);
    if (rateProblem !== undefined) return rateProblem;
    return port === undefined
      ? validateEndpoints(params, topology)
      : validateServerEndpoints({ ...params, port }, 'tcp', topology);
  },
  buildChain: requestsChain,
  // Without a port, chaos starts an echo server in `to`.
  getKernelNodes: (params) => ({
    ...getEndpointKernelNodes(params),
    ...(params.port === undefined && { to: [params.to] }),
  }),
  load: async () => (await import('./tcp-runtime.ts')).startTcp,
};
