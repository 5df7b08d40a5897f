import { setMaxListeners } from 'node:events';
import type { Socket } from 'node:net';
import { joinFirst, sum } from '../../../base/collections/lists.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import type { WatchContext } from '../../observe/watch.ts';
import type { RequestSender, SendRequest } from '../requests/requests-runtime.ts';
import { ProbeSession } from '../requests/session-runtime.ts';
import { ProbeFlows, type ProbeFlowsOptions } from './flows-runtime.ts';

const MAX_LISTED = 8;

/**
 * Opens one session for each flow, and sends each request on all of them. `<id>.lost` counts the lost connections of
 * all sessions. `<id>.session` is 'open' if all are, and otherwise shows the latest change of a session that is not.
 */
export function openFlowSessions(
  options: ProbeFlowsOptions,
  context: WatchContext,
  client: {
    readonly from: StartedNode;
    readonly connect: () => Socket;
    readonly exchange: (socket: Socket) => ReturnType<SendRequest>;
  },
): Required<Omit<RequestSender, 'pattern'>> {
  const { id, linkNamespace } = context;
  const indexes = Array.from({ length: options.count }, (_, flow) => flow);
  const sourcePorts: (number | undefined)[] = [];
  const flows = new ProbeFlows({ ...options, getSourcePort: (flow) => sourcePorts[flow] }, context);
  /** The states of the sessions that are not open, in the order of their changes. */
  const closedStates = new Map(indexes.map((flow) => [flow, 'connecting']));
  const lostCounts = indexes.map(() => 0);
  /** The flows that have lost a connection since the lab was ready. */
  const broken = new Set<number>();
  let isReady = false;
  context.beforeTimeline(() => {
    isReady = true;
  });
  const sessions = indexes.map((flow) => {
    const connect = (): Socket => {
      const socket = client.connect();
      // A flow keeps the name of the connection that it had when the lab was ready.
      return socket.once('connect', () => {
        if (!isReady) sourcePorts[flow] = socket.localPort;
      });
    };
    return new ProbeSession(context, client.from, connect, {
      onState(state) {
        closedStates.delete(flow);
        if (state !== 'open') closedStates.set(flow, state);
        context.set(`${id}.session`, [...closedStates.values()].at(-1) ?? 'open', linkNamespace.now());
      },
      onLostCount(count) {
        if (isReady && count > lostCounts[flow]!) broken.add(flow);
        lostCounts[flow] = count;
        context.set(`${id}.lost`, sum(lostCounts), linkNamespace.now());
      },
    });
  });
  const senders = sessions.map((session) => session.serialize(() => client.exchange(session.socket)));
  return {
    flows,
    async sendRequest(signal, sequence) {
      setMaxListeners(0, signal);
      flows.rounds.open(sequence, linkNamespace.now());
      const results = senders.map(async (send, flow) => {
        const failure = await send(signal, sequence);
        if (failure === null) flows.rounds.answer(sequence, flow, linkNamespace.now());
        return failure;
      });
      // The round is decided only when every flow has its result.
      await Promise.allSettled(results);
      return (await Promise.all(results)).find((failure) => failure !== null) ?? null;
    },
    close() {
      for (const session of sessions) session.close();
      if (broken.size === 0) return;
      const names = indexes.filter((flow) => broken.has(flow)).map(flows.nameFlow);
      const message = `${id}: ${broken.size} of ${options.count} sessions lost their connection: ${joinFirst(names, MAX_LISTED)}`;
      context.emit(linkNamespace.now(), { type: 'notice', message });
    },
  };
}
