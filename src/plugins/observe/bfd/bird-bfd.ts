import { NS_PER_S } from '../../../input/scenario/units.ts';
import { parseInstanceRows, isSameSinceTime, type BirdDialect } from '../clients/bird/bird-dialect.ts';
import { parseNeighborState, type NeighborStateChange } from '../clients/dialect.ts';
import { catchUnsupported, UnsupportedStateError } from '../unknown-reasons.ts';
import type { BfdSession } from './bfd-reducer.ts';
import type { BfdState } from './bfd.ts';

interface BirdBfdSession extends BfdSession {
  readonly instance: string;
  readonly since: string;
  readonly intervalNs: number;
}

const SHOW_SESSIONS = 'show bfd sessions';
/** The columns are address, interface, state, since, interval and timeout. */
const SESSION_ROW = /^(\S+) +(\S+) +(\w+) +(.*?) +([\d.]+) +([\d.]+)$/;
const STATES: Readonly<Record<string, BfdState>> = {
  Up: 'up',
  Init: 'down',
  Down: 'down',
  AdminDown: 'admin-down',
};

function parseSessions(response: string): readonly BirdBfdSession[] {
  return parseInstanceRows(response, SESSION_ROW, 'IP address').map(
    ([instance = '', neighbor = '', interfaceName = '', state = '', since = '', interval, timeout]) => ({
      name: `${instance} ${neighbor} ${interfaceName}`,
      instance,
      neighbor,
      interface: interfaceName === '---' ? '' : interfaceName,
      state: parseNeighborState(STATES, state, 'BFD'),
      since,
      intervalNs: Math.round(Number(interval) * NS_PER_S),
      detectionTimeNs: Math.round(Number(timeout) * NS_PER_S),
      diagnostic: null,
    }),
  );
}

/** Returns no sessions for a response in an unknown format. The table parser reports that error. */
function parseUpSessions(response: string): readonly BirdBfdSession[] {
  const sessions = catchUnsupported(() => parseSessions(response));
  return sessions instanceof UnsupportedStateError ? [] : sessions.filter(({ state }) => state === 'up');
}

/** Returns whether a session that is up in both responses went down between them, as its 'Since' column shows. */
function hasFlapped(before: string, after: string): boolean {
  const previousSinceByName = new Map(parseUpSessions(before).map(({ name, since }) => [name, since]));
  return parseUpSessions(after).some(
    ({ name, since }) => !isSameSinceTime(since, previousSinceByName.get(name) ?? since),
  );
}

/** BGP and OSPF remove their BFD session as soon as it fails, so the removal gives the time of the failure. */
function parseLogLine(line: string): NeighborStateChange<BirdBfdSession> | undefined {
  const [, instance, neighbor = ''] = /^(\S+): Session to (\S+) removed/.exec(line) ?? [];
  return instance === undefined ? undefined : { key: `${instance} ${neighbor}`, to: 'down' };
}

/** Describes how to query and parse the BFD sessions of BIRD. */
export const birdBfdDialect: BirdDialect<BirdBfdSession> = {
  protocol: 'bfd',
  matchesInstance: ({ type }) => type === 'BFD',
  table: {
    debugSettings: ['states', 'events'],
    command: SHOW_SESSIONS,
    up: 'up',
    parse: parseSessions,
    getKey: ({ instance, neighbor }) => `${instance} ${neighbor}`,
    formatName: ({ neighbor }) => `session with ${neighbor}`,
    createLogParser: () => parseLogLine,
    hasStayedUp: (row, before) => isSameSinceTime(row.since, before.since),
    usesWallClock: true,
  },
  // BFD runs in a separate thread, and BIRD sends only the main thread's log messages to the control socket.
  unloggedChanges: { reason: 'BIRD does not report BFD state changes as they happen', hasFlapped },
  stepRules: [],
  timerRules: {
    [SHOW_SESSIONS]: [
      {
        name: 'transmit interval',
        parseValuesNs: (text) => parseUpSessions(text).map((row) => row.intervalNs),
      },
      {
        name: 'detection time',
        parseValuesNs: (text) => parseUpSessions(text).map((row) => row.detectionTimeNs),
      },
    ],
  },
};
