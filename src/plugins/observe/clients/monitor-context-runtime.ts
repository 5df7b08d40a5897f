import type { TimestampConverter } from '../../../base/linux/syscall/clock.ts';
import type { RoutingStep, RoutingTimers } from '../../../model/events/routing-events.ts';
import type { NeighborRow } from './dialect.ts';
import type { QueryWatch } from './query-watch.ts';
import type { NeighborTableListener } from './neighbor-history.ts';
import type { RoutingProtocol } from '../../../model/events/routing-protocols.ts';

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
  emitStep(protocol: RoutingProtocol, step: Pick<RoutingStep, 'stage' | 'what' | 'since'>): void;
  emitTimers(protocol: RoutingProtocol, timers: RoutingTimers['timers']): void;
  /** Returns the callbacks that pass a protocol's neighbor table on to the observers. */
  createTableListener(protocol: RoutingProtocol): Omit<NeighborTableListener<NeighborRow>, 'onNeighborUpOrDown'>;
  /** Called when the log is not reliable, so a change may only be found by the next poll. */
  onLogUnavailable(protocol: RoutingProtocol, reason: string): void;
}
