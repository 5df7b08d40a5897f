import { SeqpacketReader } from '../../linux/socket/unix-socket.ts';
import type { StartedNode } from '../../lab/lab.ts';
import type { RoutingStep } from '../../events/routing-events.ts';
import { EVENT_RESOLUTION_NS } from '../time-resolution.ts';
import type { DaemonMonitorContext } from './monitor-context-runtime.ts';
import { DaemonDisconnectedError } from './daemon-session.ts';
import type { NeighborRow } from './dialect.ts';
import {
  describeUnobservedSpeaker,
  isSupportedFrrVersion,
  type FrrDialect,
} from './frr-dialect.ts';
import { decodeLogLine, openLiveLog } from './frr-log-runtime.ts';
import { RoutingStepReader } from './routing-step-reader.ts';
import { NeighborHistory } from './neighbor-history.ts';
import { FrrVty, vtyPath } from './frr-vty-runtime.ts';
import { TIMEOUT_POLLS } from './polling-runtime.ts';
import { RoutingTimerReader } from './routing-timer-reader.ts';

/** A batch with this many lines may have filled the socket buffer. */
const OVERFLOW_RISK_LINES = 64;

/** The sockets of a node at one poll. They are listed on demand. */
export interface NodeSockets {
  /** Returns the file names in /run/frr. */
  vtyFiles(): readonly string[];
  /** Returns the paths of all listening sockets. */
  listening(): readonly string[];
}

/** The state that belongs to one daemon process. */
interface FrrConnection {
  readonly vty: FrrVty;
  log?: SeqpacketReader;
  lost: number;
  lastLineNs: number;
  mayHaveOverflowed: boolean;
  hasTableDebugs: boolean;
  hasStepDebugs: boolean;
}

/** Monitors one FRR daemon in one node, across restarts. */
export class FrrMonitor {
  readonly #node: StartedNode;
  readonly #dialect: FrrDialect;
  readonly #context: DaemonMonitorContext;
  readonly #table: NeighborHistory<NeighborRow> | undefined;
  readonly #steps: RoutingStepReader;
  readonly #timers: RoutingTimerReader;
  #connection: FrrConnection | undefined;
  #queryLoop: Promise<void> | undefined;
  #pendingQuery: { readonly queriedNs: number; polls: number } | undefined;
  /**
   * Whether the daemon has ever responded. If so, a missing socket means that it is down, not that it listens
   * elsewhere.
   */
  #hasAnswered = false;
  /** Why this daemon's table does not cover all of the node's neighbors. */
  #unsupported: string | undefined;
  #wantsSteps = false;
  #isTableDue = false;
  #timersDue: 'no' | 'at-poll' | 'now' = 'no';

  constructor(node: StartedNode, dialect: FrrDialect, context: DaemonMonitorContext) {
    this.#node = node;
    this.#dialect = dialect;
    this.#context = context;
    this.#steps = new RoutingStepReader(dialect.steps);
    this.#timers = new RoutingTimerReader(dialect.timers);
    this.#table =
      dialect.table &&
      new NeighborHistory(dialect.table, {
        onTable: (...args) => context.onTable(dialect.protocol, ...args),
        onUnsupported: (reason) => context.onUnsupported(dialect.protocol, reason),
        onUnexplained: () => context.onUnexplained(),
        onDetected: (what, since) => {
          if (!this.#wantsSteps) return;
          this.#emitStep({ stage: 'detected', what, since });
          // Sessions negotiate their timers, so the values may have changed.
          if (this.#timersDue === 'no') this.#timersDue = 'at-poll';
        },
      });
  }

  /**
   * Checks that the daemon still responds and that its table matches its log. If the daemon was down, checks whether it
   * is back.
   */
  poll(sockets: NodeSockets): void {
    if (this.#pendingQuery !== undefined && ++this.#pendingQuery.polls === TIMEOUT_POLLS) {
      this.#table?.onSilence(this.#pendingQuery.queriedNs);
    }
    const isAbsent =
      this.#connection === undefined && !sockets.vtyFiles().includes(`${this.#dialect.daemon}.vty`);
    const unsupported = this.#findUnsupported(sockets, isAbsent);
    this.#unsupported = unsupported;
    if (isAbsent) {
      if (unsupported === undefined) this.#table?.onDown(this.#context.now());
      else this.#table?.onUnsupported(unsupported, this.#context.now());
      return;
    }
    if (this.#table && this.#dialect.table?.usesWallClock === true) {
      this.#table.isSkewed ||= this.#context.isSkewed();
      // With a skewed clock, uptimes cannot reveal that the debug settings were turned off.
      if (this.#table.isSkewed) this.renewDebugs();
    }
    if (this.#timersDue === 'at-poll') this.#timersDue = 'now';
    this.#isTableDue = true;
    void this.#refresh();
  }

  /** Handles a new process that has opened its socket and is about to get its configuration. */
  onStarted(): void {
    if (this.#connection !== undefined) return;
    this.#table?.onDown(this.#context.now());
    void this.#refresh();
  }

  /** Enables the debug settings again before the next query. */
  renewDebugs(): void {
    if (this.#connection?.log === undefined) return;
    this.#connection.hasTableDebugs = false;
    this.#connection.hasStepDebugs = false;
  }

  /** Starts to emit steps and timers. Resolves when the daemon logs them. */
  async startSteps(): Promise<void> {
    this.#wantsSteps = true;
    this.#timersDue = 'now';
    if (this.#connection !== undefined) await this.#refresh();
  }

  stop(): void {
    this.#disconnect();
    const pending = this.#pendingQuery;
    if (pending !== undefined && pending.polls > 0) this.#table?.onSilence(pending.queriedNs);
    else this.#table?.flush();
  }

  #findUnsupported(sockets: NodeSockets, isAbsent: boolean): string | undefined {
    const { daemon } = this.#dialect;
    if (this.#table === undefined) return undefined;
    const instance = sockets
      .vtyFiles()
      .find((file) => file.startsWith(`${daemon}-`) && file.endsWith('.vty'));
    if (instance !== undefined)
      return `runs a numbered instance of ${daemon} (${instance}), which is not observed`;
    return isAbsent && !this.#hasAnswered
      ? describeUnobservedSpeaker(sockets.listening(), this.#dialect)
      : undefined;
  }

  /** Runs all due queries, one at a time. */
  #refresh(): Promise<void> {
    this.#queryLoop ??= this.#runQueryLoop();
    return this.#queryLoop;
  }

  async #runQueryLoop(): Promise<void> {
    try {
      const connection = await (this.#connection ?? this.#connect());
      for (let due = this.#startNextQuery(connection); due; due = this.#startNextQuery(connection))
        await due;
    } catch (error) {
      if (!(error instanceof DaemonDisconnectedError)) throw error;
    } finally {
      this.#queryLoop = undefined;
    }
  }

  #startNextQuery(connection: FrrConnection): Promise<unknown> | undefined {
    if (connection.mayHaveOverflowed) {
      connection.mayHaveOverflowed = false;
      // Force a new log line, because only the next line shows whether any were dropped.
      return this.#send(connection, 'logmsg debugging chaos checks for lost lines');
    }
    if (!connection.hasTableDebugs) {
      connection.hasTableDebugs = true;
      return this.#sendAll(connection, this.#dialect.table?.debugs ?? []);
    }
    if (this.#wantsSteps && connection.log !== undefined && !connection.hasStepDebugs) {
      connection.hasStepDebugs = true;
      return this.#sendAll(connection, this.#dialect.stepDebugs);
    }
    const [table, command] = [this.#table, this.#dialect.table?.command];
    if (table && command !== undefined && (this.#isTableDue || table.needsQuery)) {
      return this.#queryTable(connection, table, command);
    }
    return this.#timersDue === 'now' ? this.#queryTimers(connection) : undefined;
  }

  async #connect(): Promise<FrrConnection> {
    const path = vtyPath(this.#node, this.#dialect.daemon);
    const connection: FrrConnection = {
      vty: new FrrVty(() => path),
      lost: 0,
      lastLineNs: this.#context.now(),
      mayHaveOverflowed: false,
      hasTableDebugs: true,
      hasStepDebugs: false,
    };
    this.#connection = connection;
    await this.#send(connection, 'enable');
    this.#hasAnswered = true;
    const noLogReason = this.#context.mayDebug
      ? await this.#openLog(connection, path)
      : 'chaos does not change the debug settings of an existing lab';
    if (this.#table !== undefined) this.#table.isLogged = noLogReason === undefined;
    if (noLogReason !== undefined) this.#context.onUnlogged(this.#dialect.protocol, noLogReason);
    this.#isTableDue = true;
    if (this.#wantsSteps && this.#timersDue === 'no') this.#timersDue = 'at-poll';
    return connection;
  }

  /** Opens the live log. Returns the reason if the log is not reliable. */
  async #openLog(connection: FrrConnection, path: string): Promise<string | undefined> {
    const fd = await this.#trackPending(openLiveLog(path, () => this.#connection === connection));
    if (fd !== null) {
      connection.log = new SeqpacketReader(
        fd,
        (packets) => this.#onLogPackets(connection, packets),
        () => this.#onDisconnected(connection),
      );
      await this.#sendAll(connection, this.#dialect.table?.debugs ?? []);
    }
    const [version = '?'] = /\d+\.\d+/.exec(await this.#send(connection, 'show version')) ?? [];
    if (fd === null) return `FRR ${version} has no live log`;
    return isSupportedFrrVersion(version)
      ? undefined
      : `the log format of FRR ${version} is not supported`;
  }

  async #queryTable(
    connection: FrrConnection,
    table: NeighborHistory<NeighborRow>,
    command: string,
  ): Promise<void> {
    this.#isTableDue = false;
    table.onQuerySent(this.#context.now());
    const text = await this.#send(connection, command);
    connection.log?.drain();
    if (this.#unsupported !== undefined)
      table.onUnsupported(this.#unsupported, this.#context.now());
    else if (connection.mayHaveOverflowed) this.#isTableDue = true;
    else table.onResponse(text, this.#context.now());
  }

  async #queryTimers(connection: FrrConnection): Promise<void> {
    this.#timersDue = 'no';
    const timers = await this.#timers.read((command) => this.#send(connection, command));
    if (timers !== undefined)
      this.#context.emit({ type: 'routing-timers', ...this.#source, timers });
  }

  async #sendAll(connection: FrrConnection, commands: readonly string[]): Promise<void> {
    for (const command of commands) await this.#send(connection, command);
  }

  async #send(connection: FrrConnection, command: string): Promise<string> {
    const isOpen = (): boolean => this.#connection === connection;
    const response = isOpen() ? await this.#trackPending(connection.vty.query(command)) : null;
    if (response !== null && isOpen()) return response.text;
    this.#onDisconnected(connection);
    throw new DaemonDisconnectedError();
  }

  async #trackPending<T>(response: Promise<T>): Promise<T> {
    this.#pendingQuery = { queriedNs: this.#context.now(), polls: 0 };
    const value = await response;
    this.#pendingQuery = undefined;
    return value;
  }

  #onLogPackets(connection: FrrConnection, packets: readonly Buffer[]): void {
    const nowNs = this.#context.now();
    const lines = packets.flatMap((packet) => decodeLogLine(packet, this.#context.stamps) ?? []);
    const isBehind =
      nowNs - (lines[0]?.tNs ?? nowNs) > EVENT_RESOLUTION_NS && this.#context.isSkewed();
    for (const { tNs: stampNs, lost, text } of lines) {
      const tNs = isBehind ? nowNs : Math.min(stampNs, nowNs);
      if (lost > connection.lost) this.#table?.onLoss(connection.lastLineNs);
      connection.lost = Math.max(connection.lost, lost);
      connection.lastLineNs = tNs;
      this.#table?.onLine(text, tNs);
      const step = this.#wantsSteps ? this.#steps.read(text, tNs) : undefined;
      if (step !== undefined) this.#emitStep(step);
    }
    if (this.#table === undefined) return;
    if (lines.length >= OVERFLOW_RISK_LINES) connection.mayHaveOverflowed = true;
    if (connection.mayHaveOverflowed || this.#table.needsQuery) void this.#refresh();
  }

  get #source(): Pick<RoutingStep, 'node' | 'protocol'> {
    return { node: this.#node.name, protocol: this.#dialect.protocol };
  }

  #emitStep(step: Pick<RoutingStep, 'stage' | 'what' | 'since'>): void {
    this.#context.emit({ type: 'routing-step', ...this.#source, ...step });
  }

  #onDisconnected(connection: FrrConnection): void {
    if (this.#connection !== connection) return;
    this.#disconnect();
    this.#table?.onDown(this.#context.now());
  }

  #disconnect(): void {
    const connection = this.#connection;
    connection?.log?.drain();
    this.#connection = undefined;
    connection?.log?.close();
    connection?.vty.close();
  }
}
