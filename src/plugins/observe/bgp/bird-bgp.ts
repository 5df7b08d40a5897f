import { sumBy } from '../../../base/collections/lists.ts';
import { toNetworkPrefix } from '../../../base/net/ip-prefix.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import {
  readBirdField,
  isSameSinceTime,
  parseBirdInstances,
  SHOW_PROTOCOLS,
  type BirdDialect,
  type BirdInstance,
} from '../clients/bird/bird-dialect.ts';
import { createTextTimerRule, parseNeighborState, type NeighborStateChange } from '../clients/dialect.ts';
import { DEFAULT_VRF_NAME, type NeighborRef } from '../peer-resolver.ts';
import { UnsupportedStateError } from '../unknown-reasons.ts';
import type { BgpSession } from './bgp-reducer.ts';
import { BGP_STATES_BY_NAME, type BgpState } from './bgp.ts';

export interface BirdBgpSession extends BgpSession {
  /** The time at which the session came up, in BIRD's format. */
  readonly since: string;
}

/** BIRD has 'Passive', 'Close' and 'Down' in addition to the RFC states. BIRD 3 has 'Flush' before 'Down'. */
const STATES: Readonly<Record<string, BgpState>> = {
  ...BGP_STATES_BY_NAME,
  Passive: 'active',
  Close: 'idle',
  Flush: 'idle',
  Down: 'idle',
};

/**
 * Returns the neighbor of a BGP instance. Returns undefined for an instance that listens for a range of neighbors,
 * because it only spawns sessions.
 */
export function parseBirdNeighbor({ text }: BirdInstance): NeighborRef | undefined {
  const [address, name] = readBirdField(text, 'Neighbor address')?.split('%') ?? [];
  if (address === undefined) return undefined;
  return { address, interface: name, vrf: readBirdField(text, 'VRF') ?? DEFAULT_VRF_NAME };
}

function parseRouteCounts(text: string): Pick<BgpSession, 'received' | 'sent'> {
  const sumMatches = (counter: RegExp): number => sumBy(text.matchAll(counter), ([, count]) => Number(count));
  return {
    received: sumMatches(/^ +Routes: +(\d+) imported/gm),
    sent: sumMatches(/^ +Routes: .* (\d+) exported/gm),
  };
}

/** Parses the BGP instances in the response to `show protocols all`. */
export function parseBirdSessions(response: string): readonly BirdBgpSession[] {
  const instances = response === '' ? [] : parseBirdInstances(response);
  const ranges = instances.flatMap(({ text }) => readBirdField(text, 'Neighbor range') ?? []);
  return instances.flatMap((instance) => {
    const { name, text } = instance;
    if (readBirdField(text, 'Neighbor range') !== undefined) return [];
    const neighbor = parseBirdNeighbor(instance);
    if (neighbor?.address === undefined) throw new UnsupportedStateError(`shows no neighbor for ${name}`);
    const { address, vrf = '' } = neighbor;
    return {
      name,
      // The names of spawned sessions depend on the order in which the neighbors connect.
      target: `${vrf} ${address}`,
      interface: neighbor.interface,
      isDynamic: ranges.some((range) => toNetworkPrefix(address, Number(range.split('/')[1])) === range),
      neighbor,
      state: parseNeighborState(STATES, readBirdField(text, 'BGP state') ?? '', 'BGP'),
      since: / up +(.*?) +Established/.exec(text)?.[1] ?? '',
      connection: [address, readBirdField(text, 'Source address')].sort().join(', '),
      reason: readBirdField(text, 'Last error'),
      ...parseRouteCounts(text),
    };
  });
}

const DOWN_REASON_MESSAGE =
  /^(?:Error:|Received:|Hold timer|BFD session down|Link down|Neighbor lost|Connection (?:closed|lost)|Route limit)/;
const IGNORED_MESSAGE = /^(?:Got|Sending) (?!OPEN|NOTIFICATION)|^\.\.\./;

/** Creates a stateful parser, because BIRD logs the reason for the end of a session in an earlier message. */
function createLogParser(): (line: string) => NeighborStateChange<BirdBgpSession> | undefined {
  const reasons = new Map<string, string>();
  return (line) => {
    const [, key, message = ''] = /^(\S+): (.*)/.exec(line) ?? [];
    if (key === undefined || IGNORED_MESSAGE.test(message)) return undefined;
    if (message === 'BGP session established') {
      reasons.delete(key);
      return { key, to: 'established' };
    }
    if (message === 'BGP session closed') return { key, from: 'established', to: 'idle', reason: reasons.get(key) };
    if (message === 'Shutdown requested') reasons.set(key, 'Administrative shutdown');
    if (DOWN_REASON_MESSAGE.test(message)) reasons.set(key, message);
    // Other messages do not show whether the incoming or the outgoing connection changed. A change without a key makes
    // chaos query the table again.
    return { to: 'idle' };
  };
}

/**
 * The maximum number of routes at which chaos still enables per-route logging. With many more routes, the log buffer
 * (`echo`) would overflow, and session messages would be lost too.
 */
const MAX_TRACED_ROUTES = 500;

function getStepDebugFlags(instances: readonly BirdInstance[]): readonly string[] {
  const sessions = instances.map(({ text }) => parseRouteCounts(text));
  const routes = sumBy(sessions, ({ received, sent }) => received + sent);
  return routes > MAX_TRACED_ROUTES ? [] : ['routes'];
}

/** Describes how to query and parse the BGP sessions of BIRD. */
export const birdBgpDialect: BirdDialect<BirdBgpSession> = {
  protocol: 'bgp',
  matchesInstance: ({ type }) => type === 'BGP',
  table: {
    debugSettings: ['states', 'events', 'packets'],
    command: SHOW_PROTOCOLS,
    up: 'established',
    parse: parseBirdSessions,
    getKey: ({ name }) => name,
    formatName: ({ name, neighbor }) => `session with ${neighbor.address ?? name}`,
    createLogParser,
    hasStayedUp: (row, before) => isSameSinceTime(row.since, before.since),
    usesWallClock: true,
  },
  countdownPattern: /^ +(?:Hold timer|Connect delay|Error wait): +([\d.]+)\/[1-9]/gm,
  getStepDebugFlags,
  stepRules: [
    {
      stage: 'flooded',
      linePattern: /^(\S+): Got UPDATE/,
      describe: ([, name = '']) => `UPDATE received on ${name}`,
    },
    {
      stage: 'computed',
      linePattern: /^\S+ > \w+ \[(best|replaced|sole)\] (\S+)/,
      describe: ([, outcome, prefix = '']) => `${outcome === 'sole' ? 'no' : 'a new best'} path to ${prefix}`,
    },
  ],
  timerRules: {
    [SHOW_PROTOCOLS]: [
      createTextTimerRule('keepalive', /^ +Keepalive timer: +\S+\/(\d+)/gm, NS_PER_S),
      createTextTimerRule('hold', /^ +Hold timer: +\S+\/(\d+)/gm, NS_PER_S),
    ],
  },
};
