import { z } from 'zod';
import { portSchema } from '../../probe/endpoints.ts';
import { httpRequestShape } from '../../probe/http/http-request.ts';
import { identifierField, oneOrMore } from '../../../input/scenario/schema/schema-fields.ts';
import { commandLine, count } from '../../../input/scenario/units.ts';
import { pollParam } from '../parameters.ts';
import { declaredSignalSchema } from './declared-signal.ts';

/** The name of the built-in signal of each node. */
export const RESPONDS = 'responds';

export const SOURCE_KEYS = ['run', 'http', 'metrics', 'tcp', 'log'] as const;

const localEndpointShape = {
  port: portSchema.describe('server port'),
  address: z
    .string()
    .min(1)
    .optional()
    .describe("IP address of the server, or the name of the node's interface that has it (default 127.0.0.1)"),
};

const httpSchema = z.strictObject({ ...localEndpointShape, ...httpRequestShape });

const tcpSchema = z.strictObject({
  ...localEndpointShape,
  send: z.string().optional().describe('text to send (default: nothing)'),
  until: z
    .string()
    .min(1)
    .optional()
    .describe('text that ends the response (default: the server closes the connection)'),
});

const logSchema = z.strictObject({
  file: z
    .string()
    .regex(/^\/[^\0]+$/u, 'expected an absolute path in the node, such as /var/log/app.log')
    .optional()
    .describe("log file in the node (default: the program's stdout and stderr)"),
  program: z
    .string()
    .min(1)
    .default('cmd')
    .describe("service or process that writes the log (default: the node's `cmd`, or its only daemon)"),
  'may-be-empty': z
    .boolean()
    .optional()
    .describe('accept a log that never gets a line, such as an error log (default: its signals are unknown)'),
});

const codeList = z.array(count({ min: 1, max: 599 })).optional();

export const valuesSchema = z.strictObject({
  nodes: oneOrMore(z.string()).describe('nodes, groups or selectors'),
  run: commandLine().optional().describe('source: the stdout of a program, given as a list and run without a shell'),
  http: httpSchema.optional().describe('source: the body of an HTTP response'),
  metrics: httpSchema
    .extend({ path: httpRequestShape.path.unwrap().default('/metrics').describe('request path (default `/metrics`)') })
    .optional()
    .describe('source: a Prometheus endpoint'),
  tcp: tcpSchema.optional().describe('source: the response to a TCP request'),
  log: logSchema.optional().describe('source: the lines of a log'),
  accept: codeList.describe('exit codes or HTTP statuses whose response is read too, besides 0 and 2xx'),
  down: codeList.describe('exit codes or HTTP statuses that make `responds` false'),
  poll: pollParam('node'),
  signals: z
    .record(identifierField, declaredSignalSchema)
    .describe('the [signals](own-software.md#signals) of each node, by name'),
});

export type ValuesParams = Readonly<z.output<typeof valuesSchema>>;
export type HttpSourceParams = Readonly<z.output<typeof httpSchema>>;
export type TcpSourceParams = Readonly<z.output<typeof tcpSchema>>;
export type LogSourceParams = Readonly<z.output<typeof logSchema>>;

/** Returns the path of one node's signal, such as `zk.zk-1.state`. */
export function getValuePath(id: string, node: string, name: string): string {
  return `${id}.${node}.${name}`;
}
