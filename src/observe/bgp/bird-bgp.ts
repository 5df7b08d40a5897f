import {
  isSameMoment,
  parseInstances,
  PROTOCOLS,
  type BirdDialect,
  type BirdInstance,
} from '../ask/bird-dialect.ts';
import { SECONDS, textTimer, type Change } from '../ask/dialect.ts';
import type { BgpRoute, BgpSession } from './bgp-reducer.ts';
import { SESSION_STATES, type SessionState } from './bgp.ts';

interface BirdBgpSession extends BgpSession {
  /** when it came up, as BIRD writes it */
  readonly since: string;
}

function fieldOf(text: string, label: string): string | undefined {
  return new RegExp(`^\\s+${label}:(.*)`, 'm').exec(text)?.[1]?.trim();
}

/** An instance that listens for a range of neighbours is no session: it spawns them. */
function sessionOf({ name, text }: BirdInstance): BirdBgpSession | undefined {
  const neighbor = fieldOf(text, 'Neighbor address')?.replace(/%.*/, '');
  if (neighbor === undefined) return undefined;
  const total = (counter: RegExp): number =>
    [...text.matchAll(counter)].reduce((sum, [, count]) => sum + Number(count), 0);
  return {
    name,
    neighbor,
    state: stateOf(fieldOf(text, 'BGP state')),
    since: / up +(.*?) +Established/.exec(text)?.[1] ?? '',
    connection: [neighbor, fieldOf(text, 'Source address')].sort().join(', '),
    reason: fieldOf(text, 'Last error'),
    received: total(/^ +Routes: +(\d+) imported/gm),
    sent: total(/^ +Routes: .* (\d+) exported/gm),
  };
}

/** BIRD has 'Close' and 'Down' as well. */
function stateOf(name = ''): SessionState {
  if (name === 'Passive') return 'active';
  return SESSION_STATES.find((state) => state === name.toLowerCase()) ?? 'idle';
}

const REASON =
  /^(?:Error:|Received:|Hold timer|BFD session down|Link down|Neighbor lost|Connection (?:closed|lost)|Route limit)/;
const ROUTINE = /^(?:Got|Sending) (?!OPEN|NOTIFICATION)|^\.\.\./;

/** The reason for the end of a session stands in a message before it. */
function reader(): (line: string) => Change<BirdBgpSession> | undefined {
  const reasons = new Map<string, string>();
  return (line) => {
    const [, key, message = ''] = /^(\S+): (.*)/.exec(line) ?? [];
    if (key === undefined || ROUTINE.test(message)) return undefined;
    if (message === 'BGP session established') {
      reasons.delete(key);
      return { key, to: 'established' };
    }
    if (message === 'BGP session closed')
      return { key, from: 'established', to: 'idle', reason: reasons.get(key) };
    if (message === 'Shutdown requested') reasons.set(key, 'Administrative shutdown');
    if (REASON.test(message)) reasons.set(key, message);
    // other messages do not say which of its two connections has moved: the next answer does
    return { to: 'idle' };
  };
}

/** Routes that a router has of itself. It keeps those of all protocols in one table. */
const OWN_TYPE = /^(?:static|device|inherit)/;
/** '10.0.0.0/24 unicast [uplink 12:00:00.000 from 10.0.1.2] * (100)'; only the first route has the prefix */
const ROUTE_HEAD = /^\S* +(\w+) \[.*?(?: from (\S+))?\]( [*!])?/;

/** The answer to `show route PREFIX all`; undefined: this is none, or it does not say which path is best. */
export function parseBirdRoute(answer: string): BgpRoute | undefined {
  if (answer.includes('Network not found')) return { paths: 0 };
  if (!answer.startsWith('Table')) return undefined;
  const paths = answer.split(/\n(?!\t)/).flatMap((text) => {
    const [, destination, from, mark] = ROUTE_HEAD.exec(text) ?? [];
    const type = fieldOf(text, 'Type') ?? '';
    const isOwn = OWN_TYPE.test(type);
    if (!isOwn && (!type.startsWith('BGP') || destination === 'unreachable')) return [];
    // the sender is named only where it is not the next hop
    const neighbor = isOwn ? null : (from ?? /^\tvia (\S+)/m.exec(text)?.[1] ?? '');
    const asPathLength = lengthOf(fieldOf(text, 'BGP.as_path'));
    return { isBest: mark !== undefined, route: { neighbor, asPathLength } };
  });
  if (paths.length === 0) return answer.includes('\tType:') ? { paths: 0 } : undefined;
  const best = paths.find(({ isBest }) => isBest || paths.length === 1);
  return best && { paths: paths.length, best: best.route };
}

/** A set, '{1 2}', counts as one (RFC 4271 9.1.2.2); a confederation's part, '(1 2)', as none (RFC 5065 5.3). */
function lengthOf(asPath = ''): number {
  return asPath.replace(/\(.*?\)/g, '').match(/\{.*?\}|\d+/g)?.length ?? 0;
}

/** A message for each of many more routes would overflow the buffer of `echo`, and take news of sessions with it. */
const MOST_TRACED_ROUTES = 500;

function stepDebugs(instances: readonly BirdInstance[]): readonly string[] {
  const sessions = instances.flatMap((instance) => sessionOf(instance) ?? []);
  const routes = sessions.reduce((sum, { received, sent }) => sum + received + sent, 0);
  return routes > MOST_TRACED_ROUTES ? [] : ['routes'];
}

export const birdBgp: BirdDialect<BirdBgpSession> = {
  protocol: 'bgp',
  owns: ({ type }) => type === 'BGP',
  table: {
    debugs: ['states', 'events', 'packets'],
    command: PROTOCOLS,
    up: 'established',
    parse: (answer) => parseInstances(answer).flatMap((instance) => sessionOf(instance) ?? []),
    keyOf: ({ name }) => name,
    nameOf: ({ neighbor }) => `session with ${neighbor}`,
    reader,
    isUnbroken: (row, before) => isSameMoment(row.since, before.since),
    usesWallClock: true,
  },
  countdown: /^ +(?:Hold timer|Connect delay|Error wait): +([\d.]+)\/[1-9]/gm,
  stepDebugs,
  steps: [
    {
      stage: 'flooded',
      line: /^(\S+): Got UPDATE/,
      what: ([, name = '']) => `UPDATE received on ${name}`,
    },
    {
      stage: 'computed',
      line: /^\S+ > \w+ \[(best|replaced|sole)\] (\S+)/,
      what: ([, outcome, prefix = '']) =>
        `${outcome === 'sole' ? 'no' : 'a new best'} path to ${prefix}`,
    },
  ],
  timers: {
    [PROTOCOLS]: [
      textTimer('keepalive', /^ +Keepalive timer: +\S+\/(\d+)/gm, SECONDS),
      textTimer('hold', /^ +Hold timer: +\S+\/(\d+)/gm, SECONDS),
    ],
  },
};
