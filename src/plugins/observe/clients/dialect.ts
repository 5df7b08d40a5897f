import type { RoutingStage } from '../../../model/events/routing-events.ts';
import { isMap } from '../../../base/collections/is-map.ts';
import { UnsupportedStateError } from '../unknown-reasons.ts';
import { parseJsonDocuments } from './parse-json.ts';

/** A neighbor or session in a daemon's table. */
export interface NeighborRow {
  readonly state: string;
  /** The daemon's description of why it last went down. */
  readonly reason?: string | undefined;
  /** A lower bound for the time spent in the current state. */
  readonly uptimeNs?: number | undefined;
}

/** Describes how to read a daemon's neighbor table, and the log lines that change it. */
export interface TableDialect<Row extends NeighborRow> {
  readonly debugSettings: readonly string[];
  readonly command: string;
  /** The state of a neighbor that is fully up. */
  readonly up: Row['state'];
  /**
   * Parses the response to `command`. Returns undefined if the text has another format.
   * @throws UnsupportedStateError for an unknown state or construct
   */
  parse(text: string): readonly Row[] | undefined;
  /** Returns the key by which the log identifies the row. */
  getKey(row: Row): string;
  /** Distinguishes rows that have the same key in the log, such as one address in two VRFs. Defaults to the key. */
  getId?(row: Row): string;
  /** Returns a readable name, such as 'neighbor 10.0.0.2 on eth1'. */
  formatName(row: Row): string;
  /** Creates a parser for the lines of one log. It must get the lines in order. */
  createLogParser(): (line: string, tNs: number) => NeighborStateChange<Row> | undefined;
  /** Completes `row`, which already has the new state, for daemons whose log lines contain more than the state. */
  applyChange?(row: Row, before: Row | undefined, change: NeighborStateChange<Row>): Row;
  /** Adds the details that only the log provides to a row from a response. */
  mergeLogDetails?(row: Row, before: Row): Row;
  /**
   * Returns whether `row` proves that the neighbor has stayed up for the given duration. `before` is the neighbor's row
   * from an earlier response. Returns undefined if the row has no such information.
   */
  hasStayedUp?(row: Row, before: Row, durationNs: number): boolean | undefined;
  /** The maximum amount by which rounding reduces `uptimeNs`. */
  readonly uptimeErrorNs?: number;
  /** True if the reported uptime jumps with the daemon's wall clock. */
  readonly usesWallClock?: boolean;
}

/** A change to the table, as parsed from a log line. */
export interface NeighborStateChange<Row extends NeighborRow> {
  /** Absent if the line does not identify the row. The next response then shows which row changed. */
  readonly key?: string;
  readonly from?: Row['state'];
  /** 'none' means that the row was removed. */
  readonly to: Row['state'] | 'none';
  readonly reason?: string | undefined;
}

/** Recognizes a convergence step, such as an SPF run, in a daemon's log. */
export interface RoutingStepRule {
  readonly stage: RoutingStage;
  readonly linePattern: RegExp;
  describe(match: RegExpExecArray): string;
  /** Returns the step's duration, for a line that is logged when the step ends. */
  getDurationNs?(match: RegExpExecArray): number;
}

/** Extracts the configured values of one protocol timer from a daemon's response. */
export interface RoutingTimerRule {
  readonly name: string;
  parseValuesNs(response: string): readonly number[];
}

/**
 * Returns whether a neighbor's uptime is at least the given duration. Returns undefined if the table shows no uptime.
 */
export function hasMinUptime({ uptimeNs }: NeighborRow, _before: NeighborRow, durationNs: number): boolean | undefined {
  return uptimeNs === undefined ? undefined : uptimeNs >= durationNs;
}

/**
 * Creates a rule for a timer in a text response. Each match of the global pattern gives one value: the product of its
 * capture groups.
 */
export function createTextTimerRule(name: string, pattern: RegExp, unitNs: number): RoutingTimerRule {
  const parseValuesNs = (response: string): readonly number[] =>
    [...response.matchAll(pattern)].map(([, ...factors]) =>
      factors.reduce((product, factor) => product * Number(factor), unitNs),
    );
  return { name, parseValuesNs };
}

/**
 * Creates a rule for a timer that is a member of a JSON response, at any depth. It skips objects that `isIncluded`
 * rejects.
 */
export function createJsonTimerRule(
  name: string,
  member: string,
  unitNs: number,
  isIncluded: (owner: Readonly<Record<string, unknown>>) => boolean = () => true,
): RoutingTimerRule {
  const find = (json: unknown): readonly number[] => {
    if (!isMap(json)) return Array.isArray(json) ? json.flatMap(find) : [];
    const value = json[member];
    if (typeof value !== 'number') return Object.values(json).flatMap(find);
    return isIncluded(json) ? [value * unitNs] : [];
  };
  return { name, parseValuesNs: (response) => find(parseJsonDocuments(response)) };
}

/**
 * Translates a state name from a daemon's table. State names in log lines need no validation, because the table is read
 * after each line.
 * @throws UnsupportedStateError for a name that is not in `states`
 */
export function parseNeighborState<State>(
  states: Readonly<Record<string, State>>,
  name: string,
  protocol: string,
): State {
  if (!Object.hasOwn(states, name)) {
    throw new UnsupportedStateError(`reports the unknown ${protocol} state '${name}'`);
  }
  return states[name]!;
}
