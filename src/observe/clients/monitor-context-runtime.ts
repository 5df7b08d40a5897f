import type { TimestampConverter } from '../../linux/syscall/clock.ts';
import type { RoutingProtocol, RoutingStep, RoutingTimers } from '../../events/routing-events.ts';
import type { DaemonResponse } from './daemon-session.ts';
import type { NeighborRow } from './dialect.ts';

/** What the follower of one routing daemon gets from the client of the run. */
export interface DaemonMonitorContext {
  readonly stamps: TimestampConverter;
  /** false in a lab that outlives the run, where debugs would stay on */
  readonly mayDebug: boolean;
  now(): number;
  /** Under the fault clock-skew the daemon's wall clock is wrong. */
  isSkewed(): boolean;
  emit(event: RoutingStep | RoutingTimers): void;
  onTable(
    protocol: RoutingProtocol,
    table: DaemonResponse<readonly NeighborRow[]>,
    sinceNs: number,
    isGap: boolean,
  ): void;
  /** A change was not logged: somebody may have turned off the debugs of the node. */
  onUnexplained(): void;
  /** Why the table is unknown, as a phrase that follows the node's name. `undefined`: the table is understood. */
  onUnsupported(protocol: RoutingProtocol, reason: string | undefined): void;
  /** Its log cannot be relied on, so changes are only sure to be found by the next poll. */
  onUnlogged(protocol: RoutingProtocol, reason: string): void;
}
