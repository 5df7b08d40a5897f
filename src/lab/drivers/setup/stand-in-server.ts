import { createServer, type Socket } from 'node:net';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import type { StartedNode } from '../lab.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';

/** Docker's own port. It is open only in the script's network namespace. */
const PORT = 2375;
/** The limit for the arguments or the input of one call, in characters. */
const MAX_MESSAGE_LENGTH = 64 * 2 ** 20;
const OUTPUT_BATCH_MS = 20;

/**
 * The program behind every stand-in. It sends its directory, name and arguments, and whether its output is read. It then
 * evaluates the shell code that the engine returns.
 * Each message ends with a null byte. Bash needs no second process for this.
 */
export const STAND_IN_PROGRAM = String.raw`#!/bin/bash
exec 9<>/dev/tcp/127.0.0.1/${PORT} || exit 125
[[ -S /dev/stdout || /dev/stdout -ef /dev/null ]]
printf '%s\0' $? $(($# + 1)) "$PWD" "${'${0##*/}'}" "$@" >&9
while IFS= builtin read -r -d '' -u 9 code; do eval "$code"; done
exit 125
`;

/** The name under which a stand-in reports that it has lost output. */
export const OVERFLOW = 'chaos-overflow';

/** One call of a stand-in by a setup script. */
export interface StandInCall {
  /** The first word is the stand-in's name, such as `docker`. */
  readonly argv: readonly string[];
  /** The working directory of the caller. */
  readonly directory: string;
  /** False if the output is discarded, or goes to the script's own output. */
  readonly isOutputRead: boolean;
  /** Reads standard input to its end. */
  readInput(): Promise<Buffer>;
  /** Sends bytes to standard output while the command runs. If the caller reads too slowly, the call fails. */
  readonly write: (chunk: Buffer) => void;
  readEnvironment(): Promise<ReadonlyMap<string, string>>;
}

/** The stand-in's output and exit code, or shell code for it to run. */
export type StandInReply =
  { readonly code: number; readonly stdout?: string; readonly stderr?: string } | { readonly shellCode: string };

/** Answers the stand-ins in a node. Returns a function that stops this. */
export function serveStandIns(
  node: Pick<StartedNode, 'inNet'>,
  handle: (call: StandInCall) => Promise<StandInReply>,
): () => void {
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (socket) => {
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
    socket.on('error', () => undefined);
    const output = new OutputSender(socket);
    void readCall(socket, output.write)
      .then(handle)
      .catch((error: unknown) => ({ code: 125, stderr: `${errorMessage(error)}\n` }))
      .finally(output.flush)
      .then((reply) => socket.end(`${toShellCode(reply).replaceAll('\0', '')}\0`));
  });
  // With a host name, even a numeric one, Node would bind later, outside the namespace.
  node.inNet(() => server.listen(PORT));
  return () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
}

/** Sends a command's output in batches, because the stand-in starts a process for each one. */
class OutputSender {
  readonly #socket: Socket;
  #chunks: Buffer[] = [];

  constructor(socket: Socket) {
    this.#socket = socket;
  }

  readonly write = (chunk: Buffer): void => {
    if (this.#socket.writable && this.#chunks.push(chunk) === 1) setTimeout(this.flush, OUTPUT_BATCH_MS);
  };

  readonly flush = (): void => {
    const data = Buffer.concat(this.#chunks);
    this.#chunks = [];
    if (data.length === 0 || !this.#socket.writable) return;
    if (this.#socket.writableLength > MAX_MESSAGE_LENGTH) this.#socket.end(`exec ${OVERFLOW}\0`);
    else this.#socket.write(Buffer.concat([Buffer.from(`/usr/bin/head -c ${data.length} <&9 || exit 141\0`), data]));
  };
}

async function readCall(socket: Socket, write: StandInCall['write']): Promise<StandInCall> {
  const messages = splitMessages(socket);
  const read = async (): Promise<string> => {
    const next = await messages.next();
    if (next.done === true) throw new Error('the caller has exited');
    return next.value;
  };
  const [isOutputRead, count, directory] = [(await read()) !== '0', Number(await read()), await read()];
  const argv: string[] = [];
  while (argv.length < count) argv.push(await read());
  const readInput = async (pipe = ''): Promise<Buffer> => {
    socket.write(String.raw`${pipe}/usr/bin/base64 -w0 >&9; printf '\0' >&9` + '\0');
    return Buffer.from(await read(), 'base64');
  };
  const readEnvironment = async (): Promise<ReadonlyMap<string, string>> => {
    const text = (await readInput('/usr/bin/env -0 | ')).toString();
    return new Map([...text.matchAll(/([^=\0]+)=([^\0]*)/gu)].map(([, name = '', value = '']) => [name, value]));
  };
  return { argv, directory, isOutputRead, readInput, readEnvironment, write };
}

async function* splitMessages(socket: Socket): AsyncGenerator<string, void> {
  let [pending, length] = ['', 0];
  for await (const chunk of socket.setEncoding('utf8') as AsyncIterable<string>) {
    length += chunk.length;
    if (length > MAX_MESSAGE_LENGTH) throw new Error('the input is larger than 48 MiB');
    const [first = '', ...others] = chunk.split('\0');
    const parts = [pending + first, ...others];
    pending = parts.pop() ?? '';
    yield* parts;
  }
}

function toShellCode(reply: StandInReply): string {
  if ('shellCode' in reply) return reply.shellCode;
  const { code, stdout = '', stderr = '' } = reply;
  return `printf %s ${formatShellCommand([stdout])}; printf %s ${formatShellCommand([stderr])} >&2; exit ${code}`;
}
