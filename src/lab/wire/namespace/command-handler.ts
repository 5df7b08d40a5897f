import type { Epoll } from '../../../base/linux/syscall/epoll.ts';
import { isDirectWire } from '../links/wire.ts';
import type { LinkNamespaceComponents } from './components.ts';
import type { LinkNamespace, ReportSink } from '../link-namespace.ts';
import type { CallMethod, LinkWorkerCommand, LinkWorkerMessage, OneWayMethod } from './protocol.ts';

/**
 * When the list of step boundaries is replaced, the rules and delay tables for this many of them are prepared in
 * advance. A boundary that is scheduled individually is always prepared.
 */
const PRECOMPUTED_BOUNDARIES = 8;

export interface LinkCommandContext {
  readonly components: LinkNamespaceComponents;
  readonly epoll: Epoll;
  readonly now: () => number;
  readonly report: ReportSink;
  /** Sends a message to the main thread, after any pending reports. */
  readonly post: (message: LinkWorkerMessage) => void;
  readonly close: () => void;
}

/** Each handler calls `done` when its work is complete, which may be after it has returned. */
type CallHandlers = {
  readonly [Name in CallMethod]: (done: (failure?: string) => void, ...args: Parameters<LinkNamespace[Name]>) => void;
};

/**
 * Returns the function that executes the main thread's commands in the worker. If a command fails, one that expects a
 * reply gets a 'failed' reply, and any other command throws.
 */
export function createCommandHandler(context: LinkCommandContext): (command: LinkWorkerCommand) => void {
  const { post } = context;
  const oneWayHandlers = createOneWayHandlers(context);
  const callHandlers = createCallHandlers(context);
  return (command) => {
    if (!('callId' in command)) {
      Reflect.apply(oneWayHandlers[command.method], undefined, command.args);
      return;
    }
    const { method, args, callId } = command;
    const done = (failure?: string): void => {
      if (failure === undefined) post({ type: 'returned', callId });
      else post({ type: 'failed', callId, message: failure, stack: '' });
    };
    try {
      Reflect.apply(callHandlers[method], undefined, [done, ...args]);
    } catch (error) {
      const { message, stack = '' } = error instanceof Error ? error : new Error(String(error));
      post({ type: 'failed', callId, message, stack });
    }
  };
}

function createOneWayHandlers({ components, now, report }: LinkCommandContext): Pick<LinkNamespace, OneWayMethod> {
  const { applier, boundaries, logTimes, network, streams, subscriptions, traffic, wires } = components;
  return {
    setNodeAlive(node, alive) {
      if (!alive) applier.saveDrops(node, isDirectWire);
      network.setNodeAlive(node, alive);
      wires.onNodeAliveChanged(node);
    },
    schedule(boundary) {
      applier.warmUp(boundary.effects);
      boundaries.add(boundary);
    },
    replaceBoundaries(pending) {
      boundaries.replace(pending, now());
      for (const { effects } of boundaries.peek(PRECOMPUTED_BOUNDARIES)) applier.warmUp(effects);
    },
    warmUp: (effects) => applier.warmUp(effects),
    startStream: (stream) => streams.start(stream, now()),
    sendExtraPacket: (id) => streams.sendExtra(id),
    stopStream: (id) => streams.stop(id, now(), report),
    watchTraffic: (everyNs) => traffic.watch(everyNs, now()),
    watchLogs: (logs) => logTimes.start(logs),
    watchNetlink: (id, fd) => subscriptions.add(id, fd),
    closeNetlink: (fd) => subscriptions.remove(fd),
  };
}

function createCallHandlers({ components, epoll, now, report, close }: LinkCommandContext): CallHandlers {
  const { applier, capture, carrierWait, network, streams, subscriptions, wires } = components;
  return {
    watchNode(done, node, netnsFd) {
      network.watch(node, netnsFd, done);
      wires.onNodeWatched(node);
    },
    addWires(done, specs) {
      for (const end of specs.flatMap(({ a, b }) => [a, b])) network.ensureWatched(end.node, end.netnsFd);
      // Process earlier events first, such as the deletion of a wire end.
      network.drain();
      const added = wires.add(specs, () => network.drain());
      carrierWait.add(added, now(), done);
    },
    replaceInterfaces(done, node, netnsFd) {
      network.drain();
      applier.saveDrops(node);
      capture.forgetNode(node, now(), report);
      wires.replaceEnds(node, netnsFd, () => network.drain());
      done();
    },
    watchRoutes(done, scope = 'all') {
      network.watchRoutes(epoll, scope === 'all');
      done();
    },
    drainNetlink(done, fd) {
      subscriptions.drain(fd);
      done();
    },
    flush(done, isLast = false) {
      if (isLast) streams.usesLongChains = false;
      network.drain();
      capture.drain(now(), report);
      const lost = isLast ? applier.bypasses.countUncaptured() : 0;
      if (lost > 0) report({ type: 'gap', source: 'capture', lost, sinceNs: 0, tNs: now() });
      done();
    },
    close(done) {
      close();
      done();
    },
  };
}
