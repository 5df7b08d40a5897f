import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { toHostAddress } from '../../../base/net/ip-prefix.ts';
import { formatDuration, NS_PER_MS } from '../../../input/scenario/units.ts';
import { hasResponseData, type DaemonSession } from '../clients/daemon-session.ts';
import { startPolling, type ResponseReducer } from '../clients/polling-runtime.ts';
import type { StartWatch, WatchContext } from '../watch.ts';
import { openCommandSource } from './command-source-runtime.ts';
import { LogSource } from './log-source-runtime.ts';
import { LogValues } from './log-values.ts';
import { failedPoll, silentPoll, type Poll } from './poll.ts';
import { createResponseReader } from './read-response.ts';
import { InterfaceAddresses, openHttpSource, openTcpSource } from './socket-source-runtime.ts';
import { isNodeDown, NODE_DOWN, watchPause, type ValueSource } from './source-runtime.ts';
import { ValueProblems } from './value-problems.ts';
import { ValuesReducer, type TimedPoll } from './values-reducer.ts';
import { getValuePath, RESPONDS, type HttpSourceParams, type ValuesParams } from './values-schema.ts';

/** A poll must end before the next is due. A later response could be older than the signal's resolution allows. */
const TIMEOUT_RATIO = 0.9;

/** Starts the `values` observer, which polls each node from inside. */
export const startValues: StartWatch<ValuesParams> = (params, context) => {
  const { id, linkNamespace } = context;
  const values = new ValuesReducer(id, params, context.set, (message) =>
    context.emit(linkNamespace.now(), { type: 'notice', message }),
  );
  const problems = new ValueProblems(id, params, (notice) => context.emit(linkNamespace.now(), notice));
  const sources = new Map<string, ValueSource>();
  context.beforeTimeline(async () => {
    // The counts restart next, so they must already include every line of the start-up.
    if (params.log !== undefined && Object.values(params.signals).some(({ count }) => count !== undefined))
      await polling.poll(false);
    values.onReady();
    problems.onReady();
  });
  const reducer: ResponseReducer<TimedPoll> = {
    onResponse(node, poll, tNs) {
      if (!hasResponseData(poll)) return;
      problems.onPoll(node, poll);
      values.onPoll(node, poll, tNs);
    },
    onRound: (tNs) => values.onRound(tNs),
  };
  const addresses = new InterfaceAddresses();
  const openSource = createSourceOpener(params, addresses, context);
  const port = (params.http ?? params.metrics ?? params.tcp)?.port;
  const openSession = (node: StartedNode): DaemonSession<TimedPoll> => {
    const source = openSource(node);
    sources.set(node.name, source);
    const target = { node, port, names: Object.keys(params.signals) };
    return openTimedSession(source, target, params.poll * TIMEOUT_RATIO, () => values.onQuery(), context);
  };
  const polling = startPolling({ nodes: params.nodes, pollNs: params.poll, openSession, reducer }, context);
  return {
    onReport(report) {
      if (report.type === 'address' && report.present) {
        addresses.add(report.node, report.interface, toHostAddress(report.address));
      }
    },
    beforeNodeFault: (node) => sources.get(node)?.beforeFault?.(),
    explain: (path) => problems.explain(path),
    explainAbsence(path) {
      const node = path.slice(id.length + 1, path.lastIndexOf('.'));
      const name = path.slice(path.lastIndexOf('.') + 1);
      return name === RESPONDS ? undefined : sources.get(node)?.explainAbsence?.(name);
    },
    intervalNs: params.poll,
    poll(isLast) {
      if (isLast) for (const source of sources.values()) source.onRunEnd?.();
      return polling.poll(isLast);
    },
    getSampledNs: () => polling.getSampledNs(),
    async stop() {
      await polling.stop();
      problems.onEnd();
    },
  };
};

function createSourceOpener(
  params: ValuesParams,
  addresses: InterfaceAddresses,
  context: WatchContext,
): (node: StartedNode) => ValueSource {
  const { run, tcp, log, signals } = params;
  if (log !== undefined) return (node) => new LogSource(node, log, new LogValues(signals), context);
  const read = createResponseReader(signals);
  if (run !== undefined) return (node) => openCommandSource(node, run, params, read);
  if (tcp !== undefined) return (node) => openTcpSource(node, tcp, addresses, read);
  const request = params.http ?? withTextFormat(params.metrics!);
  return (node) => openHttpSource(node, request, params, addresses, read);
}

/** Without an Accept header, some exporters choose another format. The scenario's own header takes precedence. */
function withTextFormat(request: HttpSourceParams): HttpSourceParams {
  const hasAccept = Object.keys(request.headers ?? {}).some((name) => name.toLowerCase() === 'accept');
  const accept = 'text/plain;version=0.0.4,*/*;q=0.1';
  return hasAccept ? request : { ...request, headers: { ...request.headers, accept } };
}

/** Limits the time of each poll, and records when it started and ended. */
function openTimedSession(
  source: ValueSource,
  { node, port, names }: { readonly node: StartedNode; readonly port: number | undefined; readonly names: string[] },
  timeoutNs: number,
  onQuery: () => void,
  context: WatchContext,
): DaemonSession<TimedPoll> {
  const { id, linkNamespace } = context;
  const timeoutMs = Math.floor(timeoutNs / NS_PER_MS);
  const timedOut = failedPoll(`no complete response within ${formatDuration(timeoutMs * NS_PER_MS)} (90% of 'poll')`);
  let controller = new AbortController();
  let hasTimedOut = false;
  let lastPoll: Poll | undefined;
  /** Set while a query is pending. Ends it because the node is about to resume, and returns its result. */
  let endQuery: (() => Poll) | undefined;
  return {
    async query() {
      onQuery();
      const queriedNs = linkNamespace.now();
      controller = new AbortController();
      const { signal } = controller;
      const timer = setTimeout(() => controller.abort(), timeoutMs);
      const ended = new AbortController();
      let isPaused = (): boolean => false;
      // Most polls end sooner, and need no search through the processes.
      const pauseTimer = setTimeout(() => (isPaused = watchPause(node, port, ended.signal)), timeoutMs / 2);
      const explainTimeout = (): Poll => {
        if (isNodeDown(node)) return silentPoll(NODE_DOWN);
        return isPaused() ? silentPoll('the program is paused') : timedOut;
      };
      let abortedPoll = timedOut;
      const aborted = new Promise<Poll>((resolve) => {
        signal.addEventListener('abort', () => resolve((abortedPoll = source.onTimeout?.() ?? explainTimeout())));
      });
      endQuery = () => {
        // Without a port, a short silence does not show that the paused process is the program.
        if (port !== undefined || (hasTimedOut && lastPoll?.responds === false)) {
          isPaused = watchPause(node, port, ended.signal);
        }
        controller.abort();
        return abortedPoll;
      };
      const poll = await Promise.race([aborted, source.poll(signal)]);
      endQuery = undefined;
      lastPoll = poll;
      hasTimedOut = signal.aborted;
      for (const each of [timer, pauseTimer]) clearTimeout(each);
      ended.abort();
      return { ...poll, queriedNs, endedNs: linkNamespace.now() };
    },
    hasTimedOut: () => hasTimedOut,
    endPause() {
      const poll = endQuery?.() ?? lastPoll;
      if (poll?.responds !== false) return;
      // This proves that the next response does not describe the pause.
      const since = linkNamespace.now();
      for (const name of [RESPONDS, ...names.filter((each) => poll.readings?.has(each) !== true)]) {
        context.emit(since, { type: 'polled', source: id, since, signal: getValuePath(id, node.name, name) });
      }
    },
    close() {
      controller.abort();
      source.close?.();
    },
  };
}
