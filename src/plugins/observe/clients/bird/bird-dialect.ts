import { UnsupportedStateError } from '../../unknown-reasons.ts';
import type { BirdTickRule } from './bird-tick-finder.ts';
import type { NeighborRow, RoutingStepRule, TableDialect, RoutingTimerRule } from '../dialect.ts';
import type { RoutingProtocol } from '../../../../model/events/routing-protocols.ts';

export const SHOW_PROTOCOLS = 'show protocols all';

/** A protocol instance in BIRD, such as one BGP session or one OSPF process. */
export interface BirdInstance {
  readonly name: string;
  /** For example 'BGP', 'OSPF' or 'Kernel'. */
  readonly type: string;
  /** The instance's section of the response to `SHOW_PROTOCOLS`. */
  readonly text: string;
}

/**
 * Describes how to query one BIRD protocol and how to parse its output. Each command is sent once per instance, with
 * the instance name appended.
 */
export interface BirdDialect<Row extends NeighborRow = NeighborRow> {
  readonly protocol: RoutingProtocol;
  matchesInstance(instance: BirdInstance): boolean;
  /** How to read the neighbor table. Its debug settings are flags for BIRD's `debug` command. */
  readonly table: TableDialect<Row>;
  /** Set if the protocol does not log every state change. */
  readonly unloggedChanges?: {
    readonly reason: string;
    /** Returns whether a neighbor went down and came back between two responses. */
    hasFlapped(before: string, after: string): boolean;
  };
  /**
   * Matches the remaining seconds of a timer in the table, such as the hold timer. A neighbor changes state when such a
   * timer expires.
   */
  readonly countdownPattern?: RegExp;
  /**
   * Checks whether this protocol has neighbors that chaos cannot observe, using the last table response of another
   * protocol. Returns an explanation if it does.
   */
  describeUnobservedNeighbors?(getResponse: (protocol: RoutingProtocol) => string): string | undefined;
  /** Set if the protocol does its work on a timer that fires once per second, which BIRD calls a tick. */
  readonly tickRule?: BirdTickRule;
  /** Returns the additional debug flags that make BIRD log convergence steps, such as SPF runs. */
  getStepDebugFlags?(instances: readonly BirdInstance[]): readonly string[];
  readonly stepRules: readonly RoutingStepRule[];
  readonly timerRules: Readonly<Record<string, readonly RoutingTimerRule[]>>;
}

export function parseBirdInstances(response: string): readonly BirdInstance[] {
  return response.split(/\n(?=\S)/).map((text) => {
    const [name = '', type = ''] = text.split(/\s+/, 2);
    return { name, type, text };
  });
}

/** Extracts the instance name from a message such as 'uplink: Started', or 'uplink.ipv4 > added' for a channel. */
export function parseInstanceName(message: string): string | undefined {
  return /^(\S+?)(?::|\.[\w-]+ [<>]) /.exec(message)?.[1];
}

/**
 * Parses tables that each follow an 'instance:' line. Each row is the instance name, followed by the capture groups of
 * `row`.
 * @param heading the title of the first column
 * @throws UnsupportedStateError for a line that is neither a row nor a heading
 */
export function parseInstanceRows(response: string, row: RegExp, heading: string): readonly (readonly string[])[] {
  let instance = '';
  return response.split('\n').flatMap((line) => {
    const match = row.exec(line);
    if (match !== null) return [[instance, ...match.slice(1)]];
    const [, name] = /^(\S+):(?: is not up)?$/.exec(line) ?? [];
    if (name !== undefined) instance = name;
    else if (line.trim() !== '' && !line.startsWith(heading)) {
      throw new UnsupportedStateError(`lists a neighbor of ${instance} in an unknown format`);
    }
    return [];
  });
}

/** Returns the value of an indented 'Label: value' line. */
export function readBirdField(text: string, label: string): string | undefined {
  return new RegExp(`^\\s+${label}:(.*)`, 'm').exec(text)?.[1]?.trim();
}

/** BIRD recomputes the 'Since' column from two clocks for each response, so the value varies slightly. */
const SINCE_JITTER_MS = 250;

/** Returns whether two values of the 'Since' column mean the same time. The format depends on BIRD's configuration. */
export function isSameSinceTime(a: string, b: string): boolean {
  const toMs = (since: string): number => Date.parse(`1970-01-01T${since.replace(/.* /, '')}Z`);
  return a === b || Math.abs(toMs(a) - toMs(b)) < SINCE_JITTER_MS;
}
