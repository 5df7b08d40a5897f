import { splitAndTrim } from '../../../../base/text/split-and-trim.ts';
import { evaluateCommand } from '../../command/command-result.ts';
import { withTimeout, type ClientExit, type ClientLauncher } from './client-launcher-runtime.ts';
import {
  formatStderr,
  MAX_OUTPUT_BYTES,
  MAX_OUTPUT_TEXT,
  shorten,
  type ClientReply,
  type ClientRequest,
  type CustomClient,
  type RequestTarget,
} from './custom-client.ts';
import type { CommandStore } from './custom-store.ts';

/** A client that runs one command for each request. It has no registers. */
export class CommandClient implements CustomClient {
  readonly #launcher: ClientLauncher;
  readonly #store: CommandStore;
  readonly #ledgerKey: string;

  constructor(launcher: ClientLauncher, store: CommandStore, ledgerKey: string) {
    this.#launcher = launcher;
    this.#store = store;
    this.#ledgerKey = ledgerKey;
  }

  async request(request: ClientRequest, target: RequestTarget, timeoutNs: number): Promise<ClientReply> {
    const launcher = this.#launcher;
    if (launcher.obstacle !== undefined) return { told: 'failed', problem: launcher.obstacle };
    const name = request.type === 'add' ? 'append' : 'read';
    const env = {
      CHAOS_LEDGER: this.#ledgerKey,
      CHAOS_MEMBER: target.member,
      CHAOS_ADDRESS: target.address,
      ...(target.port !== undefined && { CHAOS_PORT: String(target.port) }),
      ...(request.type === 'add' && { CHAOS_VALUE: request.element }),
    };
    const chunks: Buffer[] = [];
    let byteCount = 0;
    const process = launcher.start(this.#store[name], env, (chunk) => {
      chunks.push(chunk);
      byteCount += chunk.length;
      if (byteCount <= MAX_OUTPUT_BYTES) return;
      launcher.fail(`printed more than ${MAX_OUTPUT_TEXT} in '${name}': ${shorten(String(chunks[0]))}`);
    });
    if (process === undefined) return { told: 'failed', problem: 'the client has stopped' };
    process.closeInput();
    const finished = name === 'append' ? process.exited : process.ended;
    // A paused process does not exit when it is killed, so the timeout must not wait for the exit.
    const exit = await withTimeout(timeoutNs, (expired) => Promise.race([finished, expired]));
    if (exit === undefined) {
      process.kill();
      return { told: 'unknown', problem: 'timeout' };
    }
    const failure = this.#evaluateExit(name, exit, process.getStderrTail());
    // A read that fails halfway may already have removed the records that it printed from a queue.
    if (failure?.told === 'failed' && name === 'read' && byteCount > 0) return { ...failure, told: 'unknown' };
    if (failure !== undefined || name === 'append') return failure ?? { told: 'acked' };
    return { told: 'acked', elements: splitAndTrim(Buffer.concat(chunks).toString('utf8'), '\n') };
  }

  /** Returns undefined if the command succeeded. */
  #evaluateExit(name: string, exit: ClientExit, stderr: string): ClientReply | undefined {
    if (exit.isInterrupted) return { told: 'unknown', problem: 'the command was interrupted' };
    const failure = evaluateCommand({ ...exit, stdout: '', stderr }, { exit: 0 });
    if (failure === null) return undefined;
    if (failure.problem !== 'exit') this.#launcher.fail(`could not run '${name}': ${failure.detail}`, stderr);
    const isDefinite = failure.problem === 'exit' && this.#store['not-applied'].includes(exit.code ?? 0);
    return { told: isDefinite ? 'failed' : 'unknown', problem: `exit code ${exit.code}${formatStderr(stderr)}` };
  }

  /** A command is killed at its timeout, so there is nothing to wait for. */
  waitUntilIdle(): Promise<void> {
    return Promise.resolve();
  }

  describeStartup(): undefined {
    return undefined;
  }

  close(): void {
    this.#launcher.close();
  }
}
