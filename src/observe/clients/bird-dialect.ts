import type { RoutingProtocol } from '../../events/routing-events.ts';
import { UnsupportedStateError } from '../unknown-reasons.ts';
import type { BirdTickRule } from './bird-tick-finder.ts';
import type { NeighborRow, RoutingStepRule, TableDialect, RoutingTimerRule } from './dialect.ts';

export const SHOW_PROTOCOLS = 'show protocols all';

/** What BIRD calls a protocol: one BGP session, one OSPF process. */
export interface BirdInstance {
  readonly name: string;
  /** 'BGP', 'OSPF', 'Kernel' */
  readonly type: string;
  /** its part of the answer to PROTOCOLS */
  readonly text: string;
}

/** How one protocol of BIRD is made to talk, and what its words mean. Commands are given for each instance, with its name. */
export interface BirdDialect<Row extends NeighborRow = NeighborRow> {
  readonly protocol: RoutingProtocol;
  owns(instance: BirdInstance): boolean;
  /** Its `debugs` are flags of the command `debug`. */
  readonly table: TableDialect<Row>;
  /** of a protocol whose messages do not tell every change */
  readonly unlogged?: {
    readonly why: string;
    /** Did a neighbour go and come back between two answers? */
    hasFlapped(before: string, after: string): boolean;
  };
  /** Finds in its table the seconds that are left of timers which change a neighbour's state. */
  readonly countdown?: RegExp;
  /** Finds neighbours of this protocol that chaos cannot follow, in the last answer to the table command of another protocol. */
  hiddenIn?(getResponse: (protocol: RoutingProtocol) => string): string | undefined;
  readonly tick?: BirdTickRule;
  /** the flags that its steps need on top */
  stepDebugs?(instances: readonly BirdInstance[]): readonly string[];
  readonly steps: readonly RoutingStepRule[];
  readonly timers: Readonly<Record<string, readonly RoutingTimerRule[]>>;
}

export function parseBirdInstances(response: string): readonly BirdInstance[] {
  return response.split(/\n(?=\S)/).map((text) => {
    const [name = '', type = ''] = text.split(/\s+/, 2);
    return { name, type, text };
  });
}

/** Of 'uplink: Started', and of a channel's 'uplink.ipv4 > added'. */
export function parseInstanceName(message: string): string | undefined {
  return /^(\S+?)(?::|\.[\w-]+ [<>]) /.exec(message)?.[1];
}

/**
 * The rows of tables that each stand under 'instance:', as that name and the groups of `row`.
 *
 * @param heading the title of the first column
 * @throws Unsupported for a line that is neither a row nor a heading
 */
export function parseInstanceRows(
  response: string,
  row: RegExp,
  heading: string,
): readonly (readonly string[])[] {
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

/** The value of an indented line 'Label: value'. */
export function readBirdField(text: string, label: string): string | undefined {
  return new RegExp(`^\\s+${label}:(.*)`, 'm').exec(text)?.[1]?.trim();
}

/** BIRD works out its column 'Since' anew for each answer, from two clocks. */
const SINCE_JITTER_MS = 250;

/** Do two values of the column 'Since' mean the same moment? Its format is the configuration's to choose. */
export function isSameSinceTime(a: string, b: string): boolean {
  const toMs = (since: string): number => Date.parse(`1970-01-01T${since.replace(/.* /, '')}Z`);
  return a === b || Math.abs(toMs(a) - toMs(b)) < SINCE_JITTER_MS;
}
