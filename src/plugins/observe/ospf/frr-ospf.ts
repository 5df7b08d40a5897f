import { NS_PER_MS, NS_PER_S } from '../../../input/scenario/units.ts';
import { hasMinUptime, createJsonTimerRule, type NeighborStateChange } from '../clients/dialect.ts';
import { BIRD_SPEAKER, type FrrDialect } from '../clients/frr/frr-dialect.ts';
import { FRR_OSPF_STATES, parseOspf6Neighbors, parseOspfNeighbors, type OspfNeighbor } from './ospf-neighbors.ts';
import { ROUTING_PROTOCOLS } from '../../../model/events/routing-protocols.ts';

/** The events from RFC 2328 10.2 that end an adjacency. */
const DOWN_REASONS_BY_EVENT: Readonly<Record<string, string>> = {
  InactivityTimer: 'dead interval expired, or BFD down',
  KillNbr: 'interface down or neighbor reset',
  LLDown: 'link down',
  '1-WayReceived': 'its hellos no longer list this router',
  SeqNumberMismatch: 'it restarted the database exchange',
  BadLSReq: 'it requested an unknown LSA',
  'AdjOK?': 'another designated router was elected',
};

const NEIGHBOR_LINE = /^NSM\[(\S+):[^\s:]+\]: State change (\S+) -> (\S+) \((\S+)\)/;
const NEIGHBOR6_LINE = /^Neighbor state change (\S+) .*\[(\w+)\]->\[(\w+)\] \((\S+)\)/;
/** When an interface goes down, ospf6d drops its neighbors without logging each one. */
const INTERFACE6_DOWN_LINE = /^Interface Event \S+: \[InterfaceDown\]/;

function toChange(match: RegExpExecArray | null): NeighborStateChange<OspfNeighbor> | undefined {
  if (match === null) return undefined;
  const [, key = '', from = '', to = '', event = ''] = match;
  return {
    key,
    from: FRR_OSPF_STATES[from] ?? 'down',
    // The tables omit neighbors that are Down.
    to: to === 'Down' ? 'none' : (FRR_OSPF_STATES[to] ?? 'none'),
    reason: DOWN_REASONS_BY_EVENT[event] ?? event,
  };
}

/** Loopbacks and passive interfaces also show timers, which have no effect. */
function sendsHellos({ networkType, type, timerPassiveIface }: Readonly<Record<string, unknown>>): boolean {
  return (networkType ?? type) !== 'LOOPBACK' && timerPassiveIface !== true;
}

const formatNeighbor = (row: OspfNeighbor): string => `neighbor ${row.routerId} on ${row.interface}`;

/** Describes how to query and parse the neighbors of ospfd, the OSPFv2 daemon of FRR. */
export const frrOspfDialect: FrrDialect<OspfNeighbor> = {
  daemon: ROUTING_PROTOCOLS.ospf.frr.daemon,
  protocol: 'ospf',
  otherSpeakers: [BIRD_SPEAKER],
  table: {
    debugSettings: ['debug ospf nsm status'],
    command: 'show ip ospf vrf all neighbor json',
    up: 'full',
    parse: parseOspfNeighbors,
    getKey: (row) => `${row.interface}:${row.localAddress}:${row.routerId}`,
    formatName: formatNeighbor,
    createLogParser: () => (line) => toChange(NEIGHBOR_LINE.exec(line)),
    hasStayedUp: hasMinUptime,
  },
  // `debug ospf event` would log the start of SPF, but also several lines for each vertex and each hello.
  stepDebugCommands: ['debug ospf lsa install', 'debug ospf zebra redistribute'],
  steps: [
    {
      stage: 'flooded',
      linePattern: /^LSA\[Type\d+,\S*ar\((\S+)\)\]: Install (\S+-LSA)/,
      describe: ([, router = '', type = '']) => `${type} of ${router} installed`,
    },
    {
      stage: 'computed',
      linePattern: /^Zebra: Route (add|delete) ([\d./]+)/,
      describe: ([, action, prefix = '']) => `SPF found ${action === 'add' ? 'a new' : 'no'} path to ${prefix}`,
    },
  ],
  timers: {
    'show ip ospf vrf all interface json': [
      createJsonTimerRule('hello', 'timerMsecs', NS_PER_MS, sendsHellos),
      createJsonTimerRule('dead', 'timerDeadSecs', NS_PER_S, sendsHellos),
      createJsonTimerRule('retransmit', 'timerRetransmitSecs', NS_PER_S, sendsHellos),
    ],
    'show ip ospf vrf all json': [
      createJsonTimerRule('SPF delay', 'spfScheduleDelayMsecs', NS_PER_MS),
      createJsonTimerRule('SPF hold', 'holdtimeMinMsecs', NS_PER_MS),
      createJsonTimerRule('SPF maximum hold', 'holdtimeMaxMsecs', NS_PER_MS),
      createJsonTimerRule('LSA interval', 'lsaMinIntervalMsecs', NS_PER_MS),
      createJsonTimerRule('LSA arrival', 'lsaMinArrivalMsecs', NS_PER_MS),
    ],
  },
};

/** Describes how to query and parse the neighbors of ospf6d, the OSPFv3 daemon of FRR. */
export const frrOspf6Dialect: FrrDialect<OspfNeighbor> = {
  daemon: ROUTING_PROTOCOLS.ospf6.frr.daemon,
  protocol: 'ospf6',
  otherSpeakers: [BIRD_SPEAKER],
  table: {
    debugSettings: ['debug ospf6 neighbor state', 'debug ospf6 interface'],
    command: 'show ipv6 ospf6 vrf all neighbor json',
    up: 'full',
    parse: parseOspf6Neighbors,
    getKey: (row) => `${row.routerId}%${row.interface}`,
    formatName: formatNeighbor,
    createLogParser: () => (line) =>
      INTERFACE6_DOWN_LINE.test(line)
        ? { from: 'full', to: 'none', reason: 'interface down' }
        : toChange(NEIGHBOR6_LINE.exec(line)),
    hasStayedUp: hasMinUptime,
    uptimeErrorNs: NS_PER_S,
  },
  stepDebugCommands: ['debug ospf6 spf time'],
  steps: [
    {
      stage: 'flooded',
      linePattern: /^SPF: calculation timer scheduled/,
      describe: () => 'an LSA changed',
    },
    {
      stage: 'computed',
      linePattern: /^SPF processing: .*runtime: (\d+) sec (\d+) usec/,
      describe: () => 'SPF ran',
      getDurationNs: ([, seconds, microseconds]) => Number(seconds) * NS_PER_S + Number(microseconds) * 1e3,
    },
  ],
  timers: {
    'show ipv6 ospf6 vrf all interface json': [
      createJsonTimerRule('hello', 'timerIntervalsConfigHello', NS_PER_S, sendsHellos),
      createJsonTimerRule('dead', 'timerIntervalsConfigDead', NS_PER_S, sendsHellos),
      createJsonTimerRule('retransmit', 'timerIntervalsConfigRetransmit', NS_PER_S, sendsHellos),
    ],
    'show ipv6 ospf6 vrf all json': [
      createJsonTimerRule('SPF delay', 'spfScheduleDelayMsecs', NS_PER_MS),
      createJsonTimerRule('SPF hold', 'holdTimeMinMsecs', NS_PER_MS),
      createJsonTimerRule('SPF maximum hold', 'holdTimeMaxMsecs', NS_PER_MS),
      createJsonTimerRule('LSA arrival', 'lsaMinimumArrivalMsecs', NS_PER_MS),
    ],
  },
};
