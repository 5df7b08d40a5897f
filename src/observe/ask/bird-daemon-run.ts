import type { StartedNode } from '../../lab/lab.ts';
import { birdBfd } from '../bfd/bird-bfd.ts';
import { birdBgp } from '../bgp/bird-bgp.ts';
import { birdOspf } from '../ospf/bird-ospf.ts';
import { BirdControl, type BirdReply } from './bird-control-run.ts';
import {
  instanceOf,
  parseInstances,
  PROTOCOLS,
  type BirdDialect,
  type BirdInstance,
} from './bird-dialect.ts';
import { BirdProtocol } from './bird-protocol-run.ts';
import type { DaemonContext } from './daemon-context-run.ts';
import { Disconnected } from './daemon-session.ts';
import { MS } from './dialect.ts';
import { PATIENCE_POLLS } from './polling-run.ts';

const DIALECTS: readonly BirdDialect[] = [birdBfd, birdOspf(2), birdOspf(3), birdBgp];
/** with the largest buffer that it allows */
const ECHO = 'echo all 65536';

/** What lasts as long as one process of the daemon. */
interface Connection {
  readonly control: BirdControl;
  /** undefined: not tried yet */
  isEchoed?: boolean;
  /** by the name of an instance */
  readonly protocols: Map<string, BirdProtocol>;
  /** the debug flags that we have given to each instance */
  readonly flags: Map<string, string>;
}

/** Follows the BIRD of one node through its restarts. Its messages bear no time, so they are dated on arrival. */
export class BirdDaemon {
  readonly #node: StartedNode;
  readonly #context: DaemonContext;
  readonly #protocols: readonly BirdProtocol[];
  #connection: Connection | undefined;
  #conversation: Promise<void> | undefined;
  #question: { readonly askedNs: number; polls: number } | undefined;
  #isDue = false;
  #alarm: { readonly atNs: number; readonly timer: NodeJS.Timeout } | undefined;

  constructor(node: StartedNode, context: DaemonContext) {
    this.#node = node;
    this.#context = context;
    this.#protocols = DIALECTS.map((dialect) => new BirdProtocol(node.name, dialect, context));
  }

  poll(): void {
    const question = this.#question;
    if (question !== undefined && ++question.polls === PATIENCE_POLLS) {
      for (const { table, tick } of this.#protocols) {
        table.onSilence(question.askedNs);
        tick?.search(this.#context.now());
      }
    }
    void this.#converse();
  }

  onStarted(): void {
    void this.#converse();
  }

  /** Has the debug flags set again with the next question. */
  renewDebugs(): void {
    this.#connection?.flags.clear();
  }

  /** From now on steps and timers are emitted. Resolves when the daemon tells them. */
  async startSteps(): Promise<void> {
    for (const protocol of this.#protocols) protocol.startSteps();
    await this.#converse();
  }

  stop(): void {
    this.#connection?.control.close();
    this.#connection = undefined;
    clearTimeout(this.#alarm?.timer);
    const question = this.#question;
    for (const { table } of this.#protocols) {
      if (question !== undefined && question.polls > 0) table.onSilence(question.askedNs);
      else table.settle();
    }
  }

  async #converse(): Promise<void> {
    const connection = (this.#connection ??= this.#connect());
    if (connection === undefined) return this.#onGone();
    this.#isDue = true;
    await (this.#conversation ??= this.#askWhileDue(connection));
  }

  #connect(): Connection | undefined {
    const control = BirdControl.open(this.#node, {
      onMessage: (text) => this.#hear(text),
      onLoss: () => this.#onLoss(-Infinity),
      onClose: () => {
        if (this.#connection !== undefined) this.#onGone();
      },
    });
    return control && { control, protocols: new Map(), flags: new Map() };
  }

  async #askWhileDue(connection: Connection): Promise<void> {
    try {
      connection.isEchoed ??= await this.#listen(connection);
      while (this.#isDue || this.#protocols.some(({ table }) => table.needsAnswer)) {
        this.#isDue = false;
        await this.#askAll(connection);
      }
    } catch (error) {
      if (!(error instanceof Disconnected)) throw error;
    } finally {
      this.#conversation = undefined;
      this.#setAlarm();
    }
  }

  /** What BIRD logs in a timer is echoed only when something next wakes it, so we do when a timer is due. */
  #setAlarm(): void {
    if (this.#connection === undefined) return;
    const nowNs = this.#context.now();
    const ticksNs = this.#protocols.map(({ tick }) => tick?.nextWakeNs(nowNs) ?? Infinity);
    const atNs = Math.min(this.#deadlineNs, ...ticksNs);
    if (atNs >= (this.#alarm?.atNs ?? Infinity)) return;
    clearTimeout(this.#alarm?.timer);
    this.#alarm = {
      atNs,
      timer: setTimeout(() => this.#onAlarm(), Math.ceil((atNs - nowNs) / MS)),
    };
  }

  #onAlarm(): void {
    this.#alarm = undefined;
    // a conversation keeps it awake, and sets the alarm when it is over
    if (this.#connection === undefined || this.#conversation !== undefined) return;
    if (this.#deadlineNs <= this.#context.now()) {
      void this.#converse();
    } else {
      this.#connection.control.wake();
      this.#setAlarm();
    }
  }

  get #deadlineNs(): number {
    return Math.min(...this.#protocols.map(({ deadlineNs }) => deadlineNs));
  }

  async #listen(connection: Connection): Promise<boolean> {
    const { mayDebug } = this.#context;
    const isEchoed = mayDebug && !(await this.#ask(connection, ECHO)).isError;
    const whyNot = mayDebug
      ? 'this BIRD version does not echo its log'
      : 'chaos does not change the debug settings of an existing lab';
    for (const protocol of this.#protocols) protocol.onConnected(isEchoed ? undefined : whyNot);
    return isEchoed;
  }

  async #askAll(connection: Connection): Promise<void> {
    const askedNs = this.#context.now();
    for (const { table } of this.#protocols) table.onAsked(askedNs);
    const { isError, text } = await this.#ask(connection, PROTOCOLS);
    const instances = parseInstances(text);
    if (connection.isEchoed === true && (await this.#debugNew(connection, instances))) {
      // what has changed between the answer and the flags is in no message
      this.#isDue = true;
      return;
    }
    for (const protocol of this.#protocols) {
      const own = instances.filter((instance) => protocol.dialect.owns(instance));
      const hidden = protocol.dialect.hiddenIn?.(
        (name) => this.#protocols.find(({ dialect }) => dialect.protocol === name)?.answer ?? '',
      );
      await protocol.update(
        askedNs,
        async (command) => (isError ? null : this.#askEach(connection, own, command)),
        hidden,
      );
    }
  }

  /** True: some instances did not have our flags yet. */
  async #debugNew(connection: Connection, instances: readonly BirdInstance[]): Promise<boolean> {
    let hasNew = false;
    for (const protocol of this.#protocols) {
      const own = instances.filter((instance) => protocol.dialect.owns(instance));
      const flags = protocol.flagsFor(own);
      for (const { name } of own) {
        if (connection.flags.get(name) === flags) continue;
        hasNew = true;
        protocol.onConfigured();
        connection.protocols.set(name, protocol);
        connection.flags.set(name, flags);
        await this.#ask(connection, `debug '${name}' ${flags}`);
      }
    }
    return hasNew;
  }

  /** Null: the command was refused. */
  async #askEach(
    connection: Connection,
    instances: readonly BirdInstance[],
    command: string,
  ): Promise<string | null> {
    if (command === PROTOCOLS) return instances.map(({ text }) => text).join('\n');
    const answers: string[] = [];
    for (const { name } of instances) {
      const { isError, text } = await this.#ask(connection, `${command} '${name}'`);
      if (isError) return null;
      answers.push(text);
    }
    return answers.join('\n');
  }

  async #ask(connection: Connection, command: string): Promise<BirdReply> {
    this.#question = { askedNs: this.#context.now(), polls: 0 };
    const reply = await connection.control.query(command);
    this.#question = undefined;
    if (reply === null || this.#connection !== connection) throw new Disconnected();
    return reply;
  }

  #hear(message: string): void {
    const connection = this.#connection;
    if (connection === undefined) return;
    const nowNs = this.#context.now();
    if (message.startsWith('Reconfigur')) {
      // a new configuration brings its own debug flags
      connection.flags.clear();
      this.#onLoss(nowNs);
    }
    const protocol = connection.protocols.get(instanceOf(message) ?? '');
    protocol?.onMessage(message, nowNs);
    if (protocol?.table.needsAnswer === true) void this.#converse();
    else if (protocol?.tick !== undefined) this.#setAlarm();
  }

  /** @param sinceNs -Infinity: at any time since the tables were last told */
  #onLoss(sinceNs: number): void {
    if (this.#connection === undefined) return;
    for (const { table } of this.#protocols) if (table.isLogged) table.onLoss(sinceNs);
    void this.#converse();
  }

  #onGone(): void {
    this.#connection = undefined;
    const nowNs = this.#context.now();
    for (const { table } of this.#protocols) table.onDown(nowNs);
  }
}
