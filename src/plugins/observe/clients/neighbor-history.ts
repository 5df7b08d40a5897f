import { ROUTING_RESOLUTION_NS } from '../time-resolution.ts';
import { catchUnsupported, createUnknownFormatError, UnsupportedStateError } from '../unknown-reasons.ts';
import { FlapDetector } from './flap-detector.ts';
import type { DaemonResponse } from './daemon-session.ts';
import type { NeighborStateChange, NeighborRow, TableDialect } from './dialect.ts';

export interface NeighborTableListener<Row> {
  /**
   * Receives each version of the neighbor table, in chronological order. `isGap` means that changes may be missed until
   * the next table. An unresponsive daemon alone causes no gap, because its log reports the changes later.
   * `isUnchanged` means that the daemon was unresponsive until this table, and that no neighbor changed in that time.
   */
  onTable(table: DaemonResponse<readonly Row[]>, sinceNs: number, isGap: boolean, isUnchanged: boolean): void;
  /** Called when a neighbor came up or went down without a log line. The debug settings may have been turned off. */
  onUnloggedChange(): void;
  /** Reports why the table is unknown, in a phrase that follows the node's name. `undefined` means it was parsed. */
  onUnsupported(reason: string | undefined): void;
  /** Called when a neighbor went down or came fully up, with the daemon's timestamp. */
  onNeighborUpOrDown(description: string, sinceNs: number): void;
}

type TimedNeighborChange<Row extends NeighborRow> = NeighborStateChange<Row> & {
  readonly tNs: number;
};

/**
 * Reconstructs the history of one daemon's neighbor table. Log lines give the time of each change. The next response
 * adds the missing details and verifies the lines. If the two disagree, the table is reported as unknown for that
 * period.
 */
export class NeighborHistory<Row extends NeighborRow> {
  readonly #dialect: TableDialect<Row>;
  readonly #listener: NeighborTableListener<Row>;
  readonly #flapDetector: FlapDetector<Row>;
  #parseLine: (line: string, tNs: number) => NeighborStateChange<Row> | undefined;
  #rows: readonly Row[] = [];
  /** The changes that were logged before the pending query was sent, and those logged after it. */
  #changesBeforeQuery: TimedNeighborChange<Row>[] = [];
  #changesSinceQuery: TimedNeighborChange<Row>[] = [];
  /**
   * Logged changes that could not be matched to a row. They are resolved by the next query during which no further
   * change is logged.
   */
  #unassignedChanges: TimedNeighborChange<Row>[] = [];
  #queriedNs = 0;
  #reportedNs = -Infinity;
  #respondedNs = -Infinity;
  /** Whether the stored rows plus the later log lines describe the table completely. */
  #isKnown = false;
  /** Whether the last report had no table. */
  #isUnresponsive = false;
  /** Set while only the daemon's silence has made a known table unknown. */
  #isOnlySilent = false;
  #lostSinceNs: number | undefined;
  /** Set after a first response that the log does not explain. A second one counts as an unlogged change. */
  #isRechecking = false;
  /** False if the log cannot be used. Changes are then found only by polling, and are timestamped at the poll. */
  hasReliableLog = true;
  /** True if the daemon's wall clock may jump. */
  isClockSkewed = false;

  constructor(dialect: TableDialect<Row>, listener: NeighborTableListener<Row>) {
    this.#dialect = dialect;
    this.#listener = listener;
    this.#flapDetector = new FlapDetector(dialect);
    this.#parseLine = dialect.createLogParser();
  }

  get needsQuery(): boolean {
    return this.#changesSinceQuery.length > 0 || this.#isRechecking || this.#lostSinceNs !== undefined;
  }

  onLine(line: string, tNs: number): void {
    const change = this.#parseLine(line, tNs);
    if (change !== undefined) this.#changesSinceQuery.push({ ...change, tNs });
  }

  /** Records that log lines were lost after the line at `sinceNs`. */
  onLogLinesLost(sinceNs: number): void {
    this.#lostSinceNs ??= Math.max(sinceNs, this.#reportedNs);
  }

  onQuerySent(tNs: number): void {
    this.#queriedNs = tNs;
    this.#changesBeforeQuery.push(...this.#changesSinceQuery.splice(0));
  }

  /** Processes a table response. The caller must first pass all lines that have arrived to `onLine`. */
  onResponse(text: string, tNs: number): void {
    const response =
      catchUnsupported(() => this.#dialect.parse(text)) ?? createUnknownFormatError(this.#dialect.command);
    if (response instanceof UnsupportedStateError) return this.onUnsupported(response.message, this.#queriedNs);
    this.#listener.onUnsupported(undefined);
    this.#recoverFromLoss(response, tNs);
    this.#replay(this.#changesBeforeQuery.splice(0), response);
    // The response may be older or newer than these lines.
    if (this.#changesSinceQuery.length > 0) return;
    const isUnexpected = this.#isKnown && this.#isUnexpected(response);
    if (isUnexpected && !this.#isRechecking) {
      // Query again first. A daemon flushes its log when it is next idle, which may be just after it has responded.
      this.#isRechecking = true;
      return;
    }
    this.#isRechecking = false;
    if (isUnexpected) this.#onUnloggedChange();
    this.#acceptResponse(response, tNs);
    this.#flapDetector.onResponse(response, tNs);
    this.#respondedNs = tNs;
  }

  /** Records that the router has neighbors that cannot be observed. */
  onUnsupported(reason: string, sinceNs: number): void {
    this.#listener.onUnsupported(reason);
    this.flush();
    this.#report(null, sinceNs);
  }

  /** Records that the daemon does not respond, and may have been frozen since `sinceNs`. */
  onUnresponsive(sinceNs: number): void {
    this.flush();
    const isOnlySilent = this.#isKnown || this.#isOnlySilent;
    this.#report(null, sinceNs, { isGap: !this.#isKnown || !this.hasReliableLog });
    this.#isOnlySilent = isOnlySilent;
  }

  onDown(tNs: number): void {
    this.flush();
    this.#listener.onUnsupported(undefined);
    this.#rows = [];
    this.#parseLine = this.#dialect.createLogParser();
    this.#report('down', tNs);
  }

  /** Reports the pending changes from the log lines alone, because no response will arrive. */
  flush(): void {
    if (this.#isRechecking) this.#markUnknown(this.#reportedNs);
    if (this.#lostSinceNs !== undefined) this.#markUnknown(this.#lostSinceNs);
    this.#replay([...this.#changesBeforeQuery.splice(0), ...this.#changesSinceQuery.splice(0)], []);
    const unassigned = this.#unassignedChanges.splice(0).find((change) => this.#involvesUpState(change));
    if (unassigned !== undefined) this.#markUnknown(unassigned.tNs);
    this.#isRechecking = false;
    this.#lostSinceNs = undefined;
  }

  get #trustsUptime(): boolean {
    return !(this.isClockSkewed && this.#dialect.usesWallClock === true);
  }

  #hasFlapped(response: readonly Row[]): boolean {
    return this.#trustsUptime && this.#flapDetector.hasFlapped(response, this.#queriedNs);
  }

  #isUnexpected(response: readonly Row[]): boolean {
    if (this.#unassignedChanges.some((change) => this.#involvesUpState(change))) return false;
    return (this.hasReliableLog && !this.#hasSameUpNeighbors(response)) || this.#hasFlapped(response);
  }

  /**
   * Returns whether the old state in a log line contradicts the stored row, which means that an earlier change was
   * missed. Lines that are older than the last response are ignored.
   */
  #impliesMissedChange(change: TimedNeighborChange<Row>, before: Row | undefined): boolean {
    if (change.from === undefined || change.tNs <= this.#respondedNs) return false;
    if (!this.#involvesUpState(change) || this.#unassignedChanges.some((each) => this.#involvesUpState(each)))
      return false;
    return (change.from === this.#dialect.up) !== (before?.state === this.#dialect.up);
  }

  #onUnloggedChange(): void {
    this.#markUnknown(this.#reportedNs);
    this.#listener.onUnloggedChange();
  }

  /**
   * Accepts a response as the current table. If there are log lines that matched no row, they give the time of the
   * change.
   */
  #acceptResponse(response: readonly Row[], tNs: number): void {
    const unassigned = this.#unassignedChanges.splice(0);
    const upOrDown = unassigned.filter((change) => this.#involvesUpState(change));
    const [first, last] = [upOrDown[0], upOrDown.at(-1) ?? unassigned.at(-1)];
    if (first && last && (last.tNs - first.tNs > ROUTING_RESOLUTION_NS || this.#hasFlapped(response))) {
      this.#markUnknown(first.tNs);
    }
    const rows = this.#mergeLogDetails(response);
    if (last === undefined && this.#isUnchangedAfterSilence(rows, tNs))
      return this.#report(rows, tNs, { isUnchanged: true });
    if (!this.#isKnown) return this.#report(rows, tNs);
    if (first !== undefined) this.#notifyUpDownChanges(rows, first);
    this.#report(rows, this.#isUnresponsive ? tNs : (last?.tNs ?? this.#queriedNs));
  }

  /** A reliable log would have shown any change. Without one, every neighbor must prove that it has stayed up. */
  #isUnchangedAfterSilence(response: readonly Row[], tNs: number): boolean {
    if (!this.#isOnlySilent || response.length !== this.#rows.length) return false;
    if (this.#isKnown) return this.#hasSameUpNeighbors(response);
    const areAllUp = response.length > 0 && this.#getUpRows(response).size === response.length;
    return areAllUp && this.#haveStayedUp(response, tNs - this.#respondedNs);
  }

  /** Returns whether the response proves that the same neighbors have been up for this long. */
  #haveStayedUp(response: readonly Row[], durationNs: number): boolean {
    const before = this.#getUpRows(this.#rows);
    const hasStayedUp = ([key, row]: readonly [string, Row]): boolean =>
      durationNs <= 0 ||
      (this.#trustsUptime && this.#dialect.hasStayedUp?.(row, before.get(key)!, durationNs) === true);
    return this.#hasSameUpNeighbors(response) && [...this.#getUpRows(response)].every(hasStayedUp);
  }

  /**
   * Handles lost log lines. The table is marked as unknown, unless the response proves that no neighbor came up or went
   * down in the meantime.
   */
  #recoverFromLoss(response: readonly Row[], tNs: number): void {
    const sinceNs = this.#lostSinceNs;
    if (sinceNs === undefined) return;
    this.#lostSinceNs = undefined;
    const earlier = this.#changesBeforeQuery.filter((change) => change.tNs <= sinceNs);
    this.#replay(this.#changesBeforeQuery.splice(0, earlier.length), response);
    if (!this.#haveStayedUp(response, tNs - sinceNs - ROUTING_RESOLUTION_NS)) this.#markUnknown(sinceNs);
  }

  #replay(changes: readonly TimedNeighborChange<Row>[], response: readonly Row[]): void {
    if (!this.#isKnown) return;
    for (const change of changes) {
      const matchesKey = (row: Row): boolean => this.#dialect.getKey(row) === change.key;
      const [before, ...duplicatesBefore] = this.#rows.filter(matchesKey);
      const [after, ...duplicatesAfter] = response.filter(matchesKey);
      const details = after ?? before;
      if (details === undefined || duplicatesBefore.length + duplicatesAfter.length > 0) {
        this.#unassignedChanges.push(change);
        continue;
      }
      if (this.#impliesMissedChange(change, before)) return this.#onUnloggedChange();
      if (this.#involvesUpState(change)) this.#flapDetector.onChange(this.#dialect.getKey(details));
      const rows = this.#rows.filter((row) => row !== before);
      if (change.to !== 'none') {
        const row = { ...details, state: change.to, reason: change.reason };
        rows.push(this.#dialect.applyChange?.(row, before, change) ?? row);
      }
      this.#notifyUpDownChanges(rows, change);
      this.#report(rows, change.tNs);
    }
  }

  #mergeLogDetails(response: readonly Row[]): readonly Row[] {
    if (!this.#isKnown || !this.hasReliableLog) return response;
    const known = Map.groupBy(this.#rows, (row) => this.#dialect.getKey(row));
    return response.map((row) => {
      const [before, duplicate] = known.get(this.#dialect.getKey(row)) ?? [];
      return before && !duplicate ? (this.#dialect.mergeLogDetails?.(row, before) ?? row) : row;
    });
  }

  #notifyUpDownChanges(rows: readonly Row[], { tNs, reason }: TimedNeighborChange<Row>): void {
    const [before, after] = [this.#getUpRows(this.#rows), this.#getUpRows(rows)];
    const notify = (row: Row, description: string): void => {
      this.#listener.onNeighborUpOrDown(`${this.#dialect.formatName(row)} ${description}`, tNs);
    };
    const downMessage = reason === undefined ? 'went down' : `went down: ${reason}`;
    for (const [key, row] of before) if (!after.has(key)) notify(row, downMessage);
    for (const [key, row] of after) if (!before.has(key)) notify(row, 'came up');
  }

  #involvesUpState({ from, to }: NeighborStateChange<Row>): boolean {
    return from === this.#dialect.up || to === this.#dialect.up;
  }

  #getUpRows(rows: readonly Row[]): ReadonlyMap<string, Row> {
    const up = rows.filter(({ state }) => state === this.#dialect.up);
    return new Map(up.map((row) => [this.#dialect.getId?.(row) ?? this.#dialect.getKey(row), row]));
  }

  #hasSameUpNeighbors(response: readonly Row[]): boolean {
    const [before, after] = [this.#getUpRows(this.#rows), this.#getUpRows(response)];
    return before.size === after.size && [...before.keys()].every((key) => after.has(key));
  }

  #markUnknown(sinceNs: number): void {
    if (this.#isKnown) this.#report(null, sinceNs);
  }

  #report(
    table: DaemonResponse<readonly Row[]>,
    sinceNs: number,
    { isGap = table === null, isUnchanged = false } = {},
  ): void {
    this.#isOnlySilent = false;
    this.#isKnown = !isGap;
    this.#isUnresponsive = table === null;
    if (isGap || table === 'down') this.#flapDetector.clear();
    if (table !== null && table !== 'down') this.#rows = table;
    this.#reportedNs = Math.max(this.#reportedNs, sinceNs);
    this.#listener.onTable(table, this.#reportedNs, isGap, isUnchanged);
  }
}
