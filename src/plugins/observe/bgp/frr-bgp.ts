import { z } from 'zod';
import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import { sumBy } from '../../../base/collections/lists.ts';
import { NS_PER_MS, NS_PER_S } from '../../../input/scenario/units.ts';
import {
  createJsonTimerRule,
  createTextTimerRule,
  parseNeighborState,
  type NeighborStateChange,
} from '../clients/dialect.ts';
import { BIRD_SPEAKER, createQueueTimerRule, type FrrDialect } from '../clients/frr/frr-dialect.ts';
import type { BgpSession } from './bgp-reducer.ts';
import { BGP_STATES, BGP_STATES_BY_NAME, type BgpState } from './bgp.ts';
import { ROUTING_PROTOCOLS } from '../../../model/events/routing-protocols.ts';

export interface FrrBgpSession extends BgpSession {
  /** The address or interface that identifies the neighbor in the configuration and the log. */
  readonly host: string;
  /**
   * The state of each connection attempt. While both routers are connecting, there are two TCP connections (RFC 4271
   * 6.8). The log reports both under one name, and the table shows only the outgoing connection. `state` is the most
   * advanced of these states.
   */
  readonly attempts?: readonly BgpState[];
}

/** 'Clearing' and 'Deleted' are transitions to Idle. */
const STATES: Readonly<Record<string, BgpState>> = { ...BGP_STATES_BY_NAME, Clearing: 'idle', Deleted: 'idle' };

/** A neighbor name that does not match is an interface name. */
const IP_ADDRESS_PATTERN = /^\d+(?:\.\d+){3}$|:.*:/;

const counterSchema = z.number().default(0);
const neighborSchema = z.object({
  bgpState: z.string(),
  hostLocal: z.string().default('Unknown'),
  portLocal: counterSchema,
  hostForeign: z.string().default('Unknown'),
  portForeign: counterSchema,
  hostname: z.string().optional(),
  /** The listen range that a dynamic neighbor matches. */
  peerSubnetRangeGroup: z.string().optional(),
  connectionsDropped: counterSchema,
  lastResetDueTo: z.string().optional(),
  lastNotificationReason: z.string().optional(),
  addressFamilyInfo: z
    .record(z.string(), z.object({ acceptedPrefixCounter: counterSchema, sentPrefixCounter: counterSchema }))
    .default({}),
});
/** The neighbors by VRF. Each VRF object also contains the VRF's ID and name. */
const neighborsSchema = z.record(z.string(), z.record(z.string(), z.union([neighborSchema, z.string(), z.number()])));

/** Parses the response to `show bgp vrf all neighbors json`. Returns undefined if the text has another format. */
export function parseBgpSessions(text: string): readonly FrrBgpSession[] | undefined {
  const vrfs = neighborsSchema.safeParse(tryParseJson(text)).data;
  if (vrfs === undefined) return undefined;
  return Object.entries(vrfs).flatMap(([vrf, lines]) =>
    Object.entries(lines).flatMap(([host, line]) => (typeof line === 'object' ? toSession(vrf, host, line) : [])),
  );
}

function toSession(vrf: string, host: string, neighbor: z.infer<typeof neighborSchema>): FrrBgpSession {
  const endpoints = [`${neighbor.hostLocal} ${neighbor.portLocal}`, `${neighbor.hostForeign} ${neighbor.portForeign}`];
  const families = Object.values(neighbor.addressFamilyInfo);
  const isDynamic = neighbor.peerSubnetRangeGroup !== undefined;
  const isUnnumbered = !IP_ADDRESS_PATTERN.test(host);
  const remoteAddress = neighbor.hostForeign === 'Unknown' ? undefined : neighbor.hostForeign;
  return {
    name: `${vrf} ${host}`,
    host,
    neighbor: {
      address: isUnnumbered ? remoteAddress : host,
      interface: isUnnumbered ? host : undefined,
      vrf,
      hostname: neighbor.hostname,
    },
    isDynamic,
    state: parseNeighborState(STATES, neighbor.bgpState, 'BGP'),
    connection: endpoints.sort().join(', '),
    // The counter of a dynamic neighbor is deleted together with the neighbor.
    dropCount: isDynamic ? undefined : neighbor.connectionsDropped,
    reason: neighbor.lastNotificationReason ?? neighbor.lastResetDueTo,
    received: sumBy(families, (family) => family.acceptedPrefixCounter),
    sent: sumBy(families, (family) => family.sentPrefixCounter),
  };
}

const STATE_LINE = /^(\S+)(?: fd -?\d+)? went from (\w+) to (\w+)/;
const LAST_EVENT_LINE = /^(\S+) \[FSM\] (\w+) \(Established->Clearing\)/;
const NOTIFICATION_LINE = /^%NOTIFICATION.*?: (sent|received) \w+ neighbor (\S+) (\S+) \((.*?)\)/;
/** Cease, Connection Collision Resolution. It closes the redundant connection, not the session. */
const COLLISION_NOTIFICATION_CODE = '6/7';
/**
 * With fast external failover, bgpd stops the sessions on an interface as soon as it goes down. A stop within this time
 * is attributed to the interface.
 */
const FAST_FAILOVER_WINDOW_NS = 100 * NS_PER_MS;
const REASONS_BY_FSM_EVENT: Readonly<Record<string, string>> = {
  Hold_Timer_expired: 'hold timer expired',
  TCP_connection_closed: 'the peer closed the connection',
  TCP_fatal_error: 'the connection was closed by a TCP error',
};

/**
 * Creates a stateful parser, because bgpd logs the reason for the end of a session in earlier lines. The reason in the
 * table may belong to an earlier reset.
 */
function createLogParser(): (line: string, tNs: number) => NeighborStateChange<FrrBgpSession> | undefined {
  const reasons = new Map<string, string>();
  let interfaceDownNs = -Infinity;
  let isTerminating = false;
  return (line, tNs) => {
    isTerminating ||= line.startsWith('Terminating on signal');
    if (line.startsWith('Rx Intf down')) interfaceDownNs = tNs;
    const [, direction = '', peer, code, meaning = ''] = NOTIFICATION_LINE.exec(line) ?? [];
    if (peer !== undefined && code !== COLLISION_NOTIFICATION_CODE) {
      reasons.set(peer, reasons.get(peer) ?? `notification ${direction} (${meaning})`);
    }
    const [, host, event = ''] = LAST_EVENT_LINE.exec(line) ?? [];
    if (host !== undefined && !reasons.has(host)) {
      const isInterfaceDown = event === 'BGP_Stop' && tNs - interfaceDownNs < FAST_FAILOVER_WINDOW_NS;
      reasons.set(host, isInterfaceDown ? 'interface down' : (REASONS_BY_FSM_EVENT[event] ?? `event ${event}`));
    }
    const [, key, from = '', to = ''] = STATE_LINE.exec(line) ?? [];
    if (key === undefined) return undefined;
    const reason = isTerminating ? 'the daemon is ending' : reasons.get(key);
    reasons.delete(key);
    return { key, from: STATES[from] ?? 'idle', to: STATES[to] ?? 'idle', reason };
  };
}

/** Applies a logged state change to one of the session's connection attempts, and recomputes the session state. */
function applyChange(
  row: FrrBgpSession,
  before: FrrBgpSession | undefined,
  { from, to }: NeighborStateChange<FrrBgpSession>,
): FrrBgpSession {
  if (before === undefined) return row;
  const oldAttempts = before.attempts ?? [before.state];
  const changedIndex = oldAttempts.findIndex((state) => state === from);
  const otherAttempts = to === 'established' ? [] : oldAttempts.filter((_, index) => index !== changedIndex);
  const attempts: readonly BgpState[] = [...otherAttempts, to].filter((state) => state !== 'idle');
  const state = BGP_STATES.findLast((each) => attempts.includes(each)) ?? 'idle';
  const dropCount = before.dropCount === undefined ? undefined : before.dropCount + (from === 'established' ? 1 : 0);
  return { ...row, state, attempts, dropCount };
}

/** Keeps the connection attempts that are known from the log, if they are consistent with the new table row. */
function mergeLogDetails(row: FrrBgpSession, { state, attempts = [] }: FrrBgpSession): FrrBgpSession {
  const isConsistent = attempts.includes(row.state) || (row.state === 'idle' && attempts.length > 0);
  return isConsistent && state !== 'established' ? { ...row, state, attempts } : row;
}

const isNegotiated = ({ bgpState }: Readonly<Record<string, unknown>>): boolean => bgpState === 'Established';
const COALESCE_TIMER_RULES = [createTextTimerRule('coalesce', /Coalesce Time: (\d+)/g, NS_PER_MS)];
export const SHOW_NEIGHBORS = 'show bgp vrf all neighbors json';

/** Describes how to query and parse the sessions of bgpd, the BGP daemon of FRR. */
export const frrBgpDialect: FrrDialect<FrrBgpSession> = {
  daemon: ROUTING_PROTOCOLS.bgp.frr.daemon,
  protocol: 'bgp',
  otherSpeakers: [BIRD_SPEAKER],
  table: {
    debugSettings: ['debug bgp neighbor-events'],
    command: SHOW_NEIGHBORS,
    up: 'established',
    parse: parseBgpSessions,
    getKey: ({ host }) => host,
    getId: ({ name }) => name,
    formatName: ({ host }) => `session with ${host}`,
    createLogParser,
    applyChange,
    mergeLogDetails,
    hasStayedUp: (row, before) => row.connection === before.connection,
  },
  stepDebugCommands: ['debug bgp updates in', 'debug bgp zebra'],
  steps: [
    {
      stage: 'flooded',
      linePattern: /^([^\s(]+)\S* rcvd UPDATE /,
      describe: ([, peer = '']) => `UPDATE received from ${peer}`,
    },
    {
      stage: 'computed',
      linePattern: /^Tx route (add|delete) .*? (\S+\/\d+)/,
      describe: ([, action, prefix = '']) => `${action === 'add' ? 'a new best' : 'no'} path to ${prefix}`,
    },
    {
      stage: 'computed',
      linePattern: /^Tx (?:ADD|DEL) (?:MACIP|Remote VTEP)/,
      describe: () => 'an EVPN path changed',
    },
  ],
  timers: {
    [SHOW_NEIGHBORS]: [
      createJsonTimerRule('keepalive', 'bgpTimerKeepAliveIntervalMsecs', NS_PER_MS, isNegotiated),
      createJsonTimerRule('hold', 'bgpTimerHoldTimeMsecs', NS_PER_MS, isNegotiated),
      createJsonTimerRule('advertisement interval', 'minBtwnAdvertisementRunsTimerMsecs', NS_PER_MS),
      createJsonTimerRule('connect retry', 'connectRetryTimer', NS_PER_S),
    ],
    'show bgp ipv4 unicast update-groups': COALESCE_TIMER_RULES,
    'show bgp ipv6 unicast update-groups': COALESCE_TIMER_RULES,
    'show bgp l2vpn evpn update-groups': COALESCE_TIMER_RULES,
    'show work-queues': [createQueueTimerRule('best-path queue', 'process_queue')],
  },
};
