import type { RoutingProtocol } from '../../events/routing-events.ts';
import {
  NS_PER_MILLISECOND,
  createTextTimerRule,
  type NeighborRow,
  type RoutingStepRule,
  type TableDialect,
  type RoutingTimerRule,
} from './dialect.ts';

/** A program that speaks a protocol, and the control socket that gives it away. */
export interface ProtocolSpeaker {
  readonly socket: RegExp;
  readonly name: string;
}

export const BIRD_SPEAKER: ProtocolSpeaker = { socket: /\/bird[^/]*\.(?:ctl|sock)$/, name: 'BIRD' };

/** How one daemon of FRR is made to talk, and what its words mean. */
export interface FrrDialect<Row extends NeighborRow = NeighborRow> {
  readonly daemon: string;
  readonly protocol: RoutingProtocol;
  /** Programs that may speak the protocol in place of this daemon. */
  readonly otherSpeakers?: readonly ProtocolSpeaker[];
  /** absent: it has no neighbours */
  readonly table?: TableDialect<Row>;
  /** These write a line for each route or LSA, so they stay off until the lab has come up. */
  readonly stepDebugs: readonly string[];
  readonly steps: readonly RoutingStepRule[];
  /** by the command whose answer has them */
  readonly timers: Readonly<Record<string, readonly RoutingTimerRule[]>>;
}

/** How long a queue of `show work-queues` waits for more work before it runs. */
export function createQueueTimerRule(name: string, queue: string): RoutingTimerRule {
  return createTextTimerRule(
    name,
    new RegExp(`^. +\\d+ +(\\d+)(?: +\\d+){6} ${queue}`, 'gm'),
    NS_PER_MILLISECOND,
  );
}

/** Dialects are tested with FRR 8.4 and 10.3, and trusted for the releases between. */
export function isSupportedFrrVersion(version: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return (major === 8 && minor >= 4) || major === 9 || (major === 10 && minor <= 3);
}
