import type { RoutingStage } from '../../events/routing-events.ts';
import { isMap } from '../../scenario/is-map.ts';
import { parseJsonDocuments } from './parse-json.ts';

/** A neighbour or session in the table of a daemon. */
export interface NeighborRow {
  readonly state: string;
  /** why it last went down, in words */
  readonly reason?: string | undefined;
  /** It has been in its state for at least this long. */
  readonly uptimeNs?: number | undefined;
}

export interface TableDialect<Row extends NeighborRow> {
  readonly debugs: readonly string[];
  readonly command: string;
  /** the state of a neighbour that is fully up */
  readonly up: Row['state'];
  /**
   * undefined: this is no such answer
   *
   * @throws Unsupported
   */
  parse(text: string): readonly Row[] | undefined;
  /** as the log names the row */
  keyOf(row: Row): string;
  /** Tells rows apart that the log names alike, such as one address in two VRFs. Default: `keyOf`. */
  idOf?(row: Row): string;
  /** as people do: 'neighbour 10.0.0.2 on eth1' */
  nameOf(row: Row): string;
  /** A reader for the lines of one log, in order. */
  createLogParser(): (line: string, tNs: number) => NeighborStateChange<Row> | undefined;
  /** For daemons whose lines say more than the next state: completes `row`, which is in that state already. */
  applyChange?(row: Row, before: Row | undefined, change: NeighborStateChange<Row>): Row;
  /** Adds to a row of an answer what only the log tells. */
  mergeLogDetails?(row: Row, before: Row): Row;
  /** Does a row prove that it has been up for all of the last `forNs`, since it was `before`? Undefined: it does not say. */
  hasStayedUp?(row: Row, before: Row, forNs: number): boolean | undefined;
  /** how far rounding may put `uptimeNs` below the truth */
  readonly uptimeErrorNs?: number;
  /** true: what `isUnbroken` reads jumps with the daemon's wall clock */
  readonly usesWallClock?: boolean;
}

/** What a line of the log says about the table. */
export interface NeighborStateChange<Row extends NeighborRow> {
  /** absent: the line does not say of which row, and only the next answer does */
  readonly key?: string;
  readonly from?: Row['state'];
  /** 'none': the row is gone */
  readonly to: Row['state'] | 'none';
  readonly reason?: string | undefined;
}

export interface RoutingStepRule {
  readonly stage: RoutingStage;
  readonly line: RegExp;
  what(match: RegExpExecArray): string;
  /** of a line that is written when the step is over */
  tookNs?(match: RegExpExecArray): number;
}

export interface RoutingTimerRule {
  readonly name: string;
  readNs(response: string): readonly number[];
}

export const NS_PER_MILLISECOND = 1e6;
export const NS_PER_SECOND = 1e9;

/** The `isUnbroken` of tables that show an uptime. */
export function hasMinUptime(
  { uptimeNs }: NeighborRow,
  _before: NeighborRow,
  forNs: number,
): boolean | undefined {
  return uptimeNs === undefined ? undefined : uptimeNs >= forNs;
}

/** A timer whose values are the products of the groups of a global pattern. */
export function createTextTimerRule(
  name: string,
  pattern: RegExp,
  unitNs: number,
): RoutingTimerRule {
  const readNs = (response: string): readonly number[] =>
    [...response.matchAll(pattern)].map(([, ...factors]) =>
      factors.reduce((product, factor) => product * Number(factor), unitNs),
    );
  return { name, readNs };
}

/** A timer that is a member of a JSON answer, at any depth; objects that `counts` refuses are passed over. */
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
  return { name, readNs: (response) => find(parseJsonDocuments(response)) };
}
