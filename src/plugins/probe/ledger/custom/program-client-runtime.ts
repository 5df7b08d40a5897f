import { NS_PER_S } from '../../../../input/scenario/units.ts';
import { withTimeout, type ClientLauncher, type ClientProcess } from './client-launcher-runtime.ts';
import {
  FINAL_TIMEOUT_NS,
  formatStderr,
  MAX_OUTPUT_BYTES,
  MAX_OUTPUT_TEXT,
  shorten,
  type ClientReply,
  type ClientRequest,
  type CustomClient,
  type RequestTarget,
} from './custom-client.ts';
import { LineReader } from './line-reader.ts';
import { formatRequestLine, parseReplyLine, type MaelstromRequest } from './maelstrom.ts';

const MAX_BLANK_LINES = 100;
/** `init` is the first request of each process. */
const INIT_ID = 1;

/** The fields of the `init` request. */
type InitFields = Readonly<Record<string, unknown>>;

/**
 * A client program that speaks Maelstrom's JSON lines. It runs for the whole run, and is only started again if a fault
 * has ended it.
 */
export class ProgramClient implements CustomClient {
  readonly #launcher: ClientLauncher;
  readonly #startSession: () => ProgramSession;
  #session: ProgramSession | undefined;

  constructor(launcher: ClientLauncher, argv: readonly string[], initFields: InitFields) {
    this.#launcher = launcher;
    this.#startSession = () => new ProgramSession(launcher, argv, initFields);
    if (launcher.obstacle === undefined) this.#session = this.#startSession();
  }

  async request(request: ClientRequest, target: RequestTarget, timeoutNs: number): Promise<ClientReply> {
    const { obstacle } = this.#launcher;
    if (obstacle !== undefined) return { told: 'failed', problem: obstacle };
    if (this.#session === undefined || this.#session.hasEnded) this.#session = this.#startSession();
    const session = this.#session;
    return withTimeout(timeoutNs, async (expired) => {
      const initReply = await Promise.race([session.initReply, expired]);
      if (initReply === undefined) return { told: 'failed', problem: 'timeout' };
      if (session.hasEnded) return { told: 'failed', problem: 'the client has stopped' };
      const reply = await Promise.race([session.send({ ...request, ...target }), expired]);
      return reply ?? { told: 'unknown', problem: 'timeout' };
    });
  }

  async waitUntilIdle(): Promise<void> {
    const session = this.#session;
    if (session === undefined) return;
    const reply = await withTimeout(FINAL_TIMEOUT_NS, (expired) => Promise.race([session.lastReply, expired]));
    if (reply === undefined) session.failAsHung();
  }

  describeStartup(): string | undefined {
    return this.#session?.describeStartup();
  }

  close(): void {
    this.#launcher.close();
  }
}

interface OpenRequest {
  readonly request: MaelstromRequest;
  readonly resolve: (reply: ClientReply) => void;
}

/** One process of a client program. */
class ProgramSession {
  readonly initReply: Promise<ClientReply>;
  /** Resolves when the latest request is answered or the process has ended. */
  lastReply: Promise<ClientReply>;
  hasEnded = false;
  readonly #launcher: ClientLauncher;
  readonly #process: ClientProcess | undefined;
  readonly #lines = new LineReader(MAX_OUTPUT_BYTES);
  /** The unanswered requests by ID. A request stays here after its timeout, so that a late answer is recognized. */
  readonly #openRequests = new Map<number, OpenRequest>();
  #lastId = 0;
  #blankLineCount = 0;

  constructor(launcher: ClientLauncher, argv: readonly string[], initFields: InitFields) {
    this.#launcher = launcher;
    this.#process = launcher.start(argv, {}, (chunk) => this.#onOutput(chunk));
    this.initReply = this.lastReply = this.send({ type: 'init', ...initFields });
    if (this.#process === undefined) this.#end();
    void this.#process?.ended.then(({ code, signal, isInterrupted }) => {
      if (!isInterrupted) this.#fail(code === null ? `was terminated by ${signal}` : `exited with code ${code}`);
      this.#end();
    });
  }

  send(request: MaelstromRequest): Promise<ClientReply> {
    const id = ++this.#lastId;
    this.lastReply = new Promise((resolve) => this.#openRequests.set(id, { request, resolve }));
    this.#process?.write(formatRequestLine(this.#launcher.name, id, request));
    return this.lastReply;
  }

  failAsHung(): void {
    const [oldest] = this.#openRequests;
    if (oldest === undefined) return;
    const [id, { request }] = oldest;
    const waited = `${FINAL_TIMEOUT_NS / NS_PER_S} s`;
    this.#fail(
      `has not answered '${request.type}' (request ${id}), even after an extra ${waited}${this.#formatHint()}`,
    );
  }

  describeStartup(): string | undefined {
    if (!this.#openRequests.has(INIT_ID)) return undefined;
    return `has not answered 'init'${this.#formatHint()}${formatStderr(this.#process?.getStderrTail() ?? '')}`;
  }

  #formatHint(): string {
    const { rest } = this.#lines;
    if (rest !== '') return ` (its output ends without a line break: ${shorten(rest)})`;
    return this.#openRequests.has(INIT_ID) ? ' (flush stdout after each line)' : ' (set timeouts in the client)';
  }

  #onOutput(chunk: Buffer): void {
    for (const line of this.#lines.read(chunk)) {
      const violation =
        line === null
          ? `printed a line of more than ${MAX_OUTPUT_TEXT}: ${shorten(this.#lines.rest)}`
          : this.#onLine(line);
      if (violation === undefined) continue;
      this.#fail(violation);
      return;
    }
  }

  /** Returns how the line violates the protocol, if it does. */
  #onLine(line: string): string | undefined {
    if (line === '') {
      return ++this.#blankLineCount > MAX_BLANK_LINES
        ? `printed more than ${MAX_BLANK_LINES} blank lines in a row`
        : undefined;
    }
    this.#blankLineCount = 0;
    const parsed = parseReplyLine(line, this.#launcher.name, (id) => this.#openRequests.get(id)?.request);
    if ('violation' in parsed) return `printed a line that ${parsed.violation}: ${shorten(line)}`;
    this.#openRequests.get(parsed.id)?.resolve(parsed.reply);
    this.#openRequests.delete(parsed.id);
    return undefined;
  }

  #fail(predicate: string): void {
    this.#launcher.fail(predicate, this.#process?.getStderrTail());
    // A process that has exited may have left children behind.
    this.#process?.kill();
    this.#end();
  }

  #end(): void {
    this.hasEnded = true;
    for (const { resolve } of this.#openRequests.values())
      resolve({ told: 'unknown', problem: 'the client has stopped' });
    this.#openRequests.clear();
  }
}
