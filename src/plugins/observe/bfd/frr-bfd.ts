import { z } from 'zod';
import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import { NS_PER_MS, NS_PER_S } from '../../../input/scenario/units.ts';
import { createJsonTimerRule, hasMinUptime, parseNeighborState, type NeighborStateChange } from '../clients/dialect.ts';
import { BIRD_SPEAKER, type FrrDialect } from '../clients/frr/frr-dialect.ts';
import { catchUnsupported, UnsupportedStateError } from '../unknown-reasons.ts';
import type { BfdSession } from './bfd-reducer.ts';
import type { BfdState, BfdDiagnostic } from './bfd.ts';
import { ROUTING_PROTOCOLS } from '../../../model/events/routing-protocols.ts';

/** The spelling of each diagnostic in the log and in the table. */
const DIAGNOSTIC_SPELLINGS: readonly (readonly [diagnostic: BfdDiagnostic, log: string, table: string])[] = [
  ['time-expired', 'control-expired', 'control detection time expired'],
  ['echo-failed', 'echo-failed', 'echo function failed'],
  ['neighbor-down', 'neighbor-down', 'neighbor signaled session down'],
  ['forwarding-reset', 'forwarding-reset', 'forwarding plane reset'],
  ['path-down', 'path-down', 'path down'],
  ['path-down', 'concatenated-path-down', 'concatenated path down'],
  ['admin-down', 'administratively-down', 'administratively down'],
  ['path-down', 'reverse-concat-path-down', 'reverse concatenated path down'],
];

function parseDiagnostic(text: string | undefined): BfdDiagnostic {
  return DIAGNOSTIC_SPELLINGS.find(([, , table]) => table === text)?.[0] ?? 'none';
}

const peersSchema = z.array(
  z.object({
    multihop: z.boolean(),
    peer: z.string(),
    local: z.string().default(''),
    vrf: z.string().default('default'),
    interface: z.string().default(''),
    status: z.string(),
    uptime: z.number().optional(),
    diagnostic: z.string(),
    'receive-interval': z.number(),
    'remote-transmit-interval': z.number(),
    'remote-detect-multiplier': z.number(),
  }),
);

/** Parses the response to `show bfd peers json`. Returns undefined if the text has another format. */
function parseBfdSessions(text: string): readonly BfdSession[] | undefined {
  return peersSchema.safeParse(tryParseJson(text)).data?.map((peer) => {
    // See RFC 5880 6.8.4.
    const intervalMs = Math.max(peer['receive-interval'], peer['remote-transmit-interval']);
    return {
      name: `${peer.vrf} ${peer.peer} ${peer.multihop ? peer.local : peer.interface}`,
      // FRR's bgpd starts a session without an interface, and replaces it once it is connected.
      target: `${peer.vrf} ${peer.peer}`,
      neighbor: peer.peer,
      interface: peer.interface,
      vrf: peer.vrf,
      state: parseNeighborState(STATES, peer.status, 'BFD'),
      uptimeNs: peer.uptime === undefined ? undefined : peer.uptime * NS_PER_S,
      detectionTimeNs: peer['remote-detect-multiplier'] * intervalMs * NS_PER_MS,
      diagnostic: parseDiagnostic(peer.diagnostic),
    };
  });
}

/** The table uses 'shutdown' for the state that the log calls 'admin-down'. */
const STATES: Readonly<Record<string, BfdState>> = {
  shutdown: 'admin-down',
  'admin-down': 'admin-down',
  down: 'down',
  init: 'down',
  up: 'up',
};

const STATE_LINE = /^state-change: \[(mhop:.*)\] (\S+) -> (\S+)(?: reason:(\S+))?/;
const SESSION_LINE = /^session-(new|delete): (mhop:.*)/;

/** Builds the session name from text such as 'mhop:no peer:10.0.1.2 local:10.0.1.1 vrf:default ifname:eth1'. */
function parseSessionName(session: string): string {
  const field = (name: string): string | undefined => new RegExp(`\\b${name}:(\\S+)`).exec(session)?.[1];
  const source = field(field('mhop') === 'yes' ? 'local' : 'ifname');
  return [field('vrf') ?? 'default', field('peer'), source].join(' ');
}

function parseLogLine(line: string): NeighborStateChange<BfdSession> | undefined {
  const [, action, sessionText] = SESSION_LINE.exec(line) ?? [];
  if (sessionText !== undefined) {
    const key = parseSessionName(sessionText);
    return action === 'new' ? { key, to: 'down' } : { key, to: 'none', reason: 'it was removed' };
  }
  const [, session, from = '', to = '', logReason] = STATE_LINE.exec(line) ?? [];
  if (session === undefined) return undefined;
  const reason = DIAGNOSTIC_SPELLINGS.find(([, log]) => log === logReason)?.[2];
  return {
    key: parseSessionName(session),
    from: STATES[from] ?? 'down',
    to: STATES[to] ?? 'down',
    reason,
  };
}

const SHOW_PEERS = 'show bfd peers json';

/** Describes how to query and parse the sessions of bfdd, the BFD daemon of FRR. */
export const frrBfdDialect: FrrDialect<BfdSession> = {
  daemon: ROUTING_PROTOCOLS.bfd.frr.daemon,
  protocol: 'bfd',
  otherSpeakers: [BIRD_SPEAKER],
  table: {
    debugSettings: ['debug bfd peer'],
    command: SHOW_PEERS,
    up: 'up',
    parse: parseBfdSessions,
    getKey: ({ name }) => name,
    formatName: (row) => `session with ${row.neighbor}${row.interface && ` on ${row.interface}`}`,
    createLogParser: () => parseLogLine,
    hasStayedUp: hasMinUptime,
    uptimeErrorNs: NS_PER_S,
    applyChange: (row, _before, { reason }) => ({ ...row, diagnostic: parseDiagnostic(reason) }),
  },
  stepDebugCommands: [],
  steps: [],
  timers: {
    [SHOW_PEERS]: [
      createJsonTimerRule('transmit interval', 'transmit-interval', NS_PER_MS),
      createJsonTimerRule('receive interval', 'receive-interval', NS_PER_MS),
      {
        name: 'detection time',
        parseValuesNs(text) {
          const rows = catchUnsupported(() => parseBfdSessions(text) ?? []);
          if (rows instanceof UnsupportedStateError) return [];
          return rows.flatMap((row) => (row.state === 'up' ? row.detectionTimeNs : []));
        },
      },
    ],
  },
};
