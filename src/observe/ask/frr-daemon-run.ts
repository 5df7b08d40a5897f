import { SeqpacketReader } from '../../host/unix-socket.ts';
import type { StartedNode } from '../../lab/lab.ts';
import type { RoutingStep } from '../../record/routing-events.ts';
import { EVENT_RESOLUTION_NS } from '../lateness.ts';
import type { DaemonContext } from './daemon-context-run.ts';
import { Disconnected } from './daemon-session.ts';
import type { NeighborRow } from './dialect.ts';
import { isKnownRelease, type FrrDialect } from './frr-dialect.ts';
import { decodeLogLine, openLiveLog } from './frr-log-run.ts';
import { speaksElsewhere } from './speakers.ts';
import { StepReader } from './step-reader.ts';
import { NeighborHistory } from './neighbor-history.ts';
import { FrrVty, vtyPath } from './frr-vty-run.ts';
import { PATIENCE_POLLS } from './polling-run.ts';
import { TimerReader } from './timer-reader.ts';

/** So many lines at once may have filled the socket. */
const CROWDED_LINES = 64;

/** The sockets of a node at one poll. They are listed only on demand. */
export interface NodeSockets {
  /** The names in /run/frr. */
  vtyFiles(): readonly string[];
  /** The paths of all listening sockets. */
  listening(): readonly string[];
}

/** What lasts as long as one process of the daemon. */
interface Connection {
  readonly vty: FrrVty;
  log?: SeqpacketReader;
  lost: number;
  heardNs: number;
  isCrowded: boolean;
  hasTableDebugs: boolean;
  hasStepDebugs: boolean;
}

/** Follows one daemon of one node through its restarts. */
export class FrrDaemon {
  readonly #node: StartedNode;
  readonly #dialect: FrrDialect;
  readonly #context: DaemonContext;
  readonly #table: NeighborHistory<NeighborRow> | undefined;
  readonly #steps: StepReader;
  readonly #timers: TimerReader;
  #connection: Connection | undefined;
  #conversation: Promise<void> | undefined;
  #question: { readonly askedNs: number; polls: number } | undefined;
  /** It has answered at least once, so without its socket it is down, and not somewhere else. */
  #hasAnswered = false;
  /** Why the table of this daemon is not all that the node has. */
  #unsupported: string | undefined;
  #wantsSteps = false;
  #isTableDue = false;
  #timersDue: 'no' | 'at-poll' | 'now' = 'no';

  constructor(node: StartedNode, dialect: FrrDialect, context: DaemonContext) {
    this.#node = node;
    this.#dialect = dialect;
    this.#context = context;
    this.#steps = new StepReader(dialect.steps);
    this.#timers = new TimerReader(dialect.timers);
    this.#table =
      dialect.table &&
      new NeighborHistory(dialect.table, {
        onTable: (...told) => context.onTable(dialect.protocol, ...told),
        onUnsupported: (reason) => context.onUnsupported(dialect.protocol, reason),
        onUnexplained: () => context.onUnexplained(),
        onDetected: (what, since) => {
          if (!this.#wantsSteps) return;
          this.#emitStep({ stage: 'detected', what, since });
          // sessions negotiate theirs
          if (this.#timersDue === 'no') this.#timersDue = 'at-poll';
        },
      });
  }

  /** Checks that the daemon still answers and that its table is what its log says, or looks whether it has come back. */
  poll(sockets: NodeSockets): void {
    if (this.#question !== undefined && ++this.#question.polls === PATIENCE_POLLS) {
      this.#table?.onSilence(this.#question.askedNs);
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
      // no uptime would show that they are off
      if (this.#table.isSkewed) this.renewDebugs();
    }
    if (this.#timersDue === 'at-poll') this.#timersDue = 'now';
    this.#isTableDue = true;
    void this.#converse();
  }

  /** A new process has opened its socket, and is about to be given its configuration. */
  onStarted(): void {
    if (this.#connection !== undefined) return;
    this.#table?.onDown(this.#context.now());
    void this.#converse();
  }

  /** Has the debugs turned on again before the next question. */
  renewDebugs(): void {
    if (this.#connection?.log === undefined) return;
    this.#connection.hasTableDebugs = false;
    this.#connection.hasStepDebugs = false;
  }

  /** From now on steps and timers are emitted. Resolves when the daemon logs them. */
  async startSteps(): Promise<void> {
    this.#wantsSteps = true;
    this.#timersDue = 'now';
    if (this.#connection !== undefined) await this.#converse();
  }

  stop(): void {
    this.#disconnect();
    const question = this.#question;
    if (question !== undefined && question.polls > 0) this.#table?.onSilence(question.askedNs);
    else this.#table?.settle();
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
      ? speaksElsewhere(sockets.listening(), this.#dialect)
      : undefined;
  }

  /** Asks all that is due, one question at a time. */
  #converse(): Promise<void> {
    this.#conversation ??= this.#askWhatIsDue();
    return this.#conversation;
  }

  async #askWhatIsDue(): Promise<void> {
    try {
      const connection = await (this.#connection ?? this.#connect());
      for (let due = this.#next(connection); due; due = this.#next(connection)) await due;
    } catch (error) {
      if (!(error instanceof Disconnected)) throw error;
    } finally {
      this.#conversation = undefined;
    }
  }

  #next(connection: Connection): Promise<unknown> | undefined {
    if (connection.isCrowded) {
      connection.isCrowded = false;
      // only the next line tells whether any were dropped
      return this.#ask(connection, 'logmsg debugging chaos checks for lost lines');
    }
    if (!connection.hasTableDebugs) {
      connection.hasTableDebugs = true;
      return this.#give(connection, this.#dialect.table?.debugs ?? []);
    }
    if (this.#wantsSteps && connection.log !== undefined && !connection.hasStepDebugs) {
      connection.hasStepDebugs = true;
      return this.#give(connection, this.#dialect.stepDebugs);
    }
    const [table, command] = [this.#table, this.#dialect.table?.command];
    if (table && command !== undefined && (this.#isTableDue || table.needsAnswer)) {
      return this.#askTable(connection, table, command);
    }
    return this.#timersDue === 'now' ? this.#askTimers(connection) : undefined;
  }

  async #connect(): Promise<Connection> {
    const path = vtyPath(this.#node, this.#dialect.daemon);
    const connection: Connection = {
      vty: new FrrVty(() => path),
      lost: 0,
      heardNs: this.#context.now(),
      isCrowded: false,
      hasTableDebugs: true,
      hasStepDebugs: false,
    };
    this.#connection = connection;
    await this.#ask(connection, 'enable');
    this.#hasAnswered = true;
    const whyUnlogged = this.#context.mayDebug
      ? await this.#listen(connection, path)
      : 'chaos does not change the debug settings of an existing lab';
    if (this.#table !== undefined) this.#table.isLogged = whyUnlogged === undefined;
    if (whyUnlogged !== undefined) this.#context.onUnlogged(this.#dialect.protocol, whyUnlogged);
    this.#isTableDue = true;
    if (this.#wantsSteps && this.#timersDue === 'no') this.#timersDue = 'at-poll';
    return connection;
  }

  /** Opens the live log. Says why it cannot be relied on, if so. */
  async #listen(connection: Connection, path: string): Promise<string | undefined> {
    const fd = await this.#awaited(openLiveLog(path, () => this.#connection === connection));
    if (fd !== null) {
      connection.log = new SeqpacketReader(
        fd,
        (packets) => this.#hear(connection, packets),
        () => this.#onGone(connection),
      );
      await this.#give(connection, this.#dialect.table?.debugs ?? []);
    }
    const [version = '?'] = /\d+\.\d+/.exec(await this.#ask(connection, 'show version')) ?? [];
    if (fd === null) return `FRR ${version} has no live log`;
    return isKnownRelease(version)
      ? undefined
      : `the log format of FRR ${version} is not supported`;
  }

  async #askTable(
    connection: Connection,
    table: NeighborHistory<NeighborRow>,
    command: string,
  ): Promise<void> {
    this.#isTableDue = false;
    table.onAsked(this.#context.now());
    const text = await this.#ask(connection, command);
    connection.log?.drain();
    if (this.#unsupported !== undefined)
      table.onUnsupported(this.#unsupported, this.#context.now());
    else if (connection.isCrowded) this.#isTableDue = true;
    else table.onAnswer(text, this.#context.now());
  }

  async #askTimers(connection: Connection): Promise<void> {
    this.#timersDue = 'no';
    const timers = await this.#timers.read((command) => this.#ask(connection, command));
    if (timers !== undefined)
      this.#context.emit({ type: 'routing-timers', ...this.#source, timers });
  }

  async #give(connection: Connection, commands: readonly string[]): Promise<void> {
    for (const command of commands) await this.#ask(connection, command);
  }

  async #ask(connection: Connection, command: string): Promise<string> {
    const isOpen = (): boolean => this.#connection === connection;
    const answer = isOpen() ? await this.#awaited(connection.vty.query(command)) : null;
    if (answer !== null && isOpen()) return answer.text;
    this.#onGone(connection);
    throw new Disconnected();
  }

  async #awaited<T>(answer: Promise<T>): Promise<T> {
    this.#question = { askedNs: this.#context.now(), polls: 0 };
    const value = await answer;
    this.#question = undefined;
    return value;
  }

  #hear(connection: Connection, packets: readonly Buffer[]): void {
    const nowNs = this.#context.now();
    const lines = packets.flatMap((packet) => decodeLogLine(packet, this.#context.stamps) ?? []);
    const isBehind =
      nowNs - (lines[0]?.tNs ?? nowNs) > EVENT_RESOLUTION_NS && this.#context.isSkewed();
    for (const { tNs: stampNs, lost, text } of lines) {
      const tNs = isBehind ? nowNs : Math.min(stampNs, nowNs);
      if (lost > connection.lost) this.#table?.onLoss(connection.heardNs);
      connection.lost = Math.max(connection.lost, lost);
      connection.heardNs = tNs;
      this.#table?.onLine(text, tNs);
      const step = this.#wantsSteps ? this.#steps.read(text, tNs) : undefined;
      if (step !== undefined) this.#emitStep(step);
    }
    if (this.#table === undefined) return;
    if (lines.length >= CROWDED_LINES) connection.isCrowded = true;
    if (connection.isCrowded || this.#table.needsAnswer) void this.#converse();
  }

  get #source(): Pick<RoutingStep, 'node' | 'protocol'> {
    return { node: this.#node.name, protocol: this.#dialect.protocol };
  }

  #emitStep(step: Pick<RoutingStep, 'stage' | 'what' | 'since'>): void {
    this.#context.emit({ type: 'routing-step', ...this.#source, ...step });
  }

  #onGone(connection: Connection): void {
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
