import { NS_PER_MS } from '../../../../input/scenario/units.ts';
import {
  createTextTimerRule,
  type NeighborRow,
  type RoutingStepRule,
  type TableDialect,
  type RoutingTimerRule,
} from '../dialect.ts';
import type { RoutingProtocol } from '../../../../model/events/routing-protocols.ts';

/** A program that implements a routing protocol, and the control socket that identifies it. */
export interface ProtocolSpeaker {
  readonly socketPattern: RegExp;
  readonly name: string;
}

export const BIRD_SPEAKER: ProtocolSpeaker = { socketPattern: /\/bird[^/]*\.(?:ctl|sock)$/, name: 'BIRD' };

/** Describes how to query one FRR daemon and how to parse its output. */
export interface FrrDialect<Row extends NeighborRow = NeighborRow> {
  readonly daemon: string;
  readonly protocol: RoutingProtocol;
  /** Programs that may run the protocol instead of this daemon. */
  readonly otherSpeakers?: readonly ProtocolSpeaker[];
  /** How to read the neighbor table. Absent if the daemon has no neighbors. */
  readonly table?: TableDialect<Row>;
  /**
   * The debug commands that make the daemon log convergence steps, such as SPF runs. They log a line for each route or
   * LSA, so they are not sent until the lab is ready.
   */
  readonly stepDebugCommands: readonly string[];
  readonly steps: readonly RoutingStepRule[];
  /** The timer rules, by the command whose response contains the timers. */
  readonly timers: Readonly<Record<string, readonly RoutingTimerRule[]>>;
}

/**
 * Creates a rule for the hold time of a queue in `show work-queues`: how long it waits for more work before it runs.
 */
export function createQueueTimerRule(name: string, queue: string): RoutingTimerRule {
  return createTextTimerRule(name, new RegExp(`^. +\\d+ +(\\d+)(?: +\\d+){6} ${queue}`, 'gm'), NS_PER_MS);
}

/**
 * The dialects are tested with FRR 8.4 and 10.3, and are assumed to work with the releases in between. In the source of
 * 10.4 to 10.7, the log messages differ only in suffixes that the patterns ignore.
 */
export function isSupportedFrrVersion(version: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return (major === 8 && minor >= 4) || major === 9 || (major === 10 && minor <= 7);
}

/**
 * Finds a program that runs the protocol of an FRR daemon.
 * @param sockets the paths of a node's listening sockets
 * @returns the program's name and socket, for use in a notice
 */
export function findProtocolSpeaker(sockets: readonly string[], dialect: FrrDialect): string | undefined {
  const { daemon, otherSpeakers = [] } = dialect;
  // The socket name of an OSPF instance contains the instance number.
  const frrSpeaker: ProtocolSpeaker = { socketPattern: new RegExp(`/${daemon}(?:-\\d+)?\\.vty$`), name: daemon };
  for (const { socketPattern, name } of [frrSpeaker, ...otherSpeakers]) {
    const path = sockets.find((each) => socketPattern.test(each));
    if (path !== undefined) return `${name} (${path})`;
  }
  return undefined;
}

/** Explains why a node may have neighbors although its daemon has never responded. */
export function describeUnobservedSpeaker(sockets: readonly string[], dialect: FrrDialect): string | undefined {
  const speaker = findProtocolSpeaker(sockets, dialect);
  return speaker && `runs ${speaker}, but only /run/frr/${dialect.daemon}.vty is observed`;
}
