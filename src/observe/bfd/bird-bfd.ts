import { instanceRows, isSameMoment, type BirdDialect } from '../ask/bird-dialect.ts';
import { SECONDS, type Change } from '../ask/dialect.ts';
import { stateNamed } from '../ask/state-names.ts';
import { attempt, Unsupported } from '../unknown-reasons.ts';
import type { BfdSession } from './bfd-reducer.ts';
import type { BfdState } from './bfd.ts';

interface BirdBfdSession extends BfdSession {
  readonly instance: string;
  readonly since: string;
  readonly intervalNs: number;
}

const SESSIONS = 'show bfd sessions';
/** address, interface, state, since, interval, timeout */
const SESSION_ROW = /^(\S+) +(\S+) +(\w+) +(.*?) +([\d.]+) +([\d.]+)$/;
const STATES: Readonly<Record<string, BfdState>> = {
  Up: 'up',
  Init: 'down',
  Down: 'down',
  AdminDown: 'admin-down',
};

function parseSessions(answer: string): readonly BirdBfdSession[] {
  return instanceRows(answer, SESSION_ROW, 'IP address').map(
    ([instance = '', neighbor = '', via = '', state = '', since = '', interval, timeout]) => ({
      name: `${instance} ${neighbor} ${via}`,
      instance,
      neighbor,
      interface: via === '---' ? '' : via,
      state: stateNamed(STATES, state, 'BFD'),
      since,
      intervalNs: Math.round(Number(interval) * SECONDS),
      detectionTimeNs: Math.round(Number(timeout) * SECONDS),
      diagnostic: null,
    }),
  );
}

/** An answer in an unknown format has none here. The table reports it. */
function upSessions(answer: string): readonly BirdBfdSession[] {
  const sessions = attempt(() => parseSessions(answer));
  return sessions instanceof Unsupported ? [] : sessions.filter(({ state }) => state === 'up');
}

function hasFlapped(before: string, after: string): boolean {
  const earlier = new Map(upSessions(before).map(({ name, since }) => [name, since]));
  return upSessions(after).some(
    ({ name, since }) => !isSameMoment(since, earlier.get(name) ?? since),
  );
}

/** BGP and OSPF remove their session as soon as it fails, which dates the failure. */
function changeOf(line: string): Change<BirdBfdSession> | undefined {
  const [, instance, neighbor = ''] = /^(\S+): Session to (\S+) removed/.exec(line) ?? [];
  return instance === undefined ? undefined : { key: `${instance} ${neighbor}`, to: 'down' };
}

export const birdBfd: BirdDialect<BirdBfdSession> = {
  protocol: 'bfd',
  owns: ({ type }) => type === 'BFD',
  table: {
    debugs: ['states', 'events'],
    command: SESSIONS,
    up: 'up',
    parse: parseSessions,
    keyOf: ({ instance, neighbor }) => `${instance} ${neighbor}`,
    nameOf: ({ neighbor }) => `session with ${neighbor}`,
    reader: () => changeOf,
  },
  // BFD has a thread of its own, and only messages of the main thread are echoed
  unlogged: { why: 'BIRD does not report BFD state changes as they happen', hasFlapped },
  steps: [],
  timers: {
    [SESSIONS]: [
      {
        name: 'transmit interval',
        readNs: (text) => upSessions(text).map((row) => row.intervalNs),
      },
      {
        name: 'detection time',
        readNs: (text) => upSessions(text).map((row) => row.detectionTimeNs),
      },
    ],
  },
};
