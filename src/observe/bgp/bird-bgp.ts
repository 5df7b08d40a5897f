import { networkOf } from '../../ip-prefix.ts';
import {
  fieldOf,
  isSameMoment,
  parseInstances,
  PROTOCOLS,
  type BirdDialect,
  type BirdInstance,
} from '../ask/bird-dialect.ts';
import { SECONDS, textTimer, type Change } from '../ask/dialect.ts';
import { stateNamed } from '../ask/state-names.ts';
import { DEFAULT_VRF, type NeighborRef } from '../peers.ts';
import { Unsupported } from '../unknown-reasons.ts';
import type { BgpSession } from './bgp-reducer.ts';
import type { SessionState } from './bgp.ts';

interface BirdBgpSession extends BgpSession {
  /** when it came up, as BIRD writes it */
  readonly since: string;
}

/** BIRD has 'Passive', 'Close' and 'Down' besides the states of the RFC. */
const STATES: Readonly<Record<string, SessionState>> = {
  Idle: 'idle',
  Connect: 'connect',
  Active: 'active',
  OpenSent: 'opensent',
  OpenConfirm: 'openconfirm',
  Established: 'established',
  Passive: 'active',
  Close: 'idle',
  Down: 'idle',
};

/** Undefined for an instance that listens for a range of neighbours. It is not a session: it spawns them. */
export function neighborOf({ text }: BirdInstance): NeighborRef | undefined {
  const [address, name] = fieldOf(text, 'Neighbor address')?.split('%') ?? [];
  if (address === undefined) return undefined;
  return { address, interface: name, vrf: fieldOf(text, 'VRF') ?? DEFAULT_VRF };
}

function routeCounts(text: string): Pick<BgpSession, 'received' | 'sent'> {
  const total = (counter: RegExp): number =>
    [...text.matchAll(counter)].reduce((sum, [, count]) => sum + Number(count), 0);
  return {
    received: total(/^ +Routes: +(\d+) imported/gm),
    sent: total(/^ +Routes: .* (\d+) exported/gm),
  };
}

function parseSessions(answer: string): readonly BirdBgpSession[] {
  const instances = answer === '' ? [] : parseInstances(answer);
  const ranges = instances.flatMap(({ text }) => fieldOf(text, 'Neighbor range') ?? []);
  return instances.flatMap((instance) => {
    const { name, text } = instance;
    if (fieldOf(text, 'Neighbor range') !== undefined) return [];
    const neighbor = neighborOf(instance);
    if (neighbor?.address === undefined) throw new Unsupported(`shows no neighbor for ${name}`);
    const { address, vrf = '' } = neighbor;
    return {
      name,
      // the names of spawned sessions depend on the order in which the neighbours connect
      target: `${vrf} ${address}`,
      interface: neighbor.interface,
      isDynamic: ranges.some((range) => networkOf(address, Number(range.split('/')[1])) === range),
      neighbor,
      state: stateNamed(STATES, fieldOf(text, 'BGP state') ?? '', 'BGP'),
      since: / up +(.*?) +Established/.exec(text)?.[1] ?? '',
      connection: [address, fieldOf(text, 'Source address')].sort().join(', '),
      reason: fieldOf(text, 'Last error'),
      ...routeCounts(text),
    };
  });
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

/** A message for each of many more routes would overflow the buffer of `echo`, and take news of sessions with it. */
const MOST_TRACED_ROUTES = 500;

function stepDebugs(instances: readonly BirdInstance[]): readonly string[] {
  const sessions = instances.map(({ text }) => routeCounts(text));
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
    parse: parseSessions,
    keyOf: ({ name }) => name,
    nameOf: ({ name, neighbor }) => `session with ${neighbor.address ?? name}`,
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
