import type { TimestampConverter } from '../../../base/linux/syscall/clock.ts';
import type { RoutingProtocol, RoutingStep, RoutingTimers } from '../../../model/events/routing-events.ts';
import type { DaemonResponse } from './daemon-session.ts';
import type { NeighborRow } from './dialect.ts';
import type { QueryWatch } from './query-watch.ts';

/** The clock, settings and callbacks that the monitor of one routing daemon needs. */
export interface DaemonMonitorContext {
  readonly timestampConverter: TimestampConverter;
  /**
   * Whether chaos may enable the daemon's debug logging. False in a lab that outlives the run, where the logging would
   * stay enabled.
   */
  readonly canEnableDebugLogging: boolean;
  now(): number;
  /** Returns the tracker for the daemon's queries. */
  watchQueries(onSilent: (sinceNs: number) => void): QueryWatch;
  /** Returns whether a fault or the node has changed the daemon's wall clock. */
  isClockSkewed(): boolean;
  emit(event: RoutingStep | RoutingTimers): void;
  onTable(
    protocol: RoutingProtocol,
    table: DaemonResponse<readonly NeighborRow[]>,
    sinceNs: number,
    isGap: boolean,
    isUnchanged: boolean,
  ): void;
  /** Called when a change was not logged. The node's debug settings may have been turned off. */
  onUnloggedChange(): void;
  /**
   * Reports why the neighbor table is unknown. The reason is a phrase that follows the node's name in a message.
   * `undefined` means that the table was parsed.
   */
  onUnsupported(protocol: RoutingProtocol, reason: string | undefined): void;
  /** Called when the log is not reliable, so a change may only be found by the next poll. */
  onLogUnavailable(protocol: RoutingProtocol, reason: string): void;
}
