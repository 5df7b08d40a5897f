import { z } from 'zod';
import { isMap } from '../../../base/collections/is-map.ts';
import { unique } from '../../../base/collections/lists.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { validateNodeNames } from '../../observe/topology-queries.ts';
import type { SignalSpec } from '../../observe/observer.ts';
import type { DiagramSignal } from '../../observe/diagram-signals.ts';
import { loginParam, tlsParam } from '../../observe/parameters.ts';
import { instancePath } from '../../observe/signal-path.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import { oneOrMore } from '../../../input/scenario/schema/schema-fields.ts';
import { count, duration, NS_PER_S } from '../../../input/scenario/units.ts';
import { databaseKinds } from '../../../lab/database/registry.ts';
import { endpointsShape, isAddress, portSchema } from '../endpoints.ts';
import type { ProbeKind } from '../probe.ts';
import { responseSignals, requestShape } from '../requests/requests.ts';
import { storeSchema } from './custom/custom-store.ts';
import { ledgerChain } from './ledger-chain.ts';
import { PACKET_SIGNALS } from '../packets/packets.ts';
import { findLedgerOrigin } from './ledger-origin.ts';
import { describeSignals } from '../../observe/describe-signals.ts';

/** The parameters of a `ledger` probe. A member is one server of the database. Durations are in nanoseconds. */
export type LedgerParams = Readonly<z.output<typeof ledgerSchema>>;

/** The members that a client tries, in order. This is one list for all clients, or a list per client. */
type LedgerTargets = readonly string[] | Readonly<Record<string, readonly string[]>>;

const namesSchema = oneOrMore(z.string());

const targetsSchema = z
  .unknown()
  .meta({ type: ['string', 'array', 'object'] })
  .transform((input, context): LedgerTargets => {
    const result = (isMap(input) ? z.record(z.string(), namesSchema) : namesSchema).safeParse(input);
    if (result.success) return result.data;
    for (const { path } of result.error.issues) {
      const message = 'expected a node, a list of nodes, or a map such as { client-a: db-a }';
      context.addIssue({ code: 'custom', message, path: [...path] });
    }
    return z.NEVER;
  });

const ledgerSchema = z.strictObject({
  store: storeSchema.describe(
    `database type: ${Object.values(databaseKinds)
      .map(({ about }) => about)
      .join('; ')}. For any other store, [your own client](ledger.md): \`{ run }\` or \`{ append, read }\``,
  ),
  from: namesSchema.describe(
    'client nodes, with one client in each; a client can run on the same node as a database member',
  ),
  to: targetsSchema.describe(
    'database member to write to. With a list, a client tries the next member after a failure. A map assigns members to each client',
  ),
  port: portSchema
    .optional()
    .describe(
      'port that the clients connect to, on the database or on a proxy in front of it (default: the standard port, or else the port on which the server listens)',
    ),
  vrf: endpointsShape.vrf.describe(
    '[VRF](probes.md#vrfs) of the client nodes in which to connect; not for your own client (default: the default VRF)',
  ),
  members: namesSchema
    .optional()
    .describe(
      'nodes whose data is checked at the end of the run, such as the nodes behind a proxy (default: all nodes in `to`)',
    ),
  'member-port': portSchema
    .optional()
    .describe('port for reading the data of `members`, if it differs from the proxy port (default: `port`)'),
  login: loginParam,
  tls: tlsParam,
  ...requestShape({ rate: 10, timeout: 2 * NS_PER_S }),
  registers: count({ min: 0, max: 100 })
    .default(0)
    .describe(
      'number of shared keys that all clients write and read between their records, to detect stale reads (default 0)',
    ),
  'read-only': namesSchema
    .optional()
    .describe('clients in `from` that only read the registers, so they never wait for a write (default: none)'),
  retry: z
    .boolean()
    .default(false)
    .describe('retry each record until it is acknowledged, as many applications do (default `false`)'),
  reconnect: z
    .boolean()
    .default(false)
    .describe(
      'open a new connection for each request, like an application without a connection pool (default `false`)',
    ),
  settle: duration({ min: 0, max: 600 * NS_PER_S })
    .default(10 * NS_PER_S)
    .describe('how long to wait at the end of the run for all members to have the same data (default 10s)'),
  keep: z
    .boolean()
    .default(false)
    .describe('keep the records after the run, if the database is part of an existing lab (default `false`)'),
});

/**
 * The `ledger` probe. It simulates database clients that write numbered records, and compares the responses they got
 * with the data that is stored at the end.
 */
export const ledger: ProbeKind<LedgerParams> = {
  name: 'ledger',
  about: 'writes numbered records to a database, and reports which records were acknowledged and which were lost',
  schema: ledgerSchema,
  example: 'orders: { ledger: { store: etcd, from: client-a, to: server, rate: 10/s } }',
  title: 'Database',
  ...describeSignals({
    ...PACKET_SIGNALS,
    answered: { text: 'requests', true: 'acknowledged', false: 'not acknowledged', better: 'higher' },
    loss: { text: 'failed requests', better: 'lower' },
    writes: { text: 'write rate', better: 'higher' },
    acked: { text: 'acknowledged writes', better: 'higher' },
    linearizable: { text: 'consistency', true: 'linearizable', false: 'not linearizable', better: 'higher' },
    latency: { text: 'response time', better: 'lower' },
    'latency-max': { text: 'maximum response time', better: 'lower' },
    outage: { text: 'write outage', better: 'lower' },
    lost: { text: 'lost writes', better: 'lower' },
    'lost-span': { text: 'period of lost writes', better: 'lower' },
    duplicated: { text: 'duplicated writes', better: 'lower' },
    reordered: { text: 'reordered writes', better: 'lower' },
    stale: { text: 'stale reads', better: 'lower' },
    told: { text: 'request result', better: { good: ['acked'] } },
    recovered: { text: 'writes stored without ack', better: 'depends' },
  }),
  signals: ledgerSignals,
  getDiagramSignals: getClientDisplays,
  validate: (params, topology) =>
    validateLedger(params, topology) ?? validateReadOnly(params) ?? validateCustomStore(params),
  buildChain: ledgerChain,
  findOrigin: findLedgerOrigin,
  getKernelNodes: (params) => ({
    from: params.from,
    members: params.members ?? [],
    to: params.from.flatMap((client) => getClientTargets(params, client)),
  }),
  load: async () => (await import('./ledger-runtime.ts')).startLedger,
};

export function getClientTargets({ to }: LedgerParams, client: string): readonly string[] {
  return isList(to) ? to : (to[client] ?? []);
}

export function isReadOnlyClient(params: LedgerParams, client: string): boolean {
  return params['read-only']?.includes(client) ?? false;
}

function isList(to: LedgerTargets): to is readonly string[] {
  return Array.isArray(to);
}

/** Returns the nodes whose data is checked at the end of the run. */
export function getLedgerMembers(params: LedgerParams): readonly string[] {
  const targets = params.from.flatMap((client) => getClientTargets(params, client));
  return params.members ?? unique(targets).filter((name) => !isAddress(name));
}

function validateLedger(params: LedgerParams, topology: Topology): ParamRejection | undefined {
  const { from, to, members } = params;
  const unknownNodeError = validateNodeNames(from, topology, ['from']);
  if (unknownNodeError !== undefined) return unknownNodeError;
  const duplicateIndex = from.findIndex((client, i) => from.indexOf(client) !== i);
  if (duplicateIndex >= 0) {
    const message = `'from' lists '${String(from[duplicateIndex])}' twice; each node can have only one client`;
    return { message, path: ['from', duplicateIndex] };
  }
  const unknownClient = isList(to) ? undefined : Object.keys(to).find((client) => !from.includes(client));
  if (unknownClient !== undefined) {
    const message = `'to' has an entry for '${unknownClient}', which is not a client in 'from'`;
    return { message, path: ['to', unknownClient], near: suggestName(unknownClient, from) };
  }
  for (const client of from) {
    const clientTargets = getClientTargets(params, client);
    if (clientTargets.length === 0) {
      return { message: `'to' has no entry for the client '${client}'`, path: ['to'] };
    }
    const path = isList(to) ? ['to'] : ['to', client];
    for (const [index, name] of clientTargets.entries()) {
      if (isAddress(name)) continue;
      const problem = validateNodeNames(name, topology, [...path, index]);
      if (problem !== undefined) return problem;
    }
  }
  const memberProblem = validateNodeNames(members, topology, ['members']);
  const hasOneCopy = typeof params.store !== 'string' && params.store['final-read'] !== 'each-member';
  if (memberProblem !== undefined || hasOneCopy || getLedgerMembers(params).length > 0) return memberProblem;
  const message = `'to' contains only addresses; set 'members' to the nodes whose data is checked at the end of the run`;
  return { message, path: ['to'] };
}

function validateReadOnly(params: LedgerParams): ParamRejection | undefined {
  const { from, registers, 'read-only': readers = [] } = params;
  if (readers.length === 0) return undefined;
  for (const [index, reader] of readers.entries()) {
    if (from.includes(reader)) continue;
    return {
      message: `'${reader}' is not a client in 'from'`,
      expected: from.join(', '),
      near: suggestName(reader, from),
      path: ['read-only', index],
    };
  }
  if (registers === 0) {
    const message = 'read-only clients read registers, but this ledger has none';
    return { message, hint: "add 'registers: 1'", path: ['read-only'] };
  }
  if (from.some((client) => !readers.includes(client))) return undefined;
  const message = 'all clients are read-only, so there is nothing to read';
  return { message, hint: "add a writing client to 'from'", path: ['read-only'] };
}

function validateCustomStore(params: LedgerParams): ParamRejection | undefined {
  const { store, registers, login } = params;
  if (typeof store === 'string') return undefined;
  if (login !== undefined) {
    return {
      message: "'login' works only with a built-in store, because your own client logs in itself",
      path: ['login'],
    };
  }
  const key = params.reconnect ? 'reconnect' : (['vrf', 'tls'] as const).find((each) => params[each] !== undefined);
  if (key !== undefined) {
    const message = `'${key}' works only with a built-in store, because your own client opens its own connections`;
    return { message, path: [key] };
  }
  if (registers === 0 || 'run' in store) return undefined;
  const message = "the commands 'append' and 'read' cannot read or write registers";
  return { message, hint: "use a client program: 'store: { run: [...] }'", path: ['registers'] };
}

const OUTCOMES = ['acked', 'failed', 'unknown'] as const;

function ledgerSignals(id: string, params: LedgerParams): readonly SignalSpec[] {
  const { from, rate, registers } = params;
  const resolutionNs = Math.ceil(NS_PER_S / rate);
  const perSecond = { resolutionNs: Math.max(NS_PER_S, resolutionNs) } as const;
  const durationSpec = { valueType: 'duration', unit: 'ms' } as const;
  const recordCountSpec = {
    resolutionNs,
    valueType: 'count',
    unit: 'records',
    timing: 'total',
  } as const;
  const atEnd = 'available at the end of the run';
  return [
    ...responseSignals(id, params, {
      ok: "the percentage of requests that were not acknowledged is within the limit set by 'ok'",
      answered: 'the request sent at this moment was acknowledged within the timeout, and did not wait out an outage',
      failed: 'that were not acknowledged',
    }),
    {
      ...perSecond,
      valueType: 'rate',
      unit: '/s',
      path: `${id}.writes`,
      timing: 'per-second',
      about: 'acknowledged writes of all clients in the last second',
    },
    ...from.flatMap((client): readonly SignalSpec[] => [
      {
        resolutionNs,
        unit: '',
        valueType: 'state',
        states: OUTCOMES,
        path: instancePath(`${id}.told`, client),
        about: `the outcome that ${client} saw for the request sent at this moment; 'failed' means definitely not applied`,
      },
      {
        ...perSecond,
        ...durationSpec,
        path: instancePath(`${id}.outage`, client),
        timing: 'outage',
        about: `total length of the current outage of ${client}, in which its ${isReadOnlyClient(params, client) ? 'reads' : 'writes'} failed or waited; 0 outside an outage`,
      },
    ]),
    {
      ...recordCountSpec,
      path: `${id}.acked`,
      about: `number of acknowledged records since the lab was ready; ${atEnd}`,
    },
    {
      ...recordCountSpec,
      path: `${id}.lost`,
      timing: 'dated-total',
      about: `number of acknowledged records that are missing from a member at the end, including those from before the lab was ready, dated from the first lost record; ${atEnd}`,
    },
    {
      ...durationSpec,
      resolutionNs,
      timing: 'total',
      path: `${id}.lost-span`,
      about: `time from the first to the last acknowledged record that was lost; ${atEnd}`,
    },
    {
      ...recordCountSpec,
      path: `${id}.recovered`,
      about: `number of records that were stored although they were not acknowledged, since the lab was ready; ${atEnd}`,
    },
    {
      ...recordCountSpec,
      path: `${id}.duplicated`,
      about: `number of records that were stored more than once; ${atEnd}`,
    },
    {
      ...recordCountSpec,
      path: `${id}.reordered`,
      about: `number of records that were stored after a later record of the same client; ${atEnd}`,
    },
    ...(registers === 0 ? [] : registerSignals(id, resolutionNs)),
  ];
}

function registerSignals(id: string, resolutionNs: number): readonly SignalSpec[] {
  return [
    {
      path: `${id}.stale`,
      about:
        'number of register reads that returned an overwritten value, or one that was never written there, since the lab was ready; available at the end of the run',
      valueType: 'count',
      unit: 'reads',
      timing: 'total',
      resolutionNs,
    },
    {
      path: `${id}.linearizable`,
      about:
        'the register history is linearizable: a single copy of the data could have given all responses; available at the end of the run',
      valueType: 'boolean',
      unit: '',
      timing: 'total',
      resolutionNs,
    },
  ];
}

/** Describes how the topology diagram shows the outcome of each client's last request. */
function getClientDisplays(id: string, params: LedgerParams): readonly DiagramSignal[] {
  return params.from.map((from) => {
    const [to, secondTarget] = getClientTargets(params, from);
    return {
      signal: instancePath(`${id}.told`, from),
      at: { type: 'flow', from, ...(to !== undefined && to !== from && secondTarget === undefined && { to }) },
      as: {
        acked: { say: 'acknowledged', look: 'good' },
        failed: { say: 'request failed', look: 'bad' },
        unknown: { say: 'no response', look: 'bad' },
      },
    };
  });
}
