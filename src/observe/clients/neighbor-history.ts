import { groupBy } from '../../collections/group-by.ts';
import { ROUTING_RESOLUTION_NS } from '../time-resolution.ts';
import {
  catchUnsupported,
  createUnknownFormatError,
  UnsupportedStateError,
} from '../unknown-reasons.ts';
import { FlapDetector } from './flap-detector.ts';
import type { DaemonResponse } from './daemon-session.ts';
import type { NeighborStateChange, NeighborRow, TableDialect } from './dialect.ts';

export interface NeighborTableListener<Row> {
  /** In order of time. `isGap`: changes may be missed until the next table, whereas a silent daemon's log tells them later. */
  onTable(table: DaemonResponse<readonly Row[]>, sinceNs: number, isGap: boolean): void;
  /** A neighbour came or went without a line. */
  onUnexplained(): void;
  /** Why the table is unknown. `undefined`: the last answer was understood. */
  onUnsupported(reason: string | undefined): void;
  /** A neighbour went or came fully up, at a moment that the daemon has stamped. */
  onDetected(description: string, sinceNs: number): void;
}

type TimedNeighborChange<Row extends NeighborRow> = NeighborStateChange<Row> & {
  readonly tNs: number;
};

/**
 * The history of one daemon's neighbour table. Lines of its log say when something changed; the answer that follows them
 * supplies what lines leave out, and checks them. Where the two disagree, the table was unknown.
 */
export class NeighborHistory<Row extends NeighborRow> {
  readonly #dialect: TableDialect<Row>;
  readonly #listener: NeighborTableListener<Row>;
  readonly #flapDetector: FlapDetector<Row>;
  #parseLine: (line: string, tNs: number) => NeighborStateChange<Row> | undefined;
  #rows: readonly Row[] = [];
  /** logged before the open question, and since */
  #beforeQuery: TimedNeighborChange<Row>[] = [];
  #sinceQuery: TimedNeighborChange<Row>[] = [];
  /** Changes that name no row wait for an answer that nothing overtook. */
  #unassigned: TimedNeighborChange<Row>[] = [];
  #queriedNs = 0;
  #reportedNs = -Infinity;
  #respondedNs = -Infinity;
  /** The rows, and the lines since, are all that has happened. */
  #isKnown = false;
  #isSilent = false;
  #lostSinceNs: number | undefined;
  #needsRecheck = false;
  /** false: changes are found by asking, and dated when they are found */
  isLogged = true;
  /** true: the daemon's wall clock may jump */
  isSkewed = false;

  constructor(dialect: TableDialect<Row>, listener: NeighborTableListener<Row>) {
    this.#dialect = dialect;
    this.#listener = listener;
    this.#flapDetector = new FlapDetector(dialect);
    this.#parseLine = dialect.createLogParser();
  }

  get needsQuery(): boolean {
    return this.#sinceQuery.length > 0 || this.#needsRecheck || this.#lostSinceNs !== undefined;
  }

  onLine(line: string, tNs: number): void {
    const change = this.#parseLine(line, tNs);
    if (change !== undefined) this.#sinceQuery.push({ ...change, tNs });
  }

  /** Lines are missing after the one of `sinceNs`. */
  onLoss(sinceNs: number): void {
    this.#lostSinceNs ??= Math.max(sinceNs, this.#reportedNs);
  }

  onQuerySent(tNs: number): void {
    this.#queriedNs = tNs;
    this.#beforeQuery.push(...this.#sinceQuery.splice(0));
  }

  /** All lines that have arrived by now must have been given to `onLine`. */
  onResponse(text: string, tNs: number): void {
    const response =
      catchUnsupported(() => this.#dialect.parse(text)) ??
      createUnknownFormatError(this.#dialect.command);
    if (response instanceof UnsupportedStateError)
      return this.onUnsupported(response.message, this.#queriedNs);
    this.#listener.onUnsupported(undefined);
    this.#recoverFromLoss(response, tNs);
    this.#replay(this.#beforeQuery.splice(0), response);
    // the answer may be older or newer than these lines
    if (this.#sinceQuery.length > 0) return;
    const isUnexpected = this.#isKnown && this.#isUnexpected(response);
    // a daemon flushes its log when it next waits, which may be just after it has answered
    this.#needsRecheck = isUnexpected && !this.#needsRecheck;
    if (this.#needsRecheck) return;
    if (isUnexpected) this.#onUnexplained();
    this.#accept(response, tNs);
    this.#flapDetector.onResponse(response, tNs);
    this.#respondedNs = tNs;
  }

  /** The router has neighbours that cannot be followed. */
  onUnsupported(reason: string, sinceNs: number): void {
    this.#listener.onUnsupported(reason);
    this.flush();
    this.#report(null, sinceNs);
  }

  /** The daemon has not answered a question of `sinceNs`. */
  onSilence(sinceNs: number): void {
    this.flush();
    this.#report(null, sinceNs, !this.#isKnown || !this.isLogged);
  }

  onDown(tNs: number): void {
    this.flush();
    this.#listener.onUnsupported(undefined);
    this.#rows = [];
    this.#parseLine = this.#dialect.createLogParser();
    this.#report('down', tNs);
  }

  /** No answer will come: tells what the lines alone say. */
  flush(): void {
    if (this.#needsRecheck) this.#markUnknown(this.#reportedNs);
    if (this.#lostSinceNs !== undefined) this.#markUnknown(this.#lostSinceNs);
    this.#replay([...this.#beforeQuery.splice(0), ...this.#sinceQuery.splice(0)], []);
    const unplaced = this.#unassigned.splice(0).find((change) => this.#involvesUpState(change));
    if (unplaced !== undefined) this.#markUnknown(unplaced.tNs);
    this.#needsRecheck = false;
    this.#lostSinceNs = undefined;
  }

  get #trustsUptime(): boolean {
    return !(this.isSkewed && this.#dialect.usesWallClock === true);
  }

  #hasFlapped(response: readonly Row[]): boolean {
    return this.#trustsUptime && this.#flapDetector.hasFlapped(response, this.#queriedNs);
  }

  #isUnexpected(response: readonly Row[]): boolean {
    if (this.#unassigned.some((change) => this.#involvesUpState(change))) return false;
    return (this.isLogged && !this.#hasSameUp(response)) || this.#hasFlapped(response);
  }

  /** Does a line start from a state that its row was not in? One that the last answer overtook may. */
  #skipsAChange(change: TimedNeighborChange<Row>, before: Row | undefined): boolean {
    if (change.from === undefined || change.tNs <= this.#respondedNs) return false;
    if (
      !this.#involvesUpState(change) ||
      this.#unassigned.some((each) => this.#involvesUpState(each))
    )
      return false;
    return (change.from === this.#dialect.up) !== (before?.state === this.#dialect.up);
  }

  #onUnexplained(): void {
    this.#markUnknown(this.#reportedNs);
    this.#listener.onUnexplained();
  }

  /** Takes an answer for the table, dated by the lines that named no row. */
  #accept(response: readonly Row[], tNs: number): void {
    const unplaced = this.#unassigned.splice(0);
    const major = unplaced.filter((change) => this.#involvesUpState(change));
    const [first, last] = [major[0], major.at(-1) ?? unplaced.at(-1)];
    if (
      first &&
      last &&
      (last.tNs - first.tNs > ROUTING_RESOLUTION_NS || this.#hasFlapped(response))
    ) {
      this.#markUnknown(first.tNs);
    }
    const rows = this.#mergeLogDetails(response);
    if (!this.#isKnown) return this.#report(rows, tNs);
    if (first !== undefined) this.#detect(rows, first);
    this.#report(rows, this.#isSilent ? tNs : (last?.tNs ?? this.#queriedNs));
  }

  /** Lost lines do no harm if the answer proves that no neighbour came or went meanwhile. */
  #recoverFromLoss(response: readonly Row[], tNs: number): void {
    const sinceNs = this.#lostSinceNs;
    if (sinceNs === undefined) return;
    this.#lostSinceNs = undefined;
    const earlier = this.#beforeQuery.filter((change) => change.tNs <= sinceNs);
    this.#replay(this.#beforeQuery.splice(0, earlier.length), response);
    const before = this.#upRows(this.#rows);
    const forNs = tNs - sinceNs - ROUTING_RESOLUTION_NS;
    const hasStayedUp = ([key, row]: readonly [string, Row]): boolean =>
      forNs <= 0 ||
      (this.#trustsUptime && this.#dialect.hasStayedUp?.(row, before.get(key)!, forNs) === true);
    if (!this.#hasSameUp(response) || ![...this.#upRows(response)].every(hasStayedUp)) {
      this.#markUnknown(sinceNs);
    }
  }

  #replay(changes: readonly TimedNeighborChange<Row>[], response: readonly Row[]): void {
    if (!this.#isKnown) return;
    for (const change of changes) {
      const matchesKey = (row: Row): boolean => this.#dialect.keyOf(row) === change.key;
      const [before, ...duplicatesBefore] = this.#rows.filter(matchesKey);
      const [after, ...duplicatesAfter] = response.filter(matchesKey);
      const details = after ?? before;
      if (details === undefined || duplicatesBefore.length + duplicatesAfter.length > 0) {
        this.#unassigned.push(change);
        continue;
      }
      if (this.#skipsAChange(change, before)) return this.#onUnexplained();
      if (this.#involvesUpState(change)) this.#flapDetector.onChange(this.#dialect.keyOf(details));
      const rows = this.#rows.filter((row) => row !== before);
      if (change.to !== 'none') {
        const row = { ...details, state: change.to, reason: change.reason };
        rows.push(this.#dialect.applyChange?.(row, before, change) ?? row);
      }
      this.#detect(rows, change);
      this.#report(rows, change.tNs);
    }
  }

  #mergeLogDetails(response: readonly Row[]): readonly Row[] {
    if (!this.#isKnown || !this.isLogged) return response;
    const known = groupBy(this.#rows, (row) => this.#dialect.keyOf(row));
    return response.map((row) => {
      const [before, duplicate] = known.get(this.#dialect.keyOf(row)) ?? [];
      return before && !duplicate ? (this.#dialect.mergeLogDetails?.(row, before) ?? row) : row;
    });
  }

  #detect(rows: readonly Row[], { tNs, reason }: TimedNeighborChange<Row>): void {
    const [before, after] = [this.#upRows(this.#rows), this.#upRows(rows)];
    const notify = (row: Row, description: string): void => {
      this.#listener.onDetected(`${this.#dialect.nameOf(row)} ${description}`, tNs);
    };
    const downMessage = reason === undefined ? 'went down' : `went down: ${reason}`;
    for (const [key, row] of before) if (!after.has(key)) notify(row, downMessage);
    for (const [key, row] of after) if (!before.has(key)) notify(row, 'came up');
  }

  #involvesUpState({ from, to }: NeighborStateChange<Row>): boolean {
    return from === this.#dialect.up || to === this.#dialect.up;
  }

  #upRows(rows: readonly Row[]): ReadonlyMap<string, Row> {
    const up = rows.filter(({ state }) => state === this.#dialect.up);
    return new Map(up.map((row) => [this.#dialect.idOf?.(row) ?? this.#dialect.keyOf(row), row]));
  }

  #hasSameUp(response: readonly Row[]): boolean {
    const [before, after] = [this.#upRows(this.#rows), this.#upRows(response)];
    return before.size === after.size && [...before.keys()].every((key) => after.has(key));
  }

  #markUnknown(sinceNs: number): void {
    if (this.#isKnown) this.#report(null, sinceNs);
  }

  #report(
    table: DaemonResponse<readonly Row[]>,
    sinceNs: number,
    isGap: boolean = table === null,
  ): void {
    this.#isKnown = !isGap;
    this.#isSilent = table === null;
    if (isGap || table === 'down') this.#flapDetector.clear();
    if (table !== null && table !== 'down') this.#rows = table;
    this.#reportedNs = Math.max(this.#reportedNs, sinceNs);
    this.#listener.onTable(table, this.#reportedNs, isGap);
  }
}
