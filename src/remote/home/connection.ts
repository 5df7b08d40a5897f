import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { ChaosError, messageOf } from '../../errors.ts';
import { dieWithUs } from '../../host/die-with-us.ts';
import { distDirectory } from '../../kernel/places.ts';
import { commandText } from '../../report/figures.ts';
import type { Interrupts } from '../../runner/interrupts.ts';
import type { Calls, Order } from '../calls.ts';
import { Channels, type Channel } from '../channel.ts';
import { receivedError, type SentError } from '../sent-error.ts';
import type { CarrierNews } from './carrier-main.ts';
import type { ConnectOptions } from './start-far-end.ts';

/** A second Ctrl-C means "at once": a host that has not got it is not waited for. */
const KILL_PATIENCE_MS = 5000;

/** Calls to a lab host, as long as a command lasts. */
export class Connection implements AsyncDisposable {
  /** the options that lead there */
  readonly argv: readonly string[];
  readonly name: string;
  /** by what, and which installation answers; known with the first answer */
  about = '';
  readonly #carrier: ChildProcess;
  readonly #channels: Channels;
  readonly #lost = new AbortController();
  readonly #ended: Promise<void>;

  /** What keeps it from being made is thrown by the first call. */
  constructor(options: ConnectOptions, say: (line: string) => void) {
    const { name, configFile } = options;
    this.name = name;
    this.argv = ['--on', name, ...(configFile === undefined ? [] : ['--ssh-config', configFile])];
    const main = join(distDirectory(), 'remote/home/carrier-main.js');
    const [program, ...argv] = dieWithUs([process.execPath, main, JSON.stringify(options)]);
    this.#carrier = spawn(program, argv, { stdio: ['pipe', 'pipe', 'inherit', 'ipc'] });
    this.#channels = new Channels(this.#carrier.stdin!);
    this.#ended = this.#listen(say).then((error) => this.hangUp(error));
  }

  /** what a command that is shown ends with: ' --on lab' */
  get on(): string {
    return ` ${commandText(this.argv)}`;
  }

  /** aborted with the reason, once there is no connection any more */
  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  open<N extends keyof Calls>(
    name: N,
    request: Calls[N]['request'],
  ): Channel<Calls[N]['more'], Calls[N]['answer']> {
    return this.#channels.open(name, request);
  }

  /** A call that has one answer. */
  async ask<N extends keyof Calls>(
    name: N,
    request: Calls[N]['request'],
  ): Promise<Calls[N]['answer']> {
    using channel = this.open(name, request);
    return await channel.next();
  }

  /** Interrupts reach what a channel stands for, until this is disposed of. */
  forward(interrupts: Interrupts, channel: Pick<Channel<Order, unknown>, 'send'>): Disposable {
    let patience: NodeJS.Timeout | undefined;
    const stopListening = interrupts.listen({
      first: (signal) => channel.send(signal),
      second: (signal) => {
        channel.send(signal);
        patience ??= setTimeout(
          () => this.hangUp(new ChaosError('interrupted', 'interrupted')),
          KILL_PATIENCE_MS,
        );
      },
    });
    return {
      [Symbol.dispose]: () => {
        clearTimeout(patience);
        stopListening();
      },
    };
  }

  hangUp(reason: Error): void {
    this.#lost.abort(reason);
    this.#channels.fail(reason);
    this.#carrier.kill('SIGKILL');
  }

  /** Waits until the lab host has cleared up. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#carrier.stdin?.end();
    await this.#ended;
  }

  /** Gives why it has ended. */
  async #listen(say: (line: string) => void): Promise<ChaosError> {
    const lost = (why: string): ChaosError =>
      new ChaosError('cannot-run-here', `lost the connection to ${this.name}: ${why}`);
    let reason = lost('the connection process was killed');
    this.#carrier.on('message', (news: CarrierNews) => {
      if (news.type === 'line') say(news.text);
      else if (news.type === 'connected') this.about = news.about;
      else reason = receivedError(news.error);
    });
    try {
      const errorOf = (error: SentError): ChaosError => this.#errorThere(error);
      await Promise.all([
        this.#channels.listen(this.#carrier.stdout!, { errorOf }),
        once(this.#carrier, 'close'),
      ]);
      return reason;
    } catch (error) {
      return lost(messageOf(error));
    }
  }

  /** Its "here" is not where it is read. */
  #errorThere(error: SentError): ChaosError {
    const hint = error.hint === undefined ? undefined : this.#hintThere(error.hint);
    return receivedError({ ...error, message: `${this.name}: ${error.message}`, hint });
  }

  #hintThere(hint: string): string {
    if (hint.startsWith('did you mean') || hint.includes('--remote-reports')) return hint;
    if (hint === 'sudo chaos ...')
      return `log in as root: --on root@${this.name.replace(/^.*[@/]/u, '')}`;
    const there = hint.startsWith('chaos ')
      ? `run with${this.on}: ${hint}`
      : `on the lab host: ${hint}`;
    const isBrought = /chaos (?:images (?:build|pull|import)|kernel build)/u.test(hint);
    return isBrought ? `use --install to copy it from this machine, or ${there}` : there;
  }
}
