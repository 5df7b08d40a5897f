import { hasUptime, jsonTimer, MS, SECONDS, type Change } from '../ask/dialect.ts';
import { BIRD_SPEAKER, type FrrDialect } from '../ask/frr-dialect.ts';
import {
  FRR_STATES,
  parseOspf6Neighbors,
  parseOspfNeighbors,
  type OspfNeighbor,
} from './ospf-neighbors.ts';

/** Events of RFC 2328 10.2 that end an adjacency. */
const REASONS: Readonly<Record<string, string>> = {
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
/** ospf6d drops the neighbours of the interface without a line for each */
const INTERFACE6_DOWN_LINE = /^Interface Event \S+: \[InterfaceDown\]/;

function changeOf(match: RegExpExecArray | null): Change<OspfNeighbor> | undefined {
  if (match === null) return undefined;
  const [, key = '', from = '', to = '', event = ''] = match;
  return {
    key,
    from: FRR_STATES[from] ?? 'none',
    // tables leave out neighbours that are Down
    to: to === 'Down' ? 'none' : (FRR_STATES[to] ?? 'none'),
    reason: REASONS[event] ?? event,
  };
}

/** Loopbacks and passive interfaces show timers too, which decide nothing. */
function sendsHellos({
  networkType,
  type,
  timerPassiveIface,
}: Readonly<Record<string, unknown>>): boolean {
  return (networkType ?? type) !== 'LOOPBACK' && timerPassiveIface !== true;
}

const nameOf = (row: OspfNeighbor): string => `neighbor ${row.routerId} on ${row.interface}`;

export const ospfd: FrrDialect<OspfNeighbor> = {
  daemon: 'ospfd',
  protocol: 'ospf',
  otherSpeakers: [BIRD_SPEAKER],
  table: {
    debugs: ['debug ospf nsm status'],
    command: 'show ip ospf vrf all neighbor json',
    up: 'full',
    parse: parseOspfNeighbors,
    keyOf: (row) => `${row.interface}:${row.localAddress}:${row.routerId}`,
    nameOf,
    reader: () => (line) => changeOf(NEIGHBOR_LINE.exec(line)),
    isUnbroken: hasUptime,
  },
  // `debug ospf event` would tell the start of SPF, with several lines for each vertex and each hello
  stepDebugs: ['debug ospf lsa install', 'debug ospf zebra redistribute'],
  steps: [
    {
      stage: 'flooded',
      line: /^LSA\[Type\d+,\S*ar\((\S+)\)\]: Install (\S+-LSA)/,
      what: ([, router = '', type = '']) => `${type} of ${router} installed`,
    },
    {
      stage: 'computed',
      line: /^Zebra: Route (add|delete) ([\d./]+)/,
      what: ([, act, prefix = '']) =>
        `SPF found ${act === 'add' ? 'a new' : 'no'} path to ${prefix}`,
    },
  ],
  timers: {
    'show ip ospf vrf all interface json': [
      jsonTimer('hello', 'timerMsecs', MS, sendsHellos),
      jsonTimer('dead', 'timerDeadSecs', SECONDS, sendsHellos),
      jsonTimer('retransmit', 'timerRetransmitSecs', SECONDS, sendsHellos),
    ],
    'show ip ospf vrf all json': [
      jsonTimer('SPF delay', 'spfScheduleDelayMsecs', MS),
      jsonTimer('SPF hold', 'holdtimeMinMsecs', MS),
      jsonTimer('SPF maximum hold', 'holdtimeMaxMsecs', MS),
      jsonTimer('LSA interval', 'lsaMinIntervalMsecs', MS),
      jsonTimer('LSA arrival', 'lsaMinArrivalMsecs', MS),
    ],
  },
};

export const ospf6d: FrrDialect<OspfNeighbor> = {
  daemon: 'ospf6d',
  protocol: 'ospf6',
  otherSpeakers: [BIRD_SPEAKER],
  table: {
    debugs: ['debug ospf6 neighbor state', 'debug ospf6 interface'],
    command: 'show ipv6 ospf6 vrf all neighbor json',
    up: 'full',
    parse: parseOspf6Neighbors,
    keyOf: (row) => `${row.routerId}%${row.interface}`,
    nameOf,
    reader: () => (line) =>
      INTERFACE6_DOWN_LINE.test(line)
        ? { from: 'full', to: 'none', reason: 'interface down' }
        : changeOf(NEIGHBOR6_LINE.exec(line)),
    isUnbroken: hasUptime,
    uptimeErrorNs: SECONDS,
  },
  stepDebugs: ['debug ospf6 spf time'],
  steps: [
    { stage: 'flooded', line: /^SPF: calculation timer scheduled/, what: () => 'an LSA changed' },
    {
      stage: 'computed',
      line: /^SPF processing: .*runtime: (\d+) sec (\d+) usec/,
      what: () => 'SPF ran',
      tookNs: ([, seconds, microseconds]) => Number(seconds) * SECONDS + Number(microseconds) * 1e3,
    },
  ],
  timers: {
    'show ipv6 ospf6 vrf all interface json': [
      jsonTimer('hello', 'timerIntervalsConfigHello', SECONDS, sendsHellos),
      jsonTimer('dead', 'timerIntervalsConfigDead', SECONDS, sendsHellos),
      jsonTimer('retransmit', 'timerIntervalsConfigRetransmit', SECONDS, sendsHellos),
    ],
    'show ipv6 ospf6 vrf all json': [
      jsonTimer('SPF delay', 'spfScheduleDelayMsecs', MS),
      jsonTimer('SPF hold', 'holdTimeMinMsecs', MS),
      jsonTimer('SPF maximum hold', 'holdTimeMaxMsecs', MS),
      jsonTimer('LSA arrival', 'lsaMinimumArrivalMsecs', MS),
    ],
  },
};
