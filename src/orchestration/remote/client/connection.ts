import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { ChaosError, errorMessage } from '../../../base/errors/chaos-error.ts';
import { dieWithParent } from '../../../base/linux/process/die-with-parent.ts';
import { distDirectory } from '../../../experiment/kernel/package-paths.ts';
import type { Interrupts } from '../../runner/interrupts.ts';
import type { RemoteCalls, ControlCommand } from '../calls.ts';
import { ChannelMultiplexer, type Channel } from '../channel.ts';
import { deserializeError, type SerializedError } from '../../runner/serialized-error.ts';
import type { RelayEvent } from './client-relay-main.ts';
import type { ConnectOptions } from './start-server.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';

/** A second Ctrl-C means "stop now", so do not wait long for a host that has not received it. */
const KILL_TIMEOUT_MS = 5000;

/**
 * A connection for remote calls to a lab host, the remote machine that `--on` selects. It lasts for one command. A
 * child process, the client relay, holds the SSH connection.
 */
export class LabHostConnection implements AsyncDisposable {
  /** The command-line options that select this host. */
  readonly argv: readonly string[];
  readonly name: string;
  /** Describes the transport and the remote installation. It is set by the time of the first response. */
  description = '';
  readonly #relayProcess: ChildProcess;
  readonly #channels: ChannelMultiplexer;
  readonly #disconnectSignal = new AbortController();
  readonly #ended: Promise<void>;

  /** If the connection cannot be established, the first call throws the error. */
  constructor(options: ConnectOptions, print: (line: string) => void) {
    const { name, configFile } = options;
    this.name = name;
    this.argv = ['--on', name, ...(configFile === undefined ? [] : ['--ssh-config', configFile])];
    const main = join(distDirectory(), 'orchestration/remote/client/client-relay-main.js');
    const [program, ...argv] = dieWithParent([process.execPath, main, JSON.stringify(options)]);
    this.#relayProcess = spawn(program, argv, { stdio: ['pipe', 'pipe', 'inherit', 'ipc'] });
    this.#channels = new ChannelMultiplexer(this.#relayProcess.stdin!);
    this.#ended = this.#listen(print).then((error) => this.disconnect(error));
  }

  /** The suffix for commands that are shown to the user, such as ' --on lab'. */
  get commandSuffix(): string {
    return ` ${formatShellCommand(this.argv)}`;
  }

  /** Aborted with the reason when the connection is lost. */
  get disconnectSignal(): AbortSignal {
    return this.#disconnectSignal.signal;
  }

  open<N extends keyof RemoteCalls>(
    name: N,
    request: RemoteCalls[N]['request'],
  ): Channel<RemoteCalls[N]['followUp'], RemoteCalls[N]['response']> {
    return this.#channels.open(name, request);
  }

  /** Makes a call that has a single response. */
  async call<N extends keyof RemoteCalls>(
    name: N,
    request: RemoteCalls[N]['request'],
  ): Promise<RemoteCalls[N]['response']> {
    using channel = this.open(name, request);
    return await channel.next();
  }

  /** Forwards interrupts over a channel, until the result is disposed. */
  forwardInterrupts(interrupts: Interrupts, channel: Pick<Channel<ControlCommand, unknown>, 'send'>): Disposable {
    let killTimer: NodeJS.Timeout | undefined;
    const listener = interrupts.listen({
      onFirstInterrupt: (signal) => channel.send(signal),
      onSecondInterrupt: (signal) => {
        channel.send(signal);
        killTimer ??= setTimeout(() => this.disconnect(new ChaosError('interrupted', 'interrupted')), KILL_TIMEOUT_MS);
      },
    });
    return {
      [Symbol.dispose]: () => {
        clearTimeout(killTimer);
        listener[Symbol.dispose]();
      },
    };
  }

  disconnect(reason: Error): void {
    this.#disconnectSignal.abort(reason);
    this.#channels.fail(reason);
    this.#relayProcess.kill('SIGKILL');
  }

  /** Waits until the lab host has cleaned up. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#relayProcess.stdin?.end();
    await this.#ended;
  }

  /** Handles incoming messages, and returns the reason why the connection ended. */
  async #listen(print: (line: string) => void): Promise<ChaosError> {
    const lostError = (detail: string): ChaosError =>
      new ChaosError('cannot-run-here', `lost the connection to ${this.name}: ${detail}`);
    let reason = lostError('the connection process was killed');
    this.#relayProcess.on('message', (event: RelayEvent) => {
      if (event.type === 'line') print(event.text);
      else if (event.type === 'connected') this.description = event.description;
      else reason = deserializeError(event.error);
    });
    try {
      const toError = (error: SerializedError): ChaosError => this.#toRemoteError(error);
      await Promise.all([
        this.#channels.listen(this.#relayProcess.stdout!, { toError }),
        once(this.#relayProcess, 'close'),
      ]);
      return reason;
    } catch (error) {
      return lostError(errorMessage(error));
    }
  }

  /** Adds the host name to a remote error, because "here" in its text means the lab host. */
  #toRemoteError(error: SerializedError): ChaosError {
    const hint = error.hint === undefined ? undefined : this.#toRemoteHint(error.hint);
    return deserializeError({ ...error, message: `${this.name}: ${error.message}`, hint });
  }

  #toRemoteHint(hint: string): string {
    if (hint.startsWith('did you mean') || hint.includes('--remote-reports')) return hint;
    const command = hint.replace(/^run: /u, '');
    if (command === 'sudo chaos ...') return `log in as root: --on root@${this.name.replace(/^.*[@/]/u, '')}`;
    const remoteHint = command.startsWith('chaos ')
      ? `run with${this.commandSuffix}: ${command}`
      : `on the lab host: ${hint}`;
    const isInstallable = /chaos (?:images (?:build|pull|import)|kernel build)/u.test(hint);
    return isInstallable ? `use --install to copy it from this machine, or ${remoteHint}` : remoteHint;
  }
}
