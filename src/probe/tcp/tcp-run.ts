import type { Socket } from 'node:net';
import { connectFrom, serveEcho } from '../../host/stream-socket.ts';
import { hash, pathOf } from '../ends-run.ts';
import { onFreePort, portsFrom } from '../ports-run.ts';
import type { StartProbe } from '../probe.ts';
import { AnswerText } from '../requests/answer-text.ts';
import { startRequests, type Ask } from '../requests/requests-run.ts';
import { fits, type Problem } from '../requests/requests.ts';
import { Session } from '../requests/session-run.ts';
import type { TcpParams } from './tcp.ts';

const PORTS = { first: 30_000, count: 2_000 };
/** what our own server is sent, and sends back */
const HELLO = { send: 'chaos\n', expect: 'chaos\n' } as const;
/** of an answer: the end of it, for what comes before can't match any more */
const KEPT_CHARACTERS = 65_536;

/** without `expect` a connection is enough */
type Exchange = Pick<TcpParams, 'send' | 'expect'>;

export const startTcp: StartProbe<TcpParams> = (params, ok, context) => {
  const { lab, id } = context;
  const path = pathOf(lab, params, 0);
  const from = lab.node(params.from);
  const { port, server } =
    params.port === undefined
      ? onFreePort(params.to, portsFrom(hash(id), PORTS), (port) => ({
          port,
          server: serveEcho(lab.node(params.to), path.target.family, port),
        }))
      : { port: params.port, server: undefined };
  const exchange = server === undefined ? params : HELLO;
  const connect = (): Socket => connectFrom(from, { ...path, port });
  const askOnce: Ask = async (signal) => {
    const socket = connect();
    signal.addEventListener('abort', () => socket.destroy());
    return exchangeOn(socket, exchange).finally(() => socket.destroy());
  };
  const session = params.session ? new Session(context, from, connect) : undefined;
  return startRequests(params, ok, context, {
    ask: session?.inTurn(() => exchangeOn(session.socket, exchange)) ?? askOnce,
    close() {
      session?.close();
      server?.close();
    },
  });
};

/** On a connection that is there, or on its way. */
function exchangeOn(socket: Socket, exchange: Exchange): Promise<Problem | null> {
  return new Promise((resolve, reject) => {
    const closed = (): void => {
      resolve('closed');
    };
    socket.once('error', reject);
    socket.once('close', closed);
    const begin = (): void => {
      void answerOn(socket, exchange).then(() => {
        socket.off('error', reject);
        socket.off('close', closed);
        resolve(null);
      });
    };
    if (socket.connecting) socket.once('connect', begin);
    else begin();
  });
}

/** Resolves when what has been expected is there; never, when it does not come. */
function answerOn(socket: Socket, { send = '', expect }: Exchange): Promise<void> {
  if (send !== '') socket.write(send);
  if (expect === undefined) return Promise.resolve();
  return new Promise((resolve) => {
    const answer = new AnswerText();
    const take = (data: Buffer): void => {
      answer.add(data);
      answer.keepLast(KEPT_CHARACTERS);
      if (!fits(answer.text, expect)) return;
      socket.off('data', take);
      resolve();
    };
    socket.on('data', take);
  });
}
